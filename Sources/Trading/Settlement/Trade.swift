import Market
import MarketData
import NodeCrypto

/// Why a maker declined.
public enum RejectReason: UInt8, Hashable, Sendable {
  /// The maker's order is not open: unknown, cancelled, expired or filled.
  case orderClosed = 1
  /// Less is left in that window than proposed.
  case noCapacity = 2
  /// The terms do not follow from the two orders.
  case badTerms = 3
  /// The maker is shutting down.
  case stopping = 4
  /// The maker does not hold more of its order for purchases, or nothing for this taker.
  case noHold = 5
}

/// The state of a trade according to the feeds. It does not depend on the clock, so an overdue trade is still
/// undecided.
public enum TradeState: Hashable, Sendable {
  /// The taker has proposed; the maker has not answered.
  case proposed
  /// The maker has accepted a leg and holds the GPUs. The taker has not decided about the purchase yet.
  case held
  /// Both parties have signed. This is final.
  case settled
  /// The maker has declined. The taker has not released its reservation yet.
  case rejected
  /// The taker has released its reservation, or the purchase has ended without effect.
  case released
}

/// One trade, joined from the feeds of both parties.
///
/// The first row that applies gives the state:
///
/// | what is known | state |
/// |---|---|
/// | the maker's first answer is an accept; of a leg, its purchase was also confirmed, and had not ended before | settled |
/// | a release; of a leg, that its purchase ended without effect, or that its maker freed it | released |
/// | of a leg: the maker's first answer is an accept | held |
/// | a reject | rejected |
/// | only the proposal | proposed |
///
/// An accept is known from the maker's feed, the taker's receipt or a checkpoint. A confirmation that only a checkpoint
/// restates does not count if the purchase is known to have ended or the leg to be freed.
///
/// The state depends on what is known, never on the order in which it became known: two nodes with the same feeds have
/// the same trades.
public struct Trade: Sendable {
  /// The trade's id: the hash of the terms.
  public let id: TradeID
  /// What the taker signed.
  public let signedTerms: Signed<Terms>
  /// Whether the taker's feed has the proposal.
  public internal(set) var isProposed = false
  /// The earliest acceptance that each party's feed states. They are kept apart, like all other facts, so that one
  /// feed's part can be undone.
  var acceptanceOfMaker: Signed<Acceptance>?
  var acceptanceOfTaker: Signed<Acceptance>?
  /// The sequence of the first entry with an accept in the maker's feed; nil if none is held.
  public internal(set) var acceptedAt: UInt64?
  /// Why the maker declined, and the sequence of the entry in which it did so first.
  public internal(set) var rejection: (reason: RejectReason, sequence: UInt64)?
  /// Whether the taker's feed has a release.
  public internal(set) var isReleased = false
  /// Whether the other party has repeated the final decision: of a single trade the taker with a receipt, of a leg the
  /// maker with a settle.
  public internal(set) var isAcknowledged = false
  /// Of a leg: the confirmation that each party's feed states.
  var confirmationOfMaker: LegConfirmation?
  var confirmationOfTaker: LegConfirmation?
  /// Of a leg: the sequence of the taker's entry that ended the purchase without effect.
  public internal(set) var voidedAt: UInt64?
  /// Of a leg: the entry of the taker's because of which the maker has freed it.
  public internal(set) var freedBy: (sequence: UInt64, entry: EntryID)?

  /// What it fixes.
  @inlinable public var terms: Terms { signedTerms.statement }

  /// Of a leg: the confirmation of its purchase.
  public var confirmation: Signed<Confirmation>? { confirmed?.confirmation }

  /// Whether only a checkpoint says that the leg is confirmed.
  public var isConfirmationRestated: Bool { confirmed?.isRestated ?? false }

  private var confirmed: LegConfirmation? { confirmationOfTaker?.or(confirmationOfMaker) ?? confirmationOfMaker }

  /// The maker's acceptance: the one that the confirmation names, otherwise the earliest in the maker's feed. So a
  /// maker cannot replace a confirmed acceptance by signing another one.
  public var acceptance: Signed<Acceptance>? {
    confirmed?.acceptance ?? acceptanceOfMaker?.orEarlier(acceptanceOfTaker) ?? acceptanceOfTaker
  }

