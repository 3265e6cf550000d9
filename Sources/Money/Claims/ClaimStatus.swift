import Leases
import Market
import NodeCrypto
import Payments
import Records
import Settlement
import Wire

/// The provider's record of a claim. It is the provider's countersignature, and each revision replaces the one before.
///
/// | from | event | to |
/// |---|---|---|
/// | nothing | a resale is registered | active |
/// | nothing | a share is registered | offered |
/// | nothing | a pledge is registered | unsecured |
/// | unsecured | the borrower has paid for the hours | offered |
/// | offered | the beneficiary accepts | accepted |
/// | accepted | the price is paid | active |
/// | active | the lender forecloses after the due date | foreclosed |
/// | active, foreclosed | a claim with hours on sale is withdrawn or repaid | closing |
/// | closing | its offers have left the book | closed |
/// | any | it is refused, declined, withdrawn, repaid or over | closed |
public struct ClaimStatus: Signable {
  /// The purpose of the provider's signature.
  public static let domain = SigningDomain.claimStatus
  /// No more hours are put on sale after so many offers, or so many sales. That keeps a status within one message.
  package static let maximumListings = 128
  /// How often a share can be transferred.
  package static let maximumTransfers = 16
  private static let maximumNoteBytes = 256
  private static let maximumBlocks: Int64 = 1000

  /// How far the claim has come. It never goes back.
  public enum Stage: UInt8, CaseIterable, Comparable, Sendable {
    case unsecured = 1
    case offered, accepted, active, foreclosed, closing, closed

    /// Earlier stages come first.
    public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
  }

  /// Why it is closed.
  public enum Outcome: UInt8, CaseIterable, Sendable {
    case refused = 1
    case declined, withdrawn, expired, repaid, completed
  }

  /// The change of a share's beneficiary. It applies to the leases that end later.
  public struct Transfer: Hashable, Sendable {
    public let beneficiary: NodeID
    /// When it accepted.
    public let time: Timestamp
  }

  public let claim: ClaimID
  /// Counts the claim's statuses, from 1.
  public var revision: Int64 = 0
  /// How far the claim has come.
  public var stage: Stage
  /// Why it is closing or closed.
  public var outcome: Outcome?
  /// More about that, for people.
  public var note = "" {
    didSet { note = Field.ascii(note, maximumBytes: Self.maximumNoteBytes) }
  }
  /// When the provider first decided on it.
  public let registeredAt: Timestamp
  /// When it was offered to its beneficiary.
  public var offeredAt: Timestamp?
  /// When the beneficiary was charged the price.
  public var acceptedAt: Timestamp?
  /// When it came into force.
  public var activatedAt: Timestamp?
  /// When the sale of a pledge's hours began.
  public var foreclosedAt: Timestamp?
  /// When the borrower was charged the repayment.
  public var repaymentAt: Timestamp?
  /// When it was closed.
  public var closedAt: Timestamp?
  /// The changes of its beneficiary, the earliest first.
  public var transfers: [Transfer] = []
  /// The node that has been offered the share and has not answered.
  public var transferee: NodeID?
  /// Of a share: the most that other shares took of the same earnings when it was offered, in hundredths of a percent.
  public var promisedBasisPoints: Int64 = 0
  /// Of a resale: its price, once that has been changed.
  public var ask: Price?
  /// The provider's offers for the hours, in the order of their placing.
  public var offers: [OrderID] = []
  /// How many trades those offers have made.
  public var salesCount = 0
  /// The sales that ended early, and from when on their hours belong to the claim again. The claim's own lease is
  /// listed once its unsold hours return to the provider.
  public var returns: [TradeID: Timestamp] = [:]
  /// The hours that the lease no longer has. The grantor pays for them at the lease's price.
  public var withheld = Timetable()
  /// The part of those that the provider failed to deliver, and does not charge.
  public var excusedGPUSeconds: Int64 = 0
  /// What the borrower was charged to repay the loan, in micro-units.
  public var repaymentMicros: Int64 = 0
  /// The part of that which went to the lender.
  public var repaidMicros: Int64 = 0
  /// The proceeds that its beneficiaries have been credited.
  public var distributedMicros: Int64 = 0

  /// After a restore the provider may have decided on old information. Then a claim that was in force wins over one that
  /// never was, so that a party gains nothing by returning an early status.
  var rank: [Int64] { [outcome == .refused ? 0 : 1, activatedAt == nil ? 0 : 1, Int64(stage.rawValue), revision] }
}

