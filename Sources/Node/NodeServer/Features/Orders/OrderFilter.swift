import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Store

/// Which orders a request is about.
struct OrderFilter: Sendable {
  private let gpuClass: GPUClassIndex?
  private let side: Side?
  private let isOpen: Bool?
  private let label: OrderLabel?

  init(_ request: RouteRequest<some Any>, in genesis: Genesis) throws {
    gpuClass = try request.gpuClass(in: genesis)
    side = try request.word("side", among: ["offer", "bid"]).map { $0 == "bid" ? .bid : .offer }
    isOpen = try request.word("state", among: ["open", "closed"]).map { $0 == "open" }
    label = try .ofCaller(tag: request.query("tag"))
  }

  init(_ request: CancelRequest, in genesis: Genesis) throws {
    gpuClass = try request.gpuClass.map(genesis.requireClass)
    side = request.side.map { $0 == .bid ? .bid : .offer }
    isOpen = true
    label = try .ofCaller(tag: request.tag)
  }

  func includes(_ body: OrderBody, in state: OwnOrderState) -> Bool {
    let canTrade = [.open, .reserved, .suspended].contains(state)
    let isOfClass = gpuClass.map { body.gpuClasses.contains($0) } ?? true
    return isOfClass && (side == nil || side == body.side) && (isOpen == nil || isOpen == canTrade)
  }

  /// The own orders that it includes, the oldest first.
  func ownOrders(of node: NodeRuntime) async -> [OrderID] {
    await node.read { core, now in
      core.ownOrders(now: now).filter { own in
        includes(own.order.body, in: own.state) && label?.selects(node.labels[own.order.id]) != false
      }.map(\.order.id)
    }
  }
}
