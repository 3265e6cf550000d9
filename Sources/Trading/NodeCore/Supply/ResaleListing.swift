import Market
import NodeCrypto
import Settlement

/// Hours of a sold lease that its renter has resold or pledged, as the market has to know them.
///
/// The lease already holds these GPUs. So the offers for them, and the trades of those offers, take nothing more of the
/// machine.
public struct ResaleListing: Sendable {
  /// The claim on the hours.
  public let claim: Digest
  /// The lease that they belong to.
  public let lease: TradeID
  /// The lease's terms.
  public let terms: Terms
  /// The offers that were placed for them.
  public var offers: [OrderID] = []
  /// The hours that stay off the provider's own market if the lease ends early.
  public var committed: [OfferBlock] = []
  /// All that the offers may sell: the claim's hours, and once more those that have come back from a buyer.
  public var sellable: [OfferBlock] = []
  /// What the ledger knows to be unsold. It can be behind the market, but it remembers trades that a feed has pruned.
  public var unsold: [OfferBlock] = []
  /// The price; nil when the hours are not for sale.
  public var price: Price?
  /// How far ahead of its start a sale has to be, so that the renter is warned.
  public var noticeMilliseconds: TimeSpan = 0
  /// Whether another offer may be placed.
  public var mayPlace = true
  /// Whether the claim waits for its offers to leave the book.
  public var isClosing = false

  public init(claim: Digest, lease: TradeID, terms: Terms) {
    self.claim = claim
    self.lease = lease
    self.terms = terms
  }
}

/// The next step towards bringing the book in line with a listing.
public enum ResaleStep: Equatable, Sendable {
  /// Place this offer, and record it with the claim.
  case place(Offer)
  /// Give an offer a later start.
  case shorten(OrderID, Offer)
  /// Give these offers another price.
  case reprice([OrderID: Offer])
  /// Cancel an offer.
  case cancel(OrderID)
  /// None of the offers can trade any more. They have made this many trades.
  case delisted(sales: Int)
  /// Nothing has to change now.
  case wait
}
