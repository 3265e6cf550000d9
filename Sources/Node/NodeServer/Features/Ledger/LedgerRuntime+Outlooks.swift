import Gossip
import Market
import NodeAPI
import NodeCrypto

/// What a buyer learns of providers before it buys. An offer has no field for it, so the node dials them and reads their
/// hello. For a provider that cannot be dialled, it goes by the profile.
extension LedgerRuntime {
  /// How long a question waits for a provider that is being dialled, in milliseconds.
  /// It is longer where a provider that has not answered is not rented from, so that a relay has time too.
  private var dialMilliseconds: Int64 { node.genesis.format.hasHeartbeats ? 5000 : 2000 }

  @discardableResult
  func outlooks(of providers: Set<NodeID>) async -> [NodeID: DeliveryOutlook] {
    let asked = connect(to: providers)
    for (provider, since) in asked {
      let remaining = min(since - clock.now, 0) + dialMilliseconds
      await node.waitUntil(atMost: .milliseconds(remaining)) { $0.peer(provider)?.hasGreeted == true }
    }
    let peers = await node.read { core, _ in core.peers }
    var found: [NodeID: DeliveryOutlook] = [:]
    for peer in peers where providers.contains(peer.node) && peer.hasGreeted {
      found[peer.node] = peer.delivery == .worker ? .worker : .byHand
    }
    let isDialled = peers.contains { $0.direction == .inbound && $0.relay == nil }
    for provider in providers where found[provider] == nil {
      let hasRelay = await !node.reach(of: provider).relays.isEmpty
      // Only a worker measures figures.
      let machines = await node.read { core, _ in core.profile(of: provider)?.profile.machines ?? [] }
      let delivery: DeliveryOutlook = machines.contains { !$0.measured.isEmpty } ? .worker : .unknown
      found[provider] = isDialled || hasRelay ? delivery : .unreachable
    }
    return found
  }
}
