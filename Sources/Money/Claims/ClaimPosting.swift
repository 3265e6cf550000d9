import Leases
import Market
import NodeCrypto
import Payments
import Records
import Settlement
import Wire

/// An amount that a provider charges or credits to a party of a claim.
///
/// It counts as agreed with the provider's signature alone. A credit is the provider's own admission, and can only grow.
/// A charge is taken only within what the party has signed for.
public struct ClaimPosting: Signable {
  /// The purpose of the provider's signature.
  public static let domain = SigningDomain.claimPosting

  /// What the amount is for.
  public enum Kind: UInt8, CaseIterable, Sendable {
    /// Charged to the grantor: the withheld hours, at the price of their lease.
    case hours = 1
    /// Charged to the beneficiary: the price of a share, or a loan.
    case price
    /// Charged to the borrower: what is left of its debt.
    case repayment
    /// Credited: the party's part of one sale.
    case proceeds
    /// Credited to the borrower: the loan, once the lender has paid it.
    case loan
    /// Credited to the lender: the repayment, once the borrower has paid it.
    case repaid
    /// Credited: a price or a repayment that was charged and has had no effect.
    case refund

    /// Whether the party owes the amount to the provider.
    public var isCharge: Bool { self == .hours || self == .price || self == .repayment }
  }

  /// Postings with the same key are versions of one amount.
  package struct Key: Hashable, Sendable {
    let claim: ClaimID
    package let party: NodeID
    package let kind: Kind
    /// The sale behind proceeds.
    var trade: TradeID?

    package init(claim: ClaimID, party: NodeID, kind: Kind, trade: TradeID? = nil) {
      self.claim = claim
      self.party = party
      self.kind = kind
      self.trade = trade
    }
  }

  public let claim: ClaimID
  /// The party, by the key that the claim or its transfer names.
  public let party: NodeID
  /// What the amount is for.
  public let kind: Kind
  /// The moment under which it is booked.
  public let time: Timestamp
  /// The amount in micro-units.
  public var micros: Int64
  /// Of hours: their lease.
  public var lease: TradeID?
  /// Of proceeds: the sale.
  public var sale: ReportedSale?
  var revision: Int64 = 1

  package var key: Key { Key(claim: claim, party: party, kind: kind, trade: sale?.trade) }

  /// The same for all versions of it.
  public var id: Digest { Blake2b.hash(claim.bytes + party.bytes + [kind.rawValue] + (sale?.trade.bytes ?? [])) }

  /// The cost of hours falls again when they return to their lease.
  var rank: [Int64] { kind == .hours ? [revision] : [micros, revision] }
}

/// A sale as its provider reports it to a claim's parties.
public struct ReportedSale: Hashable, Sendable {
  /// The receipt, the agreed reading and the ends, which the buyer has signed too.
  public let charge: Charge
  /// What the buyer has paid for it, in micro-units. This is the provider's word.
  public let paidMicros: Int64
  /// If it is a resale, the part of that which the provider passes on, in hundredths of a percent.
  public let passedOnBasisPoints: Int64

  package init(_ charge: Charge, paidMicros: Int64, passedOnBasisPoints: Int64) {
    self.charge = Charge(charge.sale, receipt: charge.receipt, record: charge.record.proof)
    self.paidMicros = paidMicros
    self.passedOnBasisPoints = passedOnBasisPoints
  }

  public var trade: TradeID { charge.sale.trade }

  /// What was sold.
  public var terms: Terms { charge.sale.terms }

  /// Whether two reports say the same.
  public static func == (left: Self, right: Self) -> Bool {
    left.trade == right.trade && left.charge.record == right.charge.record && left.paidMicros == right.paidMicros
      && left.passedOnBasisPoints == right.passedOnBasisPoints
  }

  /// Adds the trade.
  public func hash(into hasher: inout Hasher) { hasher.combine(trade) }
}

extension ClaimPosting: WireCoded {
  /// The posting as a message.
  public var wire: WireClaimPosting {
    var wire = WireClaimPosting()
    wire.claim = .init(claim.bytes)
    wire.party = .init(party.bytes)
    wire.kind = UInt32(kind.rawValue)
    wire.timeMs = time.wire
    wire.revision = UInt64(revision)
    wire.micros = UInt64(micros)
    wire.lease = .init(lease?.bytes ?? [])
    if let sale {
      wire.sale.charge = .init(sale.charge.encoded())
      wire.sale.paidMicros = UInt64(sale.paidMicros)
      wire.sale.passedOnBasisPoints = UInt32(sale.passedOnBasisPoints)
    }
    return wire
  }

  /// Reads a posting. The signatures in its sale are not verified.
  public init(wire: WireClaimPosting) throws(DocumentError) {
    claim = try Field.identifier(wire.claim, "claim")
    party = try Field.identifier(wire.party, "party")
    kind = try Field.choice(wire.kind, "kind")
    time = try Field.time(wire.timeMs)
    revision = try Field.number(wire.revision, "revision", 1...1 << 53)
    micros = try Field.number(wire.micros, "micros", 0...1 << 53)
    if kind == .hours { lease = try Field.identifier(wire.lease, "lease") as TradeID }
    if kind == .proceeds {
      let charge = try Charge(decoding: wire.sale.charge)
      let paid = try Field.number(wire.sale.paidMicros, "paid_micros", 0...charge.sale.terms.total.micros)
      let passedOn = try Field.number(wire.sale.passedOnBasisPoints, "passed_on_basis_points", 0...Claim.whole)
      sale = ReportedSale(charge, paidMicros: paid, passedOnBasisPoints: passedOn)
    }
    guard self.wire == wire else { throw .field("a field", value: "given", allowed: "only those of the kind") }
  }
}
