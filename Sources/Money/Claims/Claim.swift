import Leases
import Market
import NodeCrypto
import Payments
import Records
import Settlement
import Wire

/// The hash of a claim's encoding.
public typealias ClaimID = Digest

/// A grantor gives a beneficiary a part of the proceeds of certain hours, up to a cap and for a price.
///
/// | kind | hours | grantor | beneficiary | cap | price |
/// |---|---|---|---|---|---|
/// | resale | of a lease | its renter | its renter | | |
/// | pledge | of a lease | its renter | the lender | the debt | the loan |
/// | share | all that the provider sells in a period | the provider | the investor | optional | optional |
///
/// The provider records every claim, and all of its money passes through the parties' accounts with the provider.
public struct Claim: Signable {
  /// The purpose of the grantor's signature.
  public static let domain = SigningDomain.claim
  /// 100 %, in hundredths of a percent.
  public static let whole: Int64 = 10_000

  /// What people call it.
  public enum Kind: String, CaseIterable, Sendable {
    case resale, share, pledge
  }

  /// The hours whose proceeds are claimed.
  public enum Scope: Hashable, Sendable {
    case hours(LeaseHours)
    case earnings(Earnings)
  }

  /// Some hours of a lease.
  public struct LeaseHours: Hashable, Sendable {
    static let maximumBlocks: Int64 = 64

    public let lease: TradeID
    /// Its GPUs at each time.
    public let timetable: Timetable
    /// The price at which they go on sale.
    public let ask: Price
    /// The class of the lease's GPUs.
    public let gpuClass: String

    package init(lease: TradeID, timetable: Timetable, ask: Price, gpuClass: String) {
      self.lease = lease
      self.timetable = timetable
      self.ask = ask
      self.gpuClass = gpuClass
    }
  }

  /// What a provider earns in a period.
  public struct Earnings: Hashable, Sendable {
    /// The longest period in milliseconds: ten years.
    public static let longestMilliseconds: TimeSpan = 3653 * 86_400_000

    public let period: Period
    /// The class of GPUs; nil for all.
    public let gpuClass: String?
    /// The machine of the provider's cluster; nil for all. Only the provider knows on which machine a sale has run.
    public let machine: MachineName?

    public init(period: Period, gpuClass: String?, machine: MachineName? = nil) {
      self.period = period
      self.gpuClass = gpuClass
      self.machine = machine
    }

    /// Whether a provider's sale counts, at least in part.
    package func includes(_ charge: Charge) -> Bool {
      let isOnMachine = machine == nil || machine == charge.gpu.map(MachineName.init(ofGPU:))
      return isOnMachine && overlap(with: charge.sale.terms) > 0
    }

    /// How many milliseconds of a trade's window count.
    public func overlap(with terms: Terms) -> TimeSpan {
      guard gpuClass == nil || gpuClass == terms.gpuClass else { return 0 }
      return max(0, min(terms.end, period.until) - max(terms.start, period.since))
    }
  }

  /// When a pledge's debt is due.
  public struct Loan: Hashable, Sendable {
    /// The allowed ratios for a warning, in hundredths of a percent.
    public static let warningRatios: ClosedRange<Int64> = 0...100_000

    /// From then on the lender may have the hours sold.
    public let dueTime: Timestamp
    /// Both parties are warned when the hours are worth less than this part of the debt, in hundredths of a percent.
    public let warningBasisPoints: Int64

    public init(dueTime: Timestamp, warningBasisPoints: Int64) {
      self.dueTime = dueTime
      self.warningBasisPoints = warningBasisPoints
    }
  }

  /// The node that delivers the hours.
  public let provider: NodeID
  /// The node that signs it.
  public let grantor: NodeID
  /// The node that first receives the proceeds.
  public let beneficiary: NodeID
  /// When it was signed.
  public let time: Timestamp
  /// The hours.
  public let scope: Scope
  /// The part of the proceeds, in hundredths of a percent. For a lease's hours the rest is the provider's fee.
  public let basisPoints: Int64
  /// The most that the beneficiary receives, in micro-units; nil without a limit. What exceeds it is the grantor's.
  public var capMicros: Int64?
  /// What the beneficiary pays the grantor, in micro-units.
  public var priceMicros: Int64 = 0
  /// Of a pledge: when its debt is due.
  public var loan: Loan?

  package init(
    provider: NodeID, grantor: NodeID, beneficiary: NodeID, time: Timestamp, scope: Scope, basisPoints: Int64,
    capMicros: Int64? = nil, priceMicros: Int64 = 0, loan: Loan? = nil
  ) {
    self.provider = provider
    self.grantor = grantor
    self.beneficiary = beneficiary
    self.time = time
    self.scope = scope
    self.basisPoints = basisPoints
    self.capMicros = capMicros
    self.priceMicros = priceMicros
    self.loan = loan
  }

  /// What people call it.
  public var kind: Kind { hours == nil ? .share : loan == nil ? .resale : .pledge }

  /// The hours of a resale or a pledge.
  public var hours: LeaseHours? {
    if case .hours(let hours) = scope { hours } else { nil }
  }

  /// The earnings of a share.
  public var earnings: Earnings? {
    if case .earnings(let earnings) = scope { earnings } else { nil }
  }

  /// The first moment of its hours.
  public var start: Timestamp {
    switch scope {
    case .hours(let hours): hours.timetable.start
    case .earnings(let earnings): earnings.period.since
    }
  }

  /// The moment after its last hour.
  public var end: Timestamp {
    switch scope {
    case .hours(let hours): hours.timetable.end
    case .earnings(let earnings): earnings.period.until
    }
  }

