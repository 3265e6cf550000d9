import Gossip
import NodeCrypto

/// What someone needs to join a market: the address of a member and the network's id, written `host[:port]/id`.
///
/// The id is complete, because the handshake needs it and because it is all that the network file is checked against.
package struct Invitation: Hashable, Sendable, CustomStringConvertible {
  /// The port of an address that names none.
  package static let defaultPort: UInt16 = 47100

  package let address: PeerAddress
  package let network: NetworkID

  package init(address: PeerAddress, network: NetworkID) {
    self.address = address
    self.network = network
  }

  /// Reads an invitation.
  package init(_ text: String) throws(JoinError) {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2 else { throw .notInvitation(text) }
    guard let network = NetworkID(hex: parts[1].lowercased()) else { throw .badID(String(parts[1])) }
    self.init(address: try Self.address(String(parts[0])), network: network)
  }

  /// Reads `host`, `host:port`, an IPv6 address or `[IPv6 address]:port`.
  package static func address(_ text: String) throws(JoinError) -> PeerAddress {
    let isBareIPv6 = !text.hasPrefix("[") && text.count(where: { $0 == ":" }) > 1
    let host = isBareIPv6 ? "[\(text)]" : text
    guard let address = PeerAddress(host) ?? PeerAddress("\(host):\(defaultPort)"),
      address.host.allSatisfy({ $0.isLetter || $0.isNumber || ".-_:".contains($0) }),
      !address.host.hasPrefix("-"), !["0.0.0.0", "::"].contains(address.host)
    else { throw .badAddress(text) }
    return address
  }

  package var description: String {
    let isDefault = address.port == Self.defaultPort && !address.host.contains(":")
    return "\(isDefault ? address.host : address.description)/\(network.hex)"
  }
}
