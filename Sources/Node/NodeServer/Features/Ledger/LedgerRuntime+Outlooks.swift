import Gossip
import Market
import NodeAPI
import NodeCrypto

/// What a buyer learns of providers before it buys. An offer has no field for it, so the node dials them and reads their
/// hello. For a provider that cannot be dialled, it goes by the profile.
extension LeaseRuntime {
  /// How long a question waits for a provider that is being dialled, in milliseconds.
  private static let dialMilliseconds: Int64 = 2000
  /// How long the node stays connected with a provider that was asked about, or goes on trying.
  static let interestMilliseconds: Int64 = 60_000

  func outlooks(of providers: Set<NodeID>) async -> [NodeID: DeliveryOutlook] {
    let asked = await onQueue { self.ask(about: providers) }
    while true {
      let peers = await node.read { core, _ in core.peers }
      var found: [NodeID: DeliveryOutlook] = [:]
      for peer in peers where providers.contains(peer.node) && peer.hasGreeted {
        found[peer.node] = peer.delivery == .worker ? .worker : .byHand
      }
      let isDialling = asked.contains { found[$0.key] == nil && NodeRuntime.now < $0.value + Self.dialMilliseconds }
      if isDialling, (try? await Task.sleep(for: .milliseconds(20))) != nil { continue }
      let isDialled = peers.contains { $0.direction == .inbound && $0.relay == nil }
      for provider in providers where found[provider] == nil {
        let hasRelay = await node.relays?.reach(of: provider).relays.isEmpty == false
        // Only a worker measures figures.
        let machines = await node.read { core, _ in core.profile(of: provider)?.profile.machines ?? [] }
        let delivery: DeliveryOutlook = machines.contains { !$0.measured.isEmpty } ? .worker : .unknown
        found[provider] = isDialled || hasRelay ? delivery : .unreachable
      }
      return found
    }
  }
}
