import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook

/// Round-trip times to other nodes.
extension APIServer {
  func addPingRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.post("ping") { request, _ in
      let targets = try await document(PingRequest.self, of: request).targets
      guard (1...PingRequest.maximumTargets).contains(targets.count) else {
        throw Problem.badRequest("targets has \(targets.count) ids; allowed: 1 to \(PingRequest.maximumTargets)")
      }
      var nodes: [NodeID] = []
      for target in targets { nodes.append(try await pingedNode(named: target)) }
      let roundTrips = await runtime.relays?.roundTrips(to: Set(nodes)) ?? [:]
      return try json(
        zip(targets, nodes).map { target, node in
          (roundTrips[node] ?? .unreachable("the node is stopping")).document(target: target, node: node)
        })
    }
  }

  /// The node that has these first digits, or that has an open offer with them.
  private func pingedNode(named text: String) async throws -> NodeID {
    let prefix = try prefix("target", named: text)
    let found = await runtime.read { core, _ in
      let nodes = (core.feeds.sorted.map(\.author) + core.peers.map(\.node) + [core.own]).filter(prefix.matches)
      let orders = Self.restingOrders(core, expiringAfter: .zero).filter(prefix.matches).compactMap(core.book.order)
      let providers = orders.compactMap { order -> NodeID? in
        if case .offer = order.body { order.owner } else { nil }
      }
      return Set(nodes + providers).sorted()
    }
    guard !found.isEmpty else { throw Problem.notFound("no known node or open offer starts with \(text)") }
    return try only("node", named: text, hint: "", found: found)
  }
}
