import Gossip
import NodeAPI
import NodeCore
import NodeCrypto

/// What a buyer learns of providers before it buys. An offer has no field for it, so the node dials them and reads their
/// hello. For a provider that cannot be dialled, it goes by the profile.
extension LedgerRuntime {
  @discardableResult
  func outlooks(of providers: Set<NodeID>) async -> [NodeID: DeliveryOutlook] {
    connect(to: providers)
    await withDiscardingTaskGroup { [meet] group in
      for provider in providers { group.addTask { await meet(provider) } }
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
      var delivery: DeliveryOutlook = machines.contains { !$0.measured.isEmpty } ? .worker : .unknown
      if await node.read({ core, _ in core.presence(of: provider) }) == .manual { delivery = .byHand }
      found[provider] = isDialled || hasRelay ? delivery : .unreachable
    }
    return found
  }
}
