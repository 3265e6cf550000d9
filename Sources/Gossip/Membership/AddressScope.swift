/// From where an address can be dialled, the narrowest first.
public enum AddressScope: Hashable, Comparable, Sendable {
  /// From this machine only.
  case loopback
  /// From a private network, a link, or behind a carrier's NAT.
  case privateNetwork
  /// From anywhere. DNS names count as global.
  case global
}

extension PeerAddress {
  /// From where the address can be dialled.
  public var scope: AddressScope {
    if let ipv4 = NetworkGroup.ipv4(host) { return Self.scope(ipv4: ipv4) }
    guard let words = NetworkGroup.ipv6(host), isNumeric else { return host == "localhost" ? .loopback : .global }
    let isMappedIPv4 = words[0..<5].allSatisfy { $0 == 0 } && words[5] == 0xFFFF
    if isMappedIPv4 { return Self.scope(ipv4: UInt32(words[6]) << 16 | UInt32(words[7])) }
    if words[0..<7].allSatisfy({ $0 == 0 }) { return .loopback }
    let isPrivate = words[0] & 0xFE00 == 0xFC00 || words[0] & 0xFFC0 == 0xFE80
    return isPrivate ? .privateNetwork : .global
  }

  /// Whether the host is an IP address, and not a name.
  public var isNumeric: Bool { host.utf8.contains(UInt8(ascii: ":")) || NetworkGroup.ipv4(host) != nil }

  /// The /48 network of a global IPv6 unicast address, which is the most that one site gets. Nil for other addresses.
  public var ipv6Site: [UInt16]? {
    guard isNumeric, let words = NetworkGroup.ipv6(host), words[0] & 0xE000 == 0x2000 else { return nil }
    return Array(words.prefix(3))
  }

  private static func scope(ipv4: UInt32) -> AddressScope {
    switch (ipv4 >> 24, ipv4 >> 16 & 0xFF) {
    case (0, _), (127, _): .loopback
    case (10, _), (100, 64...127), (169, 254), (172, 16...31), (192, 168): .privateNetwork
    default: .global
    }
  }
}
