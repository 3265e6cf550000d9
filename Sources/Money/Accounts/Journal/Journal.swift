import Claims
import Deposits
import Invoicing
import Leases
import LightningPayments
import Market
import NodeCrypto
import Payments
import Records
import Settlement

/// The entries of one account that are on disk, with running balances.
///
/// Each entry yields postings. When a later version replaces an entry, the old postings are reversed and the new ones
/// made, so that no event has to add up the account's history.
public struct Journal: Sendable {
  /// How the other node has behaved in leases with this one.
  public struct Conduct: Hashable, Sendable {
    /// Leases that are over and signed, and for which it is not blamed.
    public fileprivate(set) var kept = 0
    /// Leases that failed by its fault, as both have signed.
    public fileprivate(set) var broken = 0
    /// Leases that failed by its fault, as only one has signed.
    public fileprivate(set) var accused = 0
  }

  /// The open leases that are paused because their renter's credit is used up.
  struct CreditPauses: Sendable {
    fileprivate(set) var sold = 0
    fileprivate(set) var bought = 0
  }

  /// This node's key and those before it.
  var ownKeys: Set<NodeID>
  /// The keys with which the two owners sign now.
  private let presentKeys: Set<NodeID>
  /// Every trade with the other node. For look-up, or to be sorted.
  public private(set) var charges: [TradeID: Charge] = [:]
  /// Every payment and correction, by ``Payment/key``. For look-up, or to be sorted.
  public private(set) var payments: [Digest: SignedPayment] = [:]
  /// The invoices and credit notes of both owners, by their entries' keys. They change no balance.
  public private(set) var invoices: [Digest: Invoice] = [:]
  /// The postings of claims. For look-up, or to be sorted.
  private(set) var claimPostings: [ClaimPosting.Key: Signed<ClaimPosting>] = [:]
  /// What claims charge for the hours that they have taken out of each lease.
  public private(set) var withheldMicros: [TradeID: Int64] = [:]
  /// What this node, as the provider of claims, has credited to the other: proceeds, loans and repayments.
  private(set) var creditedMicros: Int64 = 0
  /// What both have signed for the leases of each of this node's offers.
  private(set) var soldMicrosByOffer: [OrderID: Int64] = [:]
  /// Counts the entries that were posted.
  private(set) var version = 0
  /// The payment channels in both directions.
  public internal(set) var channels = ChannelBook()
  /// The payments by Lightning invoice.
  public private(set) var lightning = LightningBook()
  /// This node's leases with the other node that are not over.
  private(set) var openPurchases: Set<TradeID> = []
  /// When the window of the last lease ends that this node has rented from the other.
  private(set) var latestRentalEnd: Timestamp = .zero
  /// How the other node has behaved.
  public private(set) var conduct = Conduct()

  /// What the provider has waived of each lease.
  private(set) var waived: [TradeID: Int64] = [:]
  /// What corrections have settled of each lease's claim.
  var settled: [TradeID: Int64] = [:]
  /// The leases with a reading that the renter has not signed.
  private(set) var unsigned: Set<TradeID> = []
  /// The agreed corrections.
  private(set) var corrections: [Digest: Payment] = [:]
  private(set) var latestCorrection: Timestamp?
  /// A pause begins just short of the limit, so the balance alone does not show that the credit is used up.
  private(set) var creditPauses = CreditPauses()

  private var agreedTotals = RunningTotals()
  private var refundTotals = RunningTotals()
  private var unconfirmedTotals = RunningTotals()
  private var bookedTotal: Int128 = 0
  private var soldAheadTotal: Int128 = 0
  /// The trades without a lease that are not over. They stay out of the sums above, for which wallets pay ahead.
  private var bookedByHand = RunningTotals()
  private var unconfirmedByHand = RunningTotals()
  /// The ends of the windows that are not over. Conduct and bookings change when they pass.
  private var windows = Schedule<TradeID>()
  private var clock = Timestamp.zero

  /// - Parameter ownKeys: this node's key, followed by those before it.
  init(ownKeys: [NodeID], other: NodeID) {
    self.ownKeys = Set(ownKeys)
    presentKeys = Set(ownKeys.prefix(1) + [other])
  }

  // MARK: Balances

  /// What both have signed.
  public var agreed: Balance { agreedTotals.balance(addingReceived: channels.received, paid: channels.paid) }
  /// The payments by hand that this node has confirmed, in micro-units.
  var receivedByHand: Int64 { agreedTotals.balance().received - lightning.receivedMicros }
  /// The same for those that the other node has confirmed.
  var paidByHand: Int64 { agreedTotals.balance().paid - lightning.paidMicros }
  /// This node's agreed balances by purpose.
  var ours: Position { Position(agreed, refunds: refundTotals.balance(), lightningMicros: lightning.paidMicros) }

  /// The other node's.
  var theirs: Position {
    Position(agreed.mirrored, refunds: refundTotals.balance().mirrored, lightningMicros: lightning.receivedMicros)
  }
  /// What only one has signed, without the claims that are settled or waived.
  public var unconfirmed: Balance { unconfirmedTotals.balance() }
  /// What this node's open leases with the other node will still cost it.
  public var bookedMicros: Int64 { Int64(jsonClamping: bookedTotal) }

