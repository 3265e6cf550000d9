import Foundation

/// The networks to which this machine is connected: its neighbours may have public addresses, too.
enum MachineNetworks {
  /// Each as `address/length`.
  static func all() -> [String] {
    var first: UnsafeMutablePointer<ifaddrs>?
    guard getifaddrs(&first) == 0 else { return [] }
    defer { freeifaddrs(first) }
    var networks: Set<String> = []
    for entry in sequence(first: first, next: { $0?.pointee.ifa_next }) {
      guard let address = entry?.pointee.ifa_addr, let mask = entry?.pointee.ifa_netmask else { continue }
      guard let own = bytes(of: address), let maskBytes = bytes(of: mask, as: address.pointee.sa_family) else {
        continue
      }
      let length = maskBytes.reduce(0) { $0 + $1.nonzeroBitCount }
      // A tunnel may claim the whole internet as its network.
      guard length >= 8 else { continue }
      networks.insert("\(text(zip(own, maskBytes).map { $0 & $1 }))/\(length)")
    }
    return networks.sorted()
  }

  static func bytes(of address: UnsafeMutablePointer<sockaddr>, as family: sa_family_t? = nil) -> [UInt8]? {
    switch Int32(family ?? address.pointee.sa_family) {
    case AF_INET:
      address.withMemoryRebound(to: sockaddr_in.self, capacity: 1) { pointer in
        withUnsafeBytes(of: pointer.pointee.sin_addr) { Array($0) }
      }
    case AF_INET6:
      address.withMemoryRebound(to: sockaddr_in6.self, capacity: 1) { pointer in
        withUnsafeBytes(of: pointer.pointee.sin6_addr) { Array($0) }
      }
    default: nil
    }
  }

  static func text(_ bytes: [UInt8]) -> String {
    var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
    inet_ntop(bytes.count == 4 ? AF_INET : AF_INET6, bytes, &text, socklen_t(text.count))
    return String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}
