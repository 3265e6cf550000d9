import Foundation

/// The address of a JSON-RPC server. It often contains a secret key, so only its host is ever shown.
public struct RPCEndpoint: Hashable, Sendable, CustomStringConvertible {
  let url: String
  private let host: String

  /// Reads an `http` or `https` URL.
  public init?(_ text: String) {
    guard let parts = URLComponents(string: text), ["http", "https"].contains(parts.scheme), let host = parts.host,
      !host.isEmpty, text.utf8.allSatisfy({ (0x21...0x7e).contains($0) })
    else { return nil }
    url = text
    self.host = host
  }

  /// Whether the server is on this machine, where no proxy could reach it.
  var isLoopback: Bool { ["localhost", "127.0.0.1", "::1", "[::1]"].contains(host) }

  /// The host.
  public var description: String { host }
}