  /// What the other node's open leases with this one will still cost it.
  var soldAheadMicros: Int64 { Int64(jsonClamping: soldAheadTotal) }

  /// What the open trades will still come to, with or without a lease.
  public var booked: (sold: Int64, bought: Int64) {
    let byHand = bookedByHand.balance()
    return (soldAheadMicros + byHand.sold, bookedMicros + byHand.bought)
  }
  /// What the other node has billed for hours that it delivered by hand, and this node's owner has not confirmed.
  public var unconfirmedByHandMicros: Int64 { unconfirmedByHand.balance().bought }
  /// What each of the two has paid beyond its rent.
  public var paidAhead: (ours: Int64, theirs: Int64) {
    (max(0, min(agreed.net, -ours.rent.due)), max(0, min(-agreed.net, -theirs.rent.due)))
  }
  /// What counts against the other node's limit. Claims do, or a renter that signs nothing would never reach it.
  public var creditGiven: Int64 { agreed.net + unconfirmed.sold }
  /// What counts against this node's limit with the other.
  public var creditTaken: Int64 { unconfirmed.bought - agreed.net }

  /// Whether this node is the provider of a trade.
  public func isSold(_ charge: Charge) -> Bool { ownKeys.contains(charge.sale.terms.provider) }
  /// Whether this node is the payee of a payment.
  public func isIncoming(_ payment: Payment) -> Bool { ownKeys.contains(payment.payee) }

  /// Whether the other node owes this one the amount of a claim's posting.
  public func isIncoming(_ posting: ClaimPosting) -> Bool { posting.kind.isCharge != ownKeys.contains(posting.party) }

  /// The postings of claims, in any order.
  public var postingsOfClaims: [Signed<ClaimPosting>] { Array(claimPostings.values) }

  /// What a lease costs by its agreed reading and its withheld hours, in micro-units. It is never more than the lease's
  /// total, since a provider could charge the same hours under several claims.
  public func cost(of charge: Charge) -> Int64 {
    charge.agreedMicros + min(charge.maximumWithheldMicros, withheldMicros[charge.sale.trade, default: 0])
  }

  /// What the provider still claims for a lease beyond the agreed reading, in micro-units.
  public func unconfirmedMicros(of charge: Charge) -> Int64 {
    max(0, unwaivedUnconfirmedMicros(for: charge) - settled[charge.sale.trade, default: 0])
  }

  /// All that a lease has been billed, whether or not its renter has signed for it. Every figure for a lease is this one.
  public func bill(for charge: Charge) -> Int64 { cost(of: charge) + unconfirmedMicros(of: charge) }

  /// What is claimed for the leases that are not over.
  var runningUnconfirmed: (sold: Int64, bought: Int64) {
    let running = unsigned.compactMap { charges[$0] }.filter { !isOver($0) }
    return (
      running.filter(isSold).sum(unconfirmedMicros(of:)), running.filter { !isSold($0) }.sum(unconfirmedMicros(of:))
    )
  }

  /// What a trade will still come to.
  public func remainingMicros(of charge: Charge) -> Int64 {
    let withheld = withheldMicros[charge.sale.trade] ?? 0
    return isOver(charge) ? 0 : max(0, charge.sale.terms.total.micros - charge.billedMicros - withheld)
  }

  private func isOver(_ charge: Charge) -> Bool {
    charge.record.hasEnd || charge.isByHand || charge.sale.terms.end <= clock
  }

  func unwaivedUnconfirmedMicros(for charge: Charge) -> Int64 {
    max(0, charge.billedMicros - charge.agreedMicros - waived[charge.sale.trade, default: 0])
  }

  // MARK: Posting

  /// Posts an entry in the place of its earlier version.
  ///
  /// - Complexity: O(log entries); O(claims + corrections) when a claim can be settled by a correction.
  mutating func post(_ entry: AccountEntry) {
    version += 1
    switch entry {
    case .charge(let charge):
      let trade = charge.sale.trade
      let merged = charges[trade].map { $0.merged(with: charge) ?? $0 } ?? charge
      let tookCorrections = mayTakeCorrections(trade)
      repost(trade) { $0.charges[trade] = merged }
      if merged.billedMicros > merged.agreedMicros { unsigned.insert(trade) } else { unsigned.remove(trade) }
      if merged.isLease, !isSold(merged) { latestRentalEnd = max(latestRentalEnd, merged.sale.terms.end) }
      if merged.sale.terms.end > clock { windows.set(trade, to: merged.sale.terms.end) }
      if tookCorrections || mayTakeCorrections(trade) { settleUnconfirmedCharges() }
    case .payment(let signed):
      post(signed)
    case .waiver(let signed):
      let trade = signed.statement.trade
      repost(trade) { $0.waived[trade] = max($0.waived[trade, default: 0], signed.statement.micros) }
      if latestCorrection != nil { settleUnconfirmedCharges() }
    case .invoice(let signed):
      invoices[entry.key] = signed.statement
    case .voucher(let signed):
      channels.post(signed, isIncoming: !ownKeys.contains(signed.signer))
    case .deposit(let signed):
      channels.post(signed.statement)
    case .claim(let entry):
      if case .posting(let signed) = entry.document { post(signed) }
    }
  }

