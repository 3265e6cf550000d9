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

  func includes(_ body: OrderBody, canTrade: @autoclosure () -> Bool) -> Bool {
    let isOfClass = gpuClass.map { body.gpuClasses.contains($0) } ?? true
    return isOfClass && (side == nil || side == body.side) && (isOpen == nil || isOpen == canTrade())
  }

  /// The latest own orders that it includes, the oldest first.
  @WriterActor func ownOrders(of node: NodeRuntime, limit: Int = .max, before: OrderID? = nil) throws -> [OrderID] {
    let (core, now) = (node.core, node.clock.now)
    if let before, core.ownOrderState(before, now: now) == nil { throw Problem.notInList(before.hex) }
    func canTrade(_ id: OrderID) -> Bool {
      // The state of a closed order takes a look at its trades.
      core.mayTrade(id, now: now) && [.open, .reserved, .suspended].contains(core.ownOrderState(id, now: now)?.state)
    }
    return core.latestOwnOrders(limit, before: before) { order in
      label?.selects(node.labels[order.id]) != false
        && includes(order.body, canTrade: canTrade(order.id))
    }.map(\.id)
  }
}
