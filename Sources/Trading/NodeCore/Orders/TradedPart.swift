import Market
import NodeCrypto
import OrderBook

/// What settled trades have taken of one order.
public struct TradedPart: Sendable {
  /// What one trade has taken.
  struct Piece: Sendable {
    let trade: TradeID
    let gpus: Int32
    /// The slots of its lease; nil if they do not fit the market's slots.
    let slots: SlotRange?
  }

  private let pieces: [Piece]

  init(_ pieces: [Piece]) { self.pieces = pieces }

  /// The trades, the earliest first.
  public var trades: [TradeID] { pieces.map(\.trade) }

  /// The GPUs bought for a bid, or the most that were sold of an offer in one slot.
  public func gpus(of body: OrderBody) -> Int64 {
    switch body {
    case .bid: pieces.reduce(0) { $0 + Int64($1.gpus) }
    case .offer(let offer): calendar(of: offer).runs.map(\.used).max() ?? 0
    }
  }

  /// Whether nothing is left of an order with these terms.
  func fills(_ body: OrderBody) -> Bool {
    switch body {
    case .bid(let bid): return gpus(of: body) >= Int64(bid.gpus)
    case .offer(let offer):
      return !pieces.isEmpty
        && calendar(of: offer).earliestStart(
          gpus: offer.minimumGPUs, slots: offer.minimumSlots, within: offer.window) == nil
    }
  }

  private func calendar(of offer: Offer) -> CapacityCalendar {
    var calendar = CapacityCalendar(gpus: offer.gpus, window: offer.window)
    for piece in pieces {
      if let slots = piece.slots { calendar.add(piece.gpus, slots) }
    }
    return calendar
  }
}