  /// The trade's state.
  public var state: TradeState {
    if isFinal { return .settled }
    if isReleased || voidedAt != nil || freedBy != nil { return .released }
    if isAccepted { return .held }
    return rejection == nil ? .proposed : .rejected
  }

  /// Whether the maker's first answer, as far as it is known, is an accept.
  public var isAccepted: Bool {
    guard let acceptance else { return false }
    return rejection.map { acceptance.statement.sequence <= $0.sequence } ?? true
  }

  private var isFinal: Bool {
    guard terms.leg != nil else { return isAccepted }
    guard isAccepted, let confirmation else { return false }
    // Entries count more than a checkpoint that restates them.
    if isConfirmationRestated, voidedAt != nil || freedBy != nil { return false }
    return confirmation.statement.sequence < voidedAt ?? .max
  }

  /// The trade as market data; nil unless it is settled, and between two nodes.
  public var settlement: SettledTrade? {
    guard isFinal, let accepted = acceptance?.statement.time else { return nil }
    let gpuClass = terms.tier == .firm ? terms.gpuClass : terms.gpuClass + SettledTrade.interruptibleSuffix
    return SettledTrade(
      id: id, gpuClass: gpuClass, provider: terms.provider, buyer: terms.buyer, price: terms.price,
      gpuTime: GPUTime(gpus: terms.gpus, from: terms.start, until: terms.end),
      time: confirmation?.statement.time ?? accepted)
  }

  /// Whether any feed still states the terms.
  var isStated: Bool { isProposed || acceptance != nil }

  /// Undoes what the feed of `author` has said of the trade.
  mutating func retract(by author: NodeID) {
    let isLeg = terms.leg != nil
    if author == terms.taker {
      isProposed = false
      isReleased = false
      acceptanceOfTaker = nil
      confirmationOfTaker = nil
      voidedAt = nil
      if !isLeg { isAcknowledged = false }
    }
    if author == terms.maker {
      acceptanceOfMaker = nil
      acceptedAt = nil
      rejection = nil
      confirmationOfMaker = nil
      freedBy = nil
      if isLeg { isAcknowledged = false }
    }
  }

  /// The receipt; nil unless the trade is settled.
  public var receipt: Receipt? {
    guard let acceptance, isFinal else { return nil }
    return Receipt(
      termsBytes: signedTerms.bytes, takerSignature: signedTerms.signature, acceptanceBytes: acceptance.bytes,
      makerSignature: acceptance.signature, confirmation: confirmation?.raw)
  }
}

/// The confirmation of a leg's purchase, with the acceptance that it names. It is large and rare, so it is boxed.
final class LegConfirmation: Sendable {
  let confirmation: Signed<Confirmation>
  let acceptance: Signed<Acceptance>
  /// Whether only a checkpoint states it.
  let isRestated: Bool

  init(_ confirmation: Signed<Confirmation>, acceptance: Signed<Acceptance>, isRestated: Bool) {
    self.confirmation = confirmation
    self.acceptance = acceptance
    self.isRestated = isRestated
  }

  /// Of two, the one that all nodes keep: a confirm before one that a checkpoint restates, then the earliest in the
  /// taker's feed, then the smaller bytes.
  func or(_ other: LegConfirmation?) -> LegConfirmation {
    guard let other else { return self }
    guard isRestated == other.isRestated else { return isRestated ? other : self }
    let sequence = confirmation.statement.sequence
    let otherSequence = other.confirmation.statement.sequence
    guard sequence == otherSequence else { return sequence < otherSequence ? self : other }
    return confirmation.bytes.lexicographicallyPrecedes(other.confirmation.bytes) ? self : other
  }
}

extension Signed<Acceptance> {
  /// Of two, the one that all nodes keep: the earliest in the maker's feed, then the smaller bytes.
  func orEarlier(_ other: Self?) -> Self {
    guard let other else { return self }
    guard statement.sequence == other.statement.sequence else {
      return statement.sequence < other.statement.sequence ? self : other
    }
    return bytes.lexicographicallyPrecedes(other.bytes) ? self : other
  }
}
