import Market
import NodeCrypto
import Settlement

/// Part of a checkpoint, alone in its entry. A checkpoint restates what the entries before `first` add up to, as far as
/// later entries can still need it.
public struct CheckpointPart: Sendable {
  /// The sequence of the entry with the first part.
  public var first: UInt64
  /// What only the first part says.
  public var totals: CheckpointTotals?
  /// What this part restates.
  public var items: CheckpointItems
  /// Whether the checkpoint is complete with it.
  public var isLast: Bool

  public init(first: UInt64, totals: CheckpointTotals?, items: CheckpointItems, isLast: Bool) {
    self.first = first
    self.totals = totals
    self.items = items
    self.isLast = isLast
  }
}

/// The sums that a checkpoint carries on.
public struct CheckpointTotals: Hashable, Sendable {
  /// What is left of the author's rate before the entry, in thousandths of an entry.
  public var rateLeft: Int64
  /// What the author's feed adds up to in its public record.
  public var counts: FeedCounts

  /// Totals with the given content.
  public init(rateLeft: Int64, counts: FeedCounts) {
    self.rateLeft = rateLeft
    self.counts = counts
  }
}

/// What a checkpoint restates, or some of it.
public struct CheckpointItems: Sendable {
  /// A live order as it is.
  public struct LiveOrder: Hashable, Sendable {
    /// The position of the operation that placed it.
    public var position: FeedPosition
    /// The time of its priority.
    public var time: Timestamp
    /// The position of its priority: that of the last amend which was not a reduction, or where it was placed.
    public var priority: FeedPosition
    /// Its terms.
    public var body: OrderBody

    public init(position: FeedPosition, time: Timestamp, priority: FeedPosition, body: OrderBody) {
      self.position = position
      self.time = time
      self.priority = priority
      self.body = body
    }
  }

  /// GPUs that are taken of a live order: of an offer in each of the slots, of a bid as a whole, without slots.
  public struct Taking: Hashable, Sendable {
    /// The position of the operation that placed the order.
    public var position: FeedPosition
    /// GPUs.
    public var gpus: Int32
    /// The slots of an offer.
    public var slots: SlotRange?
  }

  /// What the author says of another node in its public record.
  public struct Complaint: Hashable, Sendable {
    /// The other node.
    public var node: NodeID
    /// How many of the author's proposals it did not answer as their maker.
    public var expiries = 0
    /// How many holds of the author's it let lapse as the taker of a purchase.
    public var lapses = 0
  }

  /// A purchase of the author's.
  public struct Purchase: Sendable {
    /// The terms of its legs, in their order.
    public var legs: [Signed<Terms>]
    /// Its confirm; nil while the purchase is open.
    public var confirmed: (confirmation: Signed<Confirmation>, acceptances: [Signed<Acceptance>])?

    /// Its name.
    public var id: PurchaseID? { legs.first?.statement.leg?.purchase }
  }

  /// Live orders, ascending by position.
  public var orders: [LiveOrder] = []
  /// What is taken of them, ascending by position and slots.
  public var takings: [Taking] = []
  /// Own proposals with neither a release nor a receipt.
  public var proposals: [Signed<Terms>] = []
  /// Complaints, ascending by node.
  public var complaints: [Complaint] = []
  /// Accepts whose leases have not ended and of which the author has not seen the receipt in the taker's feed.
  public var accepts: [(terms: Signed<Terms>, decision: Signed<Acceptance>)] = []
  /// The open purchase, and the confirmed ones of which the last lease ended lately or has not ended.
  public var purchases: [Purchase] = []
  /// Accepts of legs that the author has neither settled nor freed.
  public var holds: [(terms: Signed<Terms>, decision: Signed<Acceptance>)] = []
  /// Whether there is more that a reader has to understand, and this version does not.
  public var hasUnknownContent = false

  /// No items.
  public init() {}

  mutating func append(_ other: CheckpointItems) {
    orders += other.orders
    takings += other.takings
    proposals += other.proposals
    complaints += other.complaints
    accepts += other.accepts
    purchases += other.purchases
    holds += other.holds
    hasUnknownContent = hasUnknownContent || other.hasUnknownContent
  }

  /// The items that are not in `other`: after a crash in the middle of a checkpoint, those that are still to be
  /// written.
  func subtracting(_ other: CheckpointItems) -> CheckpointItems {
    var rest = self
    let orders = Set(other.orders.map(\.position))
    rest.orders.removeAll { orders.contains($0.position) }
    let takings = Set(other.takings)
    rest.takings.removeAll { takings.contains($0) }
    let proposals = Set(other.proposals.map(\.bytes))
    rest.proposals.removeAll { proposals.contains($0.bytes) }
    let complaints = Set(other.complaints)
    rest.complaints.removeAll { complaints.contains($0) }
    let accepts = Set(other.accepts.map(\.decision.statement.trade))
    rest.accepts.removeAll { accepts.contains($0.decision.statement.trade) }
    let purchases = Set(other.purchases.map(\.id))
    rest.purchases.removeAll { purchases.contains($0.id) }
    let holds = Set(other.holds.map(\.decision.statement.trade))
    rest.holds.removeAll { holds.contains($0.decision.statement.trade) }
    return rest
  }
}
