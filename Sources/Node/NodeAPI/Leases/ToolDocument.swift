import Foundation
import WorkerProtocol

/// The server that a lease's start command runs. A setup names it in the variable `P2PNODE_TOOL`, such as `{"ports":
/// [7860]}`.
public struct ToolDocument: Codable, Hashable, Sendable {
  /// Its name for people, if it is from a template.
  public var title: String?
  /// Where it listens, on the container's loopback address.
  public var ports: [Int]
  /// What follows the first port in its URL, with the token if it has one.
  public var path: String = ""

  /// A server of which only the ports are known.
  public init(ports: [Int]) { self.ports = ports }

  /// Nil unless the setup names a port.
  public init?(_ setup: LeaseSetupDocument) {
    guard let tool = setup.tool, !tool.ports.isEmpty else { return nil }
    title = tool.title.map(TerminalText.clean)
    ports = tool.ports
    path = tool.path ?? ""
    guard let name = tool.tokenVariable,
      let token = setup.environment?[name]?.addingPercentEncoding(withAllowedCharacters: .alphanumerics)
    else { return }
    if path.isEmpty { path = "/" }
    path += (path.contains("?") ? "&" : "?") + "token=\(token)"
  }
}
