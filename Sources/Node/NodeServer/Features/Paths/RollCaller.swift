import Gossip
import NodeCore
import NodeCrypto
import Profiles
import Relaying
import Synchronization
import Transport

/// Finds out for the core which nodes are online. One request to a relay covers many of them.
final class RollCaller: Sendable {
  private struct Call: Sendable {
    let address: PeerAddress
    let nodes: [NodeID]
    /// Whether this node is connected there, so that an answer will come.
    let isToPeer: Bool
  }

  private enum Event: Sendable {
    case answered([NodeID], found: [NodeID: Presence])
    case overdue([NodeID], Task<[NodeID: Presence], Never>)
  }

  /// After this time, an address that has not answered counts as dead. A late answer corrects that.
  private static let timeout: Duration = .milliseconds(1500)
  /// Dials to dead addresses must leave the transport room for leases.
  private static let maximumDials: Int = 320

  private let relays: RelayRuntime
  private let dialCount = Atomic<Int>(0)

  init(relays: RelayRuntime) { self.relays = relays }

  func call(_ nodes: [NodeID]) async {
    var reaches: [NodeID: Reach] = [:]
    for node in nodes { reaches[node] = await reach(of: node) }
    let calls = calls(to: reaches)
    // For each node that has not been found, how many calls may still find it.
    var openCalls = Dictionary(calls.flatMap(\.nodes).map { ($0, 1) }, uniquingKeysWith: +)
    report(missing: nodes.filter { openCalls[$0] == nil }, reaches: reaches)
    await withTaskGroup(of: Event.self) { [reaches] group in
      for call in calls {
        let asking = Task { await ask(call) }
        group.addTask {
          let found = call.isToPeer ? await asking.value : await asking.value(within: Self.timeout)
          return found.map { .answered(call.nodes, found: $0) } ?? .overdue(call.nodes, asking)
        }
      }
      while let event = await group.next() {
        switch event {
        case .answered(let asked, let found):
          for node in asked { openCalls[node]? -= 1 }
          for node in found.keys { openCalls[node] = nil }
          if !found.isEmpty { relays.node.post(.rollCalled(found)) }
          report(missing: asked.filter { openCalls[$0] == 0 }, reaches: reaches)
        case .overdue(let asked, let asking):
          group.addTask { .answered(asked, found: [:]) }
          group.addTask { .answered([], found: await asking.value) }
        }
      }
    }
  }

  private func report(missing nodes: [NodeID], reaches: [NodeID: Reach]) {
    guard !nodes.isEmpty else { return }
    let verdicts: [(NodeID, Presence)] = nodes.map { ($0, reaches[$0] == Reach() ? .unreachable : .absent) }
    relays.node.post(.rollCalled(Dictionary(uniqueKeysWithValues: verdicts)))
  }

  /// The ways in its profile that this node may try.
  private func reach(of node: NodeID) async -> Reach {
    let published = await relays.node.read { core, _ in core.profile(of: node)?.profile.reach } ?? Reach()
    return relays.core.withLock { core in
      Reach(addresses: published.addresses.filter(core.mayDial), relays: published.relays)
    }
  }

  private func calls(to reaches: [NodeID: Reach]) -> [Call] {
    var nodesByAddress: [PeerAddress: Set<NodeID>] = [:]
    var peerAddresses: Set<PeerAddress> = []
    for (node, reach) in reaches {
      let routes = relays.routes(to: node, reach: reach)
      for address in reach.addresses + routes.map(\.address) { nodesByAddress[address, default: []].insert(node) }
      let linked = relays.core.withLock { core in routes.filter { core.peer($0.node)?.address == $0.address } }
      peerAddresses.formUnion(linked.map(\.address))
    }
    return nodesByAddress.flatMap { address, nodes in
      stride(from: 0, to: nodes.count, by: RelayRequest.maximumRoll).map { start in
        let some = nodes.dropFirst(start).prefix(RelayRequest.maximumRoll)
        return Call(address: address, nodes: Array(some), isToPeer: peerAddresses.contains(address))
      }
    }
  }

  /// The nodes that are online, according to whoever answers at an address.
  private func ask(_ call: Call) async -> [NodeID: Presence] {
    let hasRoom = dialCount.add(1, ordering: .relaxed).newValue <= Self.maximumDials
    defer { dialCount.subtract(1, ordering: .relaxed) }
    guard hasRoom || call.isToPeer,
      let leg = try? await relays.transport.openRelayLeg(
        host: call.address.host, port: Int(call.address.port), expecting: nil)
    else { return [:] }
    defer { leg.close() }
    return Self.presence(of: call.nodes, askedAt: leg.node, roll: try? await leg.ask(.rollCall(call.nodes)).roll)
  }

  /// - Parameter roll: the answer of the node that was asked; nil if it has given none.
  static func presence(of nodes: [NodeID], askedAt asked: NodeID, roll: [Attendance]?) -> [NodeID: Presence] {
    // The handshake has shown that this one is there. Its silence says nothing about the others.
    guard let roll else { return nodes.contains(asked) ? [asked: .present] : [:] }
    let online = zip(nodes, roll).filter { $1 != .absent }
    return Dictionary(uniqueKeysWithValues: online.map { ($0, $1 == .withWorker ? .present : .manual) })
  }
}
