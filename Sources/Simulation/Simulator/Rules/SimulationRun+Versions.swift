import Market
import NodeCore
import NodeCrypto
import OrderBook

/// The rules of a market in which some nodes run the ``LaterVersion``.
extension SimulationRun {
  /// Long enough for a node to try a maker again that has been silent as often as it counts.
  private static let tradingMilliseconds: TimeSpan = 420_000

  /// An order as a node of its version places it. In the later version's class, an earlier node only tries to take:
  /// a resting order would be offered trades that it has to reject, without end.
  func adapted(_ body: OrderBody, to node: VirtualNode) -> OrderBody {
    guard plan.scenario == .versions, !node.isLater, body.isInLaterClass else { return body }
    switch body {
    case .offer(var offer):
      offer.timeInForce = .immediateOrCancel
      offer.isPostOnly = false
      return .offer(offer)
    case .bid(var bid):
      bid.timeInForce = .immediateOrCancel
      bid.isPostOnly = false
      return .bid(bid)
    }
  }

  /// Compares the books of two nodes that hold the same feeds.
  func compareBooks(of one: VirtualNode, and other: VirtualNode) {
    guard one.isLater != other.isLater else {
      guard one.ask({ $0.bookDigest() }) != other.ask({ $0.bookDigest() }) else { return }
      return inspector.report(.digestsDiffer, "nodes \(one.index) and \(other.index)")
    }
    let (earlier, later) = one.isLater ? (other, one) : (one, other)
    for listed in earlier.restingOrders {
      let isUnderstood = !listed.order.body.isInLaterClass || !runsLaterVersion(listed.owner)
      guard !isUnderstood || later.ask({ $0.book.state(of: listed.id) }) != listed else { continue }
      inspector.report(.misread, "\(listed.id.short(6)) at nodes \(earlier.index) and \(later.index)")
    }
  }

  /// The plain orders of running nodes that an earlier version lacks.
  var hiddenOrders: [Order] {
    guard let later = running.first(where: \.isLater) else { return [] }
    let present = Set(running.map(\.nodeID))
    let plain = later.restingOrders.map(\.order).filter { !$0.body.isInLaterClass && present.contains($0.owner) }
    return plain.filter { order in running.contains { node in node.ask { $0.book.order(order.id) } == nil } }
  }

  /// Has each node buy from the next, which mostly runs the other version.
  func judgeTrading() {
    let nodes = running
    // A node whose clock has just been set right refuses orders until it has compared clocks again.
    network.run(for: Self.healingMilliseconds) {
      nodes.allSatisfy { node in node.ask { $0.obstacle(now: node.time) } == nil }
    }
    let pairs = Array(zip(nodes, nodes.dropFirst() + nodes.prefix(1)))
    let origin = network.genesis.slot(containing: network.time)
    let window = SlotRange(start: origin + 200, end: origin + 201)
    let expiry = network.genesis.start(of: window.end)
    let price = Price(micros: 900_000_000)
    for (buyer, seller) in pairs {
      var demands = Requirements.Demands()
      demands.providers = [seller.nodeID]
      let offer = Offer(gpuClass: GPUClassIndex(0), gpus: 1, window: window, price: price, expiry: expiry)
      let bid = Bid(
        gpuClasses: [GPUClassIndex(0)], gpus: 1, durationSlots: 1, window: window, price: price, minimumGPUs: 1,
        requirements: Requirements(demands), expiry: expiry)
      seller.command(.place(.offer(offer)))
      buyer.command(.place(.bid(bid)))
    }
    func hasBought(_ buyer: VirtualNode) -> Bool {
      buyer.ask { core in
        core.tradeTable.sorted.contains {
          $0.state == .settled && $0.terms.buyer == core.own && $0.terms.price == price
        }
      }
    }
    network.run(for: Self.tradingMilliseconds) { nodes.allSatisfy(hasBought) }
    for (buyer, seller) in pairs where !hasBought(buyer) {
      inspector.report(.cannotTrade, "node \(buyer.index) with node \(seller.index)")
    }
  }

  private func runsLaterVersion(_ author: NodeID) -> Bool {
    network.nodes.contains { $0.isLater && $0.names.contains(author) }
  }
}

extension OrderBody {
  fileprivate var isInLaterClass: Bool { gpuClasses.contains(LaterVersion.gpuClass) }
}

extension VirtualNode {
  /// The orders that others can take from, in the classes that plans use.
  fileprivate var restingOrders: [OrderState] {
    ask { core in
      [GPUClassIndex(0), LaterVersion.gpuClass].flatMap { gpuClass in
        [Side.offer, .bid].flatMap { core.book.ladder(gpuClass: gpuClass, side: $0) }
      }
    }
  }
}
