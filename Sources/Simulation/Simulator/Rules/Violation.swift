/// A broken rule.
public struct Violation: Sendable, Equatable, CustomStringConvertible {
  /// The rules. Shrinking a run keeps the rule that is broken.
  public enum Rule: String, Sendable, CaseIterable {
    /// A message contains one of our entries that is not durable.
    case sentBeforeDurable = "an entry left before it was durable"
    /// An honest node published two entries with the same sequence.
    case honestFork = "an honest node signed two entries at one place"
    /// A node signed an entry while it rested, or before it had caught up again.
    case wroteAtRest = "a node wrote before it was awake"
    /// An honest node accused another honest node.
    case honestAccused = "an honest node was accused by an honest one"
    /// A node accepted an entry with a bad signature, chain or time.
    case badEntryTaken = "an entry was taken that is not valid"
    /// More of an order was sold or reserved than it offers.
    case oversold = "an order is over its capacity"
    /// A trade was released after its maker had accepted it.
    case releasedAccepted = "a trade was released that was accepted"
    /// A purchase was confirmed without all acceptances, decided twice, or concluded against its taker's decision.
    case brokenPurchase = "a purchase is neither whole nor nothing"
    /// A bid has bought pieces for different hours, and they belong together.
    case scatteredPieces = "pieces of a bid lie apart that belong together"
    case partOfWholeBid = "a bid for all or none has bought a part"
    /// A trade signed by both parties is not settled on every node.
    case receiptLost = "a receipt is lost"
    /// A receipt does not verify.
    case badReceipt = "a receipt does not verify"
    /// Nodes with equal feeds have different books or trades.
    case digestsDiffer = "equal feeds, and different books or trades"
    /// A book differs from what the feeds give.
    case bookDrifted = "a book is not what its feeds add up to"
    /// Something stays reserved although nothing is pending.
    case reservedForever = "something stays reserved"
    /// Matching orders stay in the book.
    case crossedBook = "orders that cross stay"
    /// Feeds do not become equal in time after the faults.
    case notConverged = "the nodes do not converge"
    /// A running node never answers a command.
    case unanswered = "a command is not answered"
    /// A fraud that signatures prove is not known to every node.
    case unprovenFraud = "a fraud is not proven everywhere"
    /// An honest node's latest profile does not reach the other honest nodes.
    case profileMissing = "a profile does not arrive"
    /// An earlier version lists or trades an order that it does not understand, or lacks one that it does.
    case misread = "two versions disagree on an order"
    /// Two nodes cannot trade after the faults.
    case cannotTrade = "a node can no longer trade"
    /// A limit is exceeded.
    case bound = "a bound is exceeded"
    /// A node repeatedly asks to be woken at a time that has passed.
    case busy = "a node is busy with nothing"
    /// The same plan led to different runs.
    case notReproducible = "the same seed gave two different runs"
  }

  public let rule: Rule
  /// Who, what and when.
  public let details: String

  /// Creates a violation.
  public init(rule: Rule, details: String) {
    self.rule = rule
    self.details = details
  }

  /// The rule and the details.
  public var description: String { "\(rule.rawValue): \(details)" }
}