extension ClaimStatus: WireCoded {
  /// The status as a message.
  public var wire: WireClaimStatus {
    var wire = WireClaimStatus()
    wire.claim = .init(claim.bytes)
    wire.revision = UInt64(revision)
    wire.stage = UInt32(stage.rawValue)
    wire.outcome = UInt32(outcome?.rawValue ?? 0)
    wire.note = note
    wire.registeredMs = registeredAt.wire
    wire.offeredMs = offeredAt?.wire ?? 0
    wire.acceptedMs = acceptedAt?.wire ?? 0
    wire.activatedMs = activatedAt?.wire ?? 0
    wire.foreclosedMs = foreclosedAt?.wire ?? 0
    wire.repaymentMs = repaymentAt?.wire ?? 0
    wire.closedMs = closedAt?.wire ?? 0
    wire.transfers = transfers.map { transfer in
      var part = WireClaimTransfer()
      part.beneficiary = .init(transfer.beneficiary.bytes)
      part.timeMs = transfer.time.wire
      return part
    }
    wire.transferee = .init(transferee?.bytes ?? [])
    wire.promisedBasisPoints = UInt32(promisedBasisPoints)
    wire.askMicros = UInt64(ask?.micros ?? 0)
    wire.offers = offers.map { .init($0.bytes) }
    wire.sales = UInt32(salesCount)
    wire.returns = returns.sorted { $0.key < $1.key }.map { trade, time in
      var part = WireReturnedSale()
      part.trade = .init(trade.bytes)
      part.timeMs = time.wire
      return part
    }
    wire.withheld = withheld.wire
    wire.excusedGpuSeconds = UInt64(excusedGPUSeconds)
    wire.repaymentMicros = UInt64(repaymentMicros)
    wire.repaidMicros = UInt64(repaidMicros)
    wire.distributedMicros = UInt64(distributedMicros)
    return wire
  }

  /// Reads a status.
  public init(wire: WireClaimStatus) throws(DocumentError) {
    let amounts = 0...Payment.amounts.upperBound
    claim = try Field.identifier(wire.claim, "claim")
    revision = try Field.number(wire.revision, "revision", 1...1 << 53)
    stage = try Field.choice(wire.stage, "stage")
    if stage >= .closing { outcome = try Field.choice(wire.outcome, "outcome") as Outcome }
    try Field.checkASCII(wire.note, "note", 0...Self.maximumNoteBytes)
    note = wire.note
    registeredAt = try Field.time(wire.registeredMs, "registered_ms")
    offeredAt = try Field.optionalTime(wire.offeredMs, "offered_ms")
    acceptedAt = try Field.optionalTime(wire.acceptedMs, "accepted_ms")
    activatedAt = try Field.optionalTime(wire.activatedMs, "activated_ms")
    foreclosedAt = try Field.optionalTime(wire.foreclosedMs, "foreclosed_ms")
    repaymentAt = try Field.optionalTime(wire.repaymentMs, "repayment_ms")
    closedAt = try Field.optionalTime(wire.closedMs, "closed_ms")
    _ = try Field.number(wire.transfers.count, "the number of transfers", 0...Int64(Self.maximumTransfers))
    for part in wire.transfers {
      let beneficiary: NodeID = try Field.identifier(part.beneficiary, "beneficiary")
      transfers.append(Transfer(beneficiary: beneficiary, time: try Field.time(part.timeMs)))
    }
    if !wire.transferee.isEmpty { transferee = try Field.identifier(wire.transferee, "transferee") as NodeID }
    promisedBasisPoints = try Field.number(wire.promisedBasisPoints, "promised_basis_points", 0...Claim.whole)
    if wire.askMicros > 0 { ask = Price(micros: try Field.number(wire.askMicros, "ask_micros", Payment.amounts)) }
    for offer in wire.offers { offers.append(try Field.identifier(offer, "offers")) }
    salesCount = Int(wire.sales)
    for part in wire.returns { returns[try Field.identifier(part.trade, "trade")] = try Field.time(part.timeMs) }
    withheld = try Timetable(wire: wire.withheld, maximumBlocks: Self.maximumBlocks)
    excusedGPUSeconds = try Field.number(wire.excusedGpuSeconds, "excused_gpu_seconds", 0...1 << 53)
    repaymentMicros = try Field.number(wire.repaymentMicros, "repayment_micros", amounts)
    repaidMicros = try Field.number(wire.repaidMicros, "repaid_micros", 0...repaymentMicros)
    distributedMicros = try Field.number(wire.distributedMicros, "distributed_micros", 0...1 << 53)
    guard self.wire == wire else {
      throw .field("a field", value: "out of place", allowed: "those of its stage, in order")
    }
  }
}
