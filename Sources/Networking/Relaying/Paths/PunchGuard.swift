import Gossip
import Market
import NodeCrypto

/// Decides which addresses a node may dial on a relay's word.
///
/// The other party never names an address: the relay reports where its connection comes from. But a relay can lie, so an
/// address must be outside this node's networks, and few attempts are allowed where the other party has not answered.
public struct PunchGuard: Sendable {
  /// A router picks the ports of outgoing connections above those of well-known services.
  private static let lowestPort: UInt16 = 1024
  private static let maximumProofs = 1024

  private struct Proof: Hashable {
    let node: NodeID
    let relay: NodeID
  }

  /// One for each punch that has reached its node. It pays for the next attempt.
  private var proofs: [Proof: Int] = [:]
  private var byRelay = RateLimiter<NodeID>(TokenRate(perThousandSeconds: 100, burst: 32))
  /// So that strangers leave some attempts to the nodes with a lease.
  private var strangersByRelay = RateLimiter<NodeID>(TokenRate(perThousandSeconds: 50, burst: 16))

  public init() {}

  /// - Parameter ownHosts: the addresses of this machine's interfaces.
  public static func mayDial(_ address: PeerAddress, ownHosts: [String]) -> Bool {
    guard address.isNumeric, address.scope == .global, address.port >= lowestPort else { return false }
    guard address.host.contains(":") else { return !ownHosts.contains(address.host) }
    // With IPv6, a home's own machines have global addresses.
    let ownSites = ownHosts.compactMap { PeerAddress(host: $0, port: address.port).ipv6Site }
    return address.ipv6Site.map { !ownSites.isEmpty && !ownSites.contains($0) } ?? false
  }

  /// Whether to answer an introduction. That counts as an attempt.
  public mutating func admit(_ introduction: Introduction, now: Timestamp) -> Bool {
    let relay = introduction.relay.node
    let proof = Proof(node: introduction.caller, relay: relay)
    if let count = proofs[proof] {
      proofs[proof] = count > 1 ? count - 1 : nil
      return true
    }
    guard introduction.isCounterparty || strangersByRelay.allows(relay, now: now) else { return false }
    return byRelay.allows(relay, now: now)
  }

  public mutating func noteSuccess(of introduction: Introduction) {
    if proofs.count >= Self.maximumProofs { proofs = [:] }
    proofs[Proof(node: introduction.caller, relay: introduction.relay.node), default: 0] += 1
  }
}
