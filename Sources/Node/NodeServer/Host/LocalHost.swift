import NIOCore

/// Recognizes this machine's own addresses.
enum LocalHost {
  /// Whether `host` is, or resolves to, the address of one of this machine's interfaces. A name that does not resolve is
  /// not. Blocks while it looks up a name.
  static func contains(_ host: String) -> Bool {
    guard let address = try? SocketAddress.makeAddressResolvingHost(host, port: 0).ipAddress,
      let devices = try? System.enumerateDevices()
    else { return false }
    return devices.contains { $0.address?.ipAddress == address }
  }
}
