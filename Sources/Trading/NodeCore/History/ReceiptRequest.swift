import Gossip
import Market
import NodeCrypto
import Wire

/// A request for the receipts that follow a position, in the order of their times and then of their trade ids.
public struct ReceiptRequest: Hashable, Sendable {
  /// The most receipts in a page.
  public static let pageCount = 128
  private static let pageBytes = 60_000

  /// The time of the last receipt that is not wanted.
  public var time: Timestamp
  public var trade = TradeID(word0: 0, word1: 0, word2: 0, word3: 0)
  /// Whether only the asking node's own trades are wanted.
  public var isOwn: Bool

  /// The message that answers a request with the first of these encoded receipts, as many as fit.
  public static func page(of receipts: [[UInt8]]) -> [UInt8] {
    var wire = WireReceipts()
    wire.page = WireReceiptPage()
    var byteCount = 0
    for receipt in receipts.prefix(pageCount) {
      byteCount += receipt.count + 4
      guard byteCount <= pageBytes else { break }
      wire.page.receipts.append(.init(receipt))
    }
    return OutgoingMessage.receipts(wire.encoded())
  }

  var message: [UInt8] {
    var wire = WireReceipts()
    wire.request.timeMs = time.wire
    wire.request.trade = .init(trade.bytes)
    wire.request.own = isOwn
    return OutgoingMessage.receipts(wire.encoded())
  }
}

/// What two peers say to each other about receipts.
enum ReceiptMessage {
  case request(ReceiptRequest)
  case page([[UInt8]])

  /// Reads a message; nil if it is of no known kind or exceeds a limit.
  init?(decoding bytes: [UInt8]) {
    switch (try? WireReceipts.decode(bytes))?.message {
    case .request(let wire)?:
      guard let time = Timestamp(wire: wire.timeMs), let trade = TradeID(bytes: wire.trade) else { return nil }
      self = .request(ReceiptRequest(time: time, trade: trade, isOwn: wire.own))
    case .page(let page)? where page.receipts.count <= ReceiptRequest.pageCount:
      self = .page(page.receipts.map { Array($0) })
    default: return nil
    }
  }
}