  private mutating func post(_ signed: Signed<ClaimPosting>) {
    let posting = signed.statement
    let earlier = claimPostings[posting.key]
    guard earlier.map({ ClaimRecord.posting(signed).supersedes(.posting($0)) }) ?? true else { return }
    claimPostings[posting.key] = signed
    let change = posting.micros - (earlier?.statement.micros ?? 0)
    guard let lease = posting.lease else {
      if !posting.kind.isCharge, !isIncoming(posting) {
        creditedMicros = Int64(jsonClamping: Int128(creditedMicros) + Int128(change))
      }
      return agreedTotals.add(change, to: isIncoming(posting) ? .receivable : .payable)
    }
    repost(lease) { $0.withheldMicros[lease, default: 0] += change }
  }

  private mutating func post(_ signed: SignedPayment) {
    let payment = signed.payment
    let key = payment.key
    // A node must not escape a refund that it has received by replacing its key.
    lightning.post(signed, isIncoming: isIncoming(payment))
    // A replaced key will never answer. The author's node notes the payment again for the new key.
    guard signed.state != .claimed || presentKeys.contains(payment.answerer) else { return }
    if let earlier = payments[key] {
      guard earlier < signed else { return }
      apply(earlier, sign: -1)
    }
    payments[key] = signed
    apply(signed, sign: 1)
    let isCorrection = payment.kind == .correction && signed.state == .agreed
    guard isCorrection || corrections[key] != nil else { return }
    corrections[key] = isCorrection ? payment : nil
    latestCorrection = max(latestCorrection ?? .zero, payment.time)
    settleUnconfirmedCharges()
  }

  /// Lets the windows pass that have ended by `now`.
  mutating func advance(to now: Timestamp) {
    guard now > clock else { return }
    let passed = windows.takeDue(now: now).compactMap { charges[$0] }
    for charge in passed { apply(charge, sign: -1) }
    clock = now
    for charge in passed { apply(charge, sign: 1) }
  }

  /// Reverses a lease's postings, changes what they follow from, and makes them again.
  mutating func repost(_ trade: TradeID, _ change: (inout Journal) -> Void) {
    if let charge = charges[trade] { apply(charge, sign: -1) }
    change(&self)
    if let charge = charges[trade] { apply(charge, sign: 1) }
  }

  private mutating func apply(_ signed: SignedPayment, sign: Int64) {
    guard signed.state != .declined else { return }
    let payment = signed.payment
    let isCorrection = payment.kind == .correction
    let column: RunningTotals.Column = isCorrection ? .corrected : isIncoming(payment) ? .received : .paid
    let micros = isCorrection && isIncoming(payment) ? -payment.micros : payment.micros
    guard signed.state == .agreed else { return unconfirmedTotals.add(sign * micros, to: column) }
    agreedTotals.add(sign * micros, to: column)
    if payment.kind == .refund { refundTotals.add(sign * micros, to: column) }
  }

  private mutating func apply(_ charge: Charge, sign: Int64) {
    let isSold = isSold(charge)
    let column: RunningTotals.Column = isSold ? .sold : .bought
    agreedTotals.add(sign * cost(of: charge), to: column)
    guard charge.isBilled else { return bookedByHand.add(sign * remainingMicros(of: charge), to: column) }
    let unconfirmed = unconfirmedMicros(of: charge)
    unconfirmedTotals.add(sign * unconfirmed, to: column)
    if charge.isByHand { unconfirmedByHand.add(sign * unconfirmed, to: column) }
    if isSold { soldMicrosByOffer[charge.sale.terms.offer, default: 0] += sign * charge.agreedMicros }

    let withheld = withheldMicros[charge.sale.trade]
    guard isOver(charge) else {
      let remaining = Int128(sign * remainingMicros(of: charge))
      if isSold { soldAheadTotal += remaining } else { bookedTotal += remaining }
      if !isSold, sign > 0 { openPurchases.insert(charge.sale.trade) } else { openPurchases.remove(charge.sale.trade) }
      if charge.record.isPaused, charge.record.reading?.pause?.reason == .credit {
        if isSold { creditPauses.sold += Int(sign) } else { creditPauses.bought += Int(sign) }
      }
      return
    }
    if let blame = charge.blame(of: isSold ? .renter : .provider) {
      if blame.isAgreed { conduct.broken += Int(sign) } else { conduct.accused += Int(sign) }
    } else if charge.agreedMicros > 0, unconfirmed == 0 {
      conduct.kept += Int(sign)
    } else if !isSold, charge.record == LeaseRecord(), withheld ?? 0 == 0 {
      // A provider that never shows up leaves no end, only a receipt without a reading.
      conduct.accused += Int(sign)
    }
  }
}
