import Foundation
import Market

/// An entry in the owner's list of what leases may reach.
public enum Destination: Equatable {
  /// An IPv4 address, or a network with its prefix length.
  case network(ClosedRange<UInt32>)
  case host(String)

  /// Nil for any other text.
  public init?(_ text: String) {
    if let match = text.wholeMatch(of: /([0-9.]+)(?:\/([0-9]{1,2}))?/) {
      var address = in_addr()
      guard inet_pton(AF_INET, String(match.1), &address) == 1, let length = Int(match.2 ?? "32"), length <= 32 else {
        return nil
      }
      let hostBits = UInt32.max >> length
      let first = UInt32(bigEndian: address.s_addr) & ~hostBits
      self = .network(first...first | hostBits)
      return
    }
    let isName = text.wholeMatch(of: /([A-Za-z0-9][A-Za-z0-9-]*\.)+[A-Za-z][A-Za-z0-9-]*/) != nil
    guard isName, text.utf8.count <= LeaseLimits.maximumDestinationBytes else { return nil }
    self = .host(text)
  }

  /// Whether it is within one of the networks that no list can open.
  public var isAlwaysClosed: Bool {
    guard case .network(let own) = self else { return false }
    return FirewallRules.closedNetworks.contains { text in
      guard case .network(let closed)? = Destination(text) else { return false }
      return closed.contains(own.lowerBound) && closed.contains(own.upperBound)
    }
  }

  /// Whether a text is one IPv4 address, and nothing else.
  static func isAddress(_ text: String) -> Bool {
    if case .network? = Destination(text) { !text.contains("/") } else { false }
  }

  /// The present IPv4 addresses of each host name in a list. A name that cannot be resolved has none.
  static func resolve(_ list: [String]) -> [String: [String]] {
    var addresses: [String: [String]] = [:]
    for case .host(let name)? in list.map(Destination.init) { addresses[name] = self.addresses(of: name) }
    return addresses
  }

  private static func addresses(of name: String) -> [String] {
    var hints = addrinfo()
    hints.ai_family = AF_INET
    hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    var found: UnsafeMutablePointer<addrinfo>?
    guard getaddrinfo(name, nil, &hints, &found) == 0, let found else { return [] }
    defer { freeaddrinfo(found) }
    let entries = sequence(first: found) { $0.pointee.ai_next }
    return entries.compactMap { MachineNetworks.bytes(of: $0.pointee.ai_addr) }.map(MachineNetworks.text).sorted()
  }
}
