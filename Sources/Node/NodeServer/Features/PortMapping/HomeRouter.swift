import CPortMapping
import Files
import NodeAPI

/// The router in front of this machine. Its requests block for up to a few seconds.
struct HomeRouter: Sendable {
  /// The mapping of a node that has crashed expires after this time.
  private static let lifetimeSeconds: UInt32 = 3600

  let port: UInt16

  /// Opens the port, or renews its mapping.
  func open() -> PortMappingDocument {
    guard let natPMPProblem = request(by: .natPMP, seconds: Self.lifetimeSeconds) else { return .init(method: .natPMP) }
    guard let upnpProblem = request(by: .upnp, seconds: Self.lifetimeSeconds) else { return .init(method: .upnp) }
    return PortMappingDocument(problem: "\(natPMPProblem) (NAT-PMP), \(upnpProblem) (UPnP)")
  }

  /// - Returns: why that has failed.
  func close(openedBy method: PortMappingDocument.Method) -> String? { request(by: method, seconds: 0) }

  private func request(by method: PortMappingDocument.Method, seconds: UInt32) -> String? {
    guard let gateway = Self.defaultGateway else { return "no default route" }
    let problem = method == .natPMP ? map_port_by_natpmp(gateway, port, seconds) : map_port_by_upnp(port, seconds)
    return problem.map { String(cString: $0) }
  }

  /// In network byte order. libnatpmp would look in `/proc/net`, which the systemd service hides.
  private static var defaultGateway: UInt32? {
    let table = WholeFile.kernelText("/proc/self/net/route") ?? ""
    let gateways = table.matches(of: /\n\S+\t00000000\t([0-9A-F]{8})/).compactMap { UInt32($0.1, radix: 16) }
    return gateways.first { $0 != 0 }
  }
}
