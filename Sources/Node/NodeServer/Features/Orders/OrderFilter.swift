import Market
import NodeAPI
import NodeCore

/// Which orders a list has.
struct OrderFilter: Sendable {
  private let gpuClass: GPUClassIndex?
  private let side: Side?
  private let isOpen: Bool?

  init(_ request: RouteRequest<some Any>, in genesis: Genesis) throws {
    gpuClass = try request.gpuClass(in: genesis)
    side = try request.word("side", among: ["offer", "bid"]).map { $0 == "bid" ? .bid : .offer }
    isOpen = try request.word("state", among: ["open", "closed"]).map { $0 == "open" }
  }

  func includes(_ body: OrderBody, in state: OwnOrderState) -> Bool {
    let canTrade = [.open, .reserved, .suspended].contains(state)
    let isOfClass = gpuClass.map { body.gpuClasses.contains($0) } ?? true
    return isOfClass && (side == nil || side == body.side) && (isOpen == nil || isOpen == canTrade)
  }
}
