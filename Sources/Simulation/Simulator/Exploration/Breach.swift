/// A broken rule in an explored state.
public struct Breach: Error, Sendable, CustomStringConvertible {
  /// The rules.
  public enum Rule: String, Sendable, CaseIterable {
    /// An entry left its author before it was durable.
    case sentBeforeDurable
    /// An author does not send a durable entry.
    case notSent
    /// An honest node signed two entries with the same sequence.
    case twoEntries
    /// An honest node accused another one.
    case accused
    /// More of an order is sold, held or proposed than it offers.
    case overfilled
    /// A taker released a trade after its maker had accepted it.
    case releasedAccepted
    /// A maker accepted after the deadline, or a purchase was confirmed too late.
    case late
    /// A purchase is settled in part: a leg of a confirmed one is not accepted or was freed, or a leg of a void one is
    /// settled.
    case notWhole
    /// A maker freed what it held before the purchase was void by the taker's feed.
    case freedTooEarly
    /// A trade left a final state.
    case reverted
    /// A node's view of a trade differs from the feeds that it holds.
    case wrongState
    /// Something stays reserved, held or undecided after the faults.
    case unresolved
    /// Nodes do not reach equal feeds, or have different books with them.
    case disagreement
    /// The receipt of a settled trade is missing or invalid.
    case noReceipt
    /// Delivering an entry a second time had an effect.
    case notIdempotent
  }

  public let rule: Rule
  /// What was found.
  public let details: String

  init(_ rule: Rule, _ details: String) {
    self.rule = rule
    self.details = details
  }

  /// The rule and the details.
  public var description: String { "\(rule.rawValue): \(details)" }
}
