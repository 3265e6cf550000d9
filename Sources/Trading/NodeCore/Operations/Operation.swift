import Market
import NodeCrypto
import Settlement
import Wire

/// One change that an entry makes. It has been checked as far as the entry and the genesis suffice for that.
///
/// Most operations are about orders. The larger cases are `indirect`, or each of those would take as much memory as an
/// acceptance.
public enum Operation: Sendable {
  /// Places an order.
  case place(OrderBody)
  /// Cancels an order of the author's.
  case cancel(OrderID)
  /// Replaces the terms of an order of the author's.
  case amend(OrderID, OrderBody)
  /// Proposes a trade; the author is the taker.
  indirect case propose(Signed<Terms>)
  /// Accepts a trade; the author is the maker.
  indirect case accept(Signed<Terms>, Signed<Acceptance>)
  /// Declines a trade; the author is the maker.
  case reject(TradeID, RejectReason, gpusLeft: Int32)
  /// Repeats the maker's acceptance; the author is the taker.
  indirect case receipt(Signed<Acceptance>)
  /// Releases the reservation of a failed proposal; the author is the taker. After a closure the maker did not answer.
  case release(TradeID, isClosure: Bool)
  /// Proposes the legs of a purchase; the author is the taker.
  case purchase([Signed<Terms>])
  /// Makes a purchase final, with all acceptances of its makers; the author is the taker.
  indirect case confirm(Signed<Confirmation>, [Signed<Acceptance>])
  /// Ends a purchase without effect, and names the legs whose makers did not answer; the author is the taker.
  case withdraw(PurchaseID, silent: [Int])
  /// Repeats the taker's confirmation; the author is a leg's maker.
  indirect case settle(TradeID, Signed<Confirmation>)
  /// Offers again what was held for a leg; the author is the leg's maker. Names an entry of the taker's with which the
  /// purchase had ended without effect.
  case free(TradeID, by: EntryReference)
  /// Ends the author's feed and hands its record over to another key; alone in its entry.
  indirect case rotate(Signed<Handover>)
  /// Restates part of what the author's earlier entries add up to; alone in its entry.
  indirect case checkpoint(CheckpointPart)
  /// Something that only a later version reads. If it is required, the author's orders are unknown until its next
  /// checkpoint.
  indirect case unknown(ExtensionField)
}

/// Names an entry of another feed.
public struct EntryReference: Hashable, Sendable {
  public let sequence: UInt64
  public let entry: EntryID
}
