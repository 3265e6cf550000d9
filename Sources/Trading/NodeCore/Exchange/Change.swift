import Market
import NodeCrypto

/// What an operation changed.
enum Change: Sendable {
  /// An order is in the book.
  case placed(Order)
  /// An order in the book has other terms, or is back in it with other terms.
  case amended(Order)
  /// An order was placed or amended and is not in the book: it has expired or needs a later version, or its author is
  /// frozen or has as much open as the genesis allows.
  case notPlaced(OrderID)
  /// An order has left the book.
  case cancelled(OrderID)
  /// A trade became known or changed its state.
  case trade(TradeID)
  /// Part of an order is free again.
  case freed(OrderID)
  /// Less is left of a bid than its smallest piece, so that it now takes what is left in one trade.
  case narrowed(OrderID)
  /// A node's public record has changed.
  case record(NodeID)
  /// A key has taken over from another.
  case handedOver(to: NodeID)
  /// A checkpoint of an author's feed is complete.
  case checkpoint(NodeID)
  /// The checkpoint that this entry completes contradicts the entries before it.
  case falseCheckpoint
  /// An author has taken more of its order than there is, which is a fraud.
  case overfilled(OrderID)
  /// A fraud: the checkpoint that this entry completes says that less of an order is taken than the accepts at these
  /// sequences took.
  case understated(first: UInt64, accepts: [UInt64])
}
