import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook

/// Round-trip times to other nodes.
struct PingRoutes: Sendable {
  let relays: RelayRuntime

  func addRoutes(to routes: inout Routes) {
    routes.add(API.ping) { request in
      let targets = try await request.body().targets
      guard (1...PingRequest.maximumTargets).contains(targets.count) else {
        throw Problem.badRequest("targets has \(targets.count) ids; allowed: 1 to \(PingRequest.maximumTargets)")
      }
      var nodes: [NodeID] = []
      for target in targets { nodes.append(try await pingedNode(named: target)) }
      let roundTrips = await relays.roundTrips(to: Set(nodes))
      return zip(targets, nodes).map { target, node in
        (roundTrips[node] ?? .unreachable("the node is stopping")).document(target: target, node: node)
      }
    }
  }

  /// The node that has these first digits, or that has an open offer with them.
  private func pingedNode(named text: String) async throws -> NodeID {
    let query = try IdentifierQuery("target", text)
    let found = await relays.node.read { core, _ in
      let nodes = (core.feeds.sorted.map(\.author) + core.peers.map(\.node) + [core.own]).filter(query.matches)
      let orders = core.restingOrders(expiringAfter: .zero).filter(query.matches).compactMap(core.book.order)
      let providers = orders.filter { $0.side == .offer }.map(\.owner)
      return Set(nodes + providers).sorted()
    }
    guard let first = found.first else { throw Problem.notFound("no known node or open offer starts with \(text)") }
    guard found.count == 1 else { throw try IdentifierQuery("node", text).ambiguity(among: found) }
    return first
  }
}
