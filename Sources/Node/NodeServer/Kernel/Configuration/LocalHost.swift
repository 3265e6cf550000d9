import NIOCore

/// Recognizes this machine's own addresses.
enum LocalHost {
  /// Whether `host` is, or resolves to, the address of one of this machine's interfaces. A name that does not resolve is
  /// not. Blocks while it looks up a name.
  static func contains(_ host: String) -> Bool {
    let address = try? SocketAddress.makeAddressResolvingHost(host, port: 0).ipAddress
    return address.map(addresses.contains) ?? false
  }

  /// The addresses of this machine's interfaces.
  static var addresses: [String] { (try? System.enumerateDevices())?.compactMap { $0.address?.ipAddress } ?? [] }
}
