import Market
import NodeCrypto
import Records
import Settlement
import Wire

/// Why a lease ended before the end of its window.
public enum EndReason: UInt8, Hashable, Sendable, CaseIterable {
  /// The renter did not come to check what was ready.
  case renterAbsent = 1
  /// The renter found less than it had bought.
  case notAsSold = 2
  /// The provider could not prepare the machine.
  case notPrepared = 3
  /// An owner ended it.
  case givenUp = 4
  /// It was paused for too long, because readings were not signed or the credit was used up.
  case unpaid = 5
  /// The provider took back interruptible hours.
  case interrupted = 6

  /// Whose fault it can be.
  package var faults: [Party] {
    switch self {
    case .renterAbsent, .unpaid: [.renter]
    case .notAsSold, .notPrepared, .interrupted: [.provider]
    case .givenUp: [.provider, .renter]
    }
  }
}

/// The statement that a lease has ended before the end of its window. No statement is needed at that end.
public struct End: CosignedStatement {
  /// The purpose of the parties' signatures.
  public static let domain = SigningDomain.end
  /// Either party may sign first.
  public static let roles: [Party] = [.provider, .renter]
  /// The longest note in bytes.
  public static let maximumNoteBytes = 256

  public let trade: TradeID
  /// When it ended.
  public let time: Timestamp
  /// Why.
  public let reason: EndReason
  /// Whose fault it is.
  public let fault: Party
  /// Details for people; may be empty.
  public let note: String

  /// An end; of a longer note only the beginning is kept.
  public init(trade: TradeID, time: Timestamp, reason: EndReason, fault: Party, note: String = "") {
    self.trade = trade
    self.time = time
    self.reason = reason
    self.fault = fault
    self.note = Field.ascii(note, maximumBytes: Self.maximumNoteBytes)
  }

  /// Whether the lease was given up, and the renter is named as the cause.
  public var isGivenUpForRenter: Bool { reason == .givenUp && fault == .renter }

  /// The end as a message.
  public var wire: WireEnd {
    var wire = WireEnd()
    wire.trade = .init(trade.bytes)
    wire.timeMs = time.wire
    wire.reason = WireEndReason(rawValue: Int(reason.rawValue)) ?? .init()
    wire.fault = fault == .provider ? .provider : .renter
    wire.note = note
    return wire
  }

  /// Reads an end.
  public init(wire: WireEnd) throws(DocumentError) {
    trade = try Field.identifier(wire.trade, "trade")
    time = try Field.time(wire.timeMs)
    let reason: EndReason = try Field.choice(wire.reason.rawValue, "reason")
    guard let fault = reason.faults.first(where: { $0.rawValue == wire.fault.rawValue }) else {
      let allowed = reason.faults.map { "\($0.rawValue) (\($0))" }.joined(separator: " or ")
      throw .field("fault", value: "\(wire.fault.rawValue)", allowed: "\(allowed) with the reason \(reason.rawValue)")
    }
    try Field.checkASCII(wire.note, "note", 0...Self.maximumNoteBytes)
    self.reason = reason
    self.fault = fault
    note = wire.note
  }

  /// Checks that at least one party has signed.
  public func checkSigners(_ signers: Set<Party>) throws(DocumentError) {
    guard signers.isEmpty else { return }
    throw .field("provider_signature", value: "empty, like renter_signature", allowed: "at least one of the two")
  }

  /// Of two ends, the later one counts.
  public func rank(signers: Set<Party>) -> [UInt64] { [time.wire] }
}

/// An end that one party has signed, which is a claim, or both.
public typealias SignedEnd = Cosigned<End>

extension Cosigned<End> {
  /// What it says.
  public var end: End { statement }

  /// The party whose claim it is; the provider if both have signed.
  package var author: Party { isSigned(by: .provider) ? .provider : .renter }

  /// Checks that this belongs to the trade with these terms, and the signatures.
  package func verify(_ terms: Terms, network: NetworkID) throws(DocumentError) {
    let trade: TradeID = Blake2b.hash(terms.encoded())
    guard end.trade == trade else { throw .field("trade", value: end.trade.hex, allowed: trade.hex) }
    guard end.reason != .interrupted || (terms.tier == .interruptible && isSigned(by: .provider)) else {
      throw .field("reason", value: "interrupted", allowed: "only from the provider of an interruptible lease")
    }
    guard end.time < terms.end else {
      throw .field(
        "time_ms", value: "\(end.time)",
        allowed: "at most \(terms.end - 1), before the lease ends by itself")
    }
    try verifySignatures(network: network, node: terms.node)
  }
}