  /// What the claim is entitled to of a sale, before its cap, in micro-units. Each step rounds down.
  public func proceeds(of sale: ReportedSale) -> Int64 {
    guard let earnings else { return sale.paidMicros.scaled(by: basisPoints, over: Self.whole) }
    let terms = sale.terms
    let earned = sale.paidMicros - sale.paidMicros.scaled(by: sale.passedOnBasisPoints, over: Self.whole)
    let inPeriod = earned.scaled(by: Int64(earnings.overlap(with: terms)), over: Int64(terms.end - terms.start))
    return inPeriod.scaled(by: basisPoints, over: Self.whole)
  }

  /// Checks what no signature can make right.
  public func check() throws(DocumentError) {
    _ = try Field.number(basisPoints, "basis_points", 1...Self.whole)
    _ = try Field.number(priceMicros, "price_micros", 0...Payment.amounts.upperBound)
    if let capMicros { _ = try Field.number(capMicros, "cap_micros", Payment.amounts) }
    if let loan { _ = try Field.number(loan.warningBasisPoints, "warning_basis_points", Loan.warningRatios) }
    switch scope {
    case .hours(let hours):
      _ = try Field.number(hours.timetable.blocks.count, "the number of blocks", 1...LeaseHours.maximumBlocks)
      _ = try Field.number(hours.ask.micros, "ask_micros", Payment.amounts)
      try Field.checkASCII(hours.gpuClass, "gpu_class", 1...64)
    case .earnings(let earnings):
      let length = earnings.period.until - earnings.period.since
      _ = try Field.number(Int64(length), "the period in milliseconds", 1...Int64(Earnings.longestMilliseconds))
      try Field.checkASCII(earnings.gpuClass ?? "", "gpu_class", 0...64)
      if let machine = earnings.machine, !machine.isValid {
        throw .field("machine", value: "a text of \(machine.description.utf8.count) bytes", allowed: "a machine's name")
      }
    }
    guard hasShapeOfItsKind else {
      throw .field("the parties and amounts", value: "not those of a \(kind)", allowed: "those of its kind")
    }
  }

  private var hasShapeOfItsKind: Bool {
    guard beneficiary != provider else { return false }
    switch kind {
    case .resale: return beneficiary == grantor && capMicros == nil && priceMicros == 0
    case .share: return grantor == provider && loan == nil
    case .pledge:
      return grantor != provider && beneficiary != grantor && priceMicros > 0 && capMicros ?? 0 >= priceMicros
    }
  }
}

extension Claim: WireCoded {
  /// The claim as a message.
  public var wire: WireClaim {
    var wire = WireClaim()
    wire.provider = .init(provider.bytes)
    wire.grantor = .init(grantor.bytes)
    wire.beneficiary = .init(beneficiary.bytes)
    wire.timeMs = time.wire
    wire.basisPoints = UInt32(basisPoints)
    wire.capMicros = UInt64(capMicros ?? 0)
    wire.priceMicros = UInt64(priceMicros)
    switch scope {
    case .hours(let hours):
      wire.hours.lease = .init(hours.lease.bytes)
      wire.hours.blocks = hours.timetable.wire
      wire.hours.askMicros = UInt64(hours.ask.micros)
      wire.hours.gpuClass = hours.gpuClass
    case .earnings(let earnings):
      wire.earnings.startMs = earnings.period.since.wire
      wire.earnings.endMs = earnings.period.until.wire
      wire.earnings.gpuClass = earnings.gpuClass ?? ""
      wire.earnings.machine = earnings.machine?.description ?? ""
    }
    if let loan {
      wire.loan.dueMs = loan.dueTime.wire
      wire.loan.warningBasisPoints = UInt32(loan.warningBasisPoints)
    }
    return wire
  }

  /// Reads a claim.
  public init(wire: WireClaim) throws(DocumentError) {
    provider = try Field.identifier(wire.provider, "provider")
    grantor = try Field.identifier(wire.grantor, "grantor")
    beneficiary = try Field.identifier(wire.beneficiary, "beneficiary")
    time = try Field.time(wire.timeMs)
    basisPoints = Int64(wire.basisPoints)
    capMicros = wire.capMicros == 0 ? nil : Int64(clamping: wire.capMicros)
    priceMicros = Int64(clamping: wire.priceMicros)
    switch wire.scope {
    case .hours(let hours)?:
      let timetable = try Timetable(wire: hours.blocks, maximumBlocks: LeaseHours.maximumBlocks)
      let ask = Price(micros: Int64(clamping: hours.askMicros))
      let lease: TradeID = try Field.identifier(hours.lease, "lease")
      scope = .hours(LeaseHours(lease: lease, timetable: timetable, ask: ask, gpuClass: hours.gpuClass))
    case .earnings(let earnings)?:
      let period = Period(
        since: try Field.time(earnings.startMs, "start_ms"), until: try Field.time(earnings.endMs, "end_ms"))
      let gpuClass = earnings.gpuClass.isEmpty ? nil : earnings.gpuClass
      let machine = earnings.machine.isEmpty ? nil : MachineName(earnings.machine)
      scope = .earnings(Earnings(period: period, gpuClass: gpuClass, machine: machine))
    case nil: throw .field("scope", value: "missing", allowed: "hours or earnings")
    }
    if wire.hasLoan {
      let dueTime = try Field.time(wire.loan.dueMs, "due_ms")
      loan = Loan(dueTime: dueTime, warningBasisPoints: Int64(wire.loan.warningBasisPoints))
    }
    try check()
  }
}
