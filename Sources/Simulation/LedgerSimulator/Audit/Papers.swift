import Accounts
import Channels
import Claims
import Leases
import Market
import NodeCrypto
import Payments
import Records
import Settlement
import Wire

/// The latest version of each signed document on some disks. It shares the documents' parsers with the ledger, and none
/// of its arithmetic.
struct Papers {
  struct RecordedClaim {
    let id: ClaimID
    let claim: Claim
    let status: ClaimStatus

    var isOpen: Bool { status.stage != .closed }
    var hours: Timetable { claim.hours?.timetable ?? Timetable() }
    /// Its hours up to the moment at which it was closed, or from which the provider has taken them back.
    var keptHours: Timetable {
      guard status.outcome != .refused else { return Timetable() }
      let cutoff = claim.hours.flatMap { status.returns[$0.lease] } ?? .maximum
      return hours.part(to: min(cutoff, status.closedAt ?? .maximum))
    }
  }

  /// Receives a line for the trace, which is built only if there is one.
  typealias News = ((World) -> String) -> Void

  private(set) var leases: [TradeID: LeaseRecord] = [:]
  /// The payments and corrections with two signatures.
  private(set) var payments: [Digest: Payment] = [:]
  /// The highest total that has been signed in each channel.
  private(set) var voucherMicros: [ChannelID: Int64] = [:]
  /// The charges that a later version has lowered, the oldest first.
  private(set) var reductions: [(posting: ClaimPosting, micros: Int64, readAt: Timestamp)] = []
  private var sentRefunds: [Digest: Payment] = [:]
  private var grants: [ClaimID: Claim] = [:]
  private var statuses: [ClaimID: ClaimStatus] = [:]
  private var rankedPostings: [Digest: (posting: ClaimPosting, rank: (Int64, UInt64))] = [:]

  // MARK: Reading

  mutating func read(_ row: StoredRow, now: Timestamp, news: News) {
    guard let bytes = row.bytes else { return }
    if row.kind == .lease, let saved = try? SavedLease(decoding: bytes) {
      read(saved.record, of: saved.trade, news: news)
    }
    guard row.kind == .account, let account = try? WireAccount.decode(bytes) else { return }
    for signed in account.payments {
      guard let payment = try? Payment(decoding: signed.statement) else { continue }
      if payment.kind == .refund { sentRefunds[payment.key] = payment }
      guard !signed.firstSignature.isEmpty, !signed.secondSignature.isEmpty else { continue }
      payments[payment.key] = payment
      news { _ in "\(payment.reference) as confirmed" }
    }
    for entry in account.entries {
      switch entry.entry {
      case .charge(let charge)?:
        if let lease = try? LeaseMessage(decoding: charge.lease) { read(lease.record, of: lease.trade, news: news) }
      case .claim(let claim)?: if let document = try? ClaimRecord(wire: claim) { read(document, now: now, news: news) }
      case .voucher(let wire)?:
        guard let voucher = try? Signed<Voucher>(wire: wire).statement else { continue }
        voucherMicros[voucher.channel.id] = max(voucher.totalMicros, voucherMicros[voucher.channel.id] ?? 0)
      default: break
      }
    }
  }

  private mutating func read(_ record: LeaseRecord, of trade: TradeID, news: News) {
    let known = leases[trade] ?? LeaseRecord()
    leases[trade, default: known].merge(record)
    if known.noticePeriod == nil, let notice = record.noticePeriod {
      news { "the notice that lease \(trade.short()) stops at \($0.text(notice.until))" }
    }
    if !known.hasEnd, let end = record.ends.first?.end {
      news {
        "the end of lease \(trade.short()) at \($0.text(end.time)): \(end.reason) by the \(end.fault), \(end.note)"
      }
    }
    if let reading = record.agreedReading?.reading, reading != known.agreedReading?.reading {
      news { _ in "a reading of lease \(trade.short()): \(reading.gpuSeconds) GPU-seconds" }
    }
  }

  private mutating func read(_ document: ClaimRecord, now: Timestamp, news: News) {
    let id = document.claim
    switch document {
    case .claim(let signed): grants[id] = signed.statement
    case .status(let signed):
      let status = signed.statement
      if let known = statuses[id], (known.stage, known.revision) >= (status.stage, status.revision) { return }
      statuses[id] = status
      news {
        "claim \(id.short()) as \(status.stage) \(status.outcome.map { "\($0)" } ?? ""), withholding \($0.text(status.withheld)) \(status.note)"
      }
    case .posting(let signed):
      let posting = signed.statement
      let rank = (posting.kind == .hours ? 0 : posting.micros, posting.wire.revision)
      if let known = rankedPostings[posting.id], known.rank >= rank { return }
      let former = rankedPostings.updateValue((posting, rank), forKey: posting.id)?.posting
      if let former, former.micros > posting.micros {
        reductions.append((posting, former.micros - posting.micros, now))
      }
      news { world in
        let sale = posting.sale.map { ", lease \($0.trade.short()) paid \(money($0.paidMicros))" } ?? ""
        return
          "\(posting.kind) of \(money(posting.micros)) for \(world.owner(of: posting.party)?.description ?? ""), claim \(id.short())\(sale)"
      }
    case .instruction, .statement: break
    }
  }

  // MARK: Claims

  var claims: [RecordedClaim] { claims(among: statuses.keys) }

  private func claims(among ids: some Sequence<ClaimID>) -> [RecordedClaim] {
    ids.sorted().compactMap { id in
      guard let claim = grants[id], let status = statuses[id] else { return nil }
      return RecordedClaim(id: id, claim: claim, status: status)
    }
  }

  /// In any order.
  var postings: [ClaimPosting] { rankedPostings.values.map(\.posting) }

  func claims(on deal: Deal) -> [RecordedClaim] {
    claims(among: grants.filter { $0.value.hours?.lease == deal.trade }.keys)
  }

  /// The claim whose hours a trade has sold.
  func claim(behind deal: Deal) -> RecordedClaim? {
    claims(among: statuses.filter { $0.value.offers.contains(deal.terms.offer) }.keys).first
  }

  /// The trades that have sold hours of a lease again.
  func resales(of deal: Deal) -> [Deal] {
    let offers = claims(on: deal).flatMap(\.status.offers)
    return deal.provider.world.deals.filter { offers.contains($0.terms.offer) }
  }

  func micros(_ kinds: ClaimPosting.Kind..., of claim: ClaimID, to party: NodeID? = nil) -> Int64 {
    postings.filter { $0.claim == claim && kinds.contains($0.kind) && (party == nil || $0.party == party) }.sum(
      \.micros)
  }

  // MARK: Leases

  /// When a lease was ended early. A cheat's word for that does not count.
  func endTime(of deal: Deal) -> Timestamp? {
    let times = (leases[deal.trade]?.ends ?? []).map {
      $0.isSigned(by: .provider) ? $0.end.time : deal.givenBackAt ?? $0.end.time
    }
    return (times + [deal.abandonedAt].compactMap { $0 }).min()
  }

  /// When a provider admitted that it does not deliver the rest of a lease.
  func failureTime(of deal: Deal) -> Timestamp? {
    leases[deal.trade]?.ends.first { $0.end.fault == .provider && $0.isSigned(by: .provider) }?.end.time
      ?? deal.abandonedAt
  }

  /// The hours of a lease that its renter or a claim still has.
  func heldHours(of deal: Deal) -> Timetable {
    guard let end = endTime(of: deal) else { return deal.sale.hours }
    return deal.sale.hours.part(to: end.nextSlot).union(claimedHours(of: deal))
  }

  /// The hours of a lease that its claims hold, for themselves or for their buyers.
  func claimedHours(of deal: Deal) -> Timetable {
    let held = claims(on: deal).map { recorded in
      let resales = deal.provider.world.deals.filter { recorded.status.offers.contains($0.terms.offer) }
      let sold = resales.map {
        $0.sale.hours.part(to: recorded.status.returns[$0.trade] ?? .maximum).union(claimedHours(of: $0))
      }
      return recorded.keptHours.union(sold.total)
    }
    return held.total
  }

  func signedGPUSeconds(of deal: Deal) -> Int64 { leases[deal.trade]?.agreedReading?.reading.gpuSeconds ?? 0 }

  /// What the provider has billed for a lease beyond the reading that both have signed.
  func unsignedMicros(of deal: Deal) -> Int64 {
    let billed = leases[deal.trade]?.reading?.gpuSeconds ?? 0
    return deal.micros(gpuSeconds: billed) - deal.micros(gpuSeconds: signedGPUSeconds(of: deal))
  }

  /// What a lease costs its renter: its reading, and the hours that claims have taken out of it.
  func cost(of deal: Deal) -> Int64 {
    deal.micros(gpuSeconds: signedGPUSeconds(of: deal)) + postings.filter { $0.lease == deal.trade }.sum(\.micros)
  }

  // MARK: Accounts

  /// The payments of some kinds that have lowered what one owner owes another.
  func micros(_ kinds: Payment.Kind..., from payer: Owner, to payee: Owner) -> Int64 {
    payments.values.filter { kinds.contains($0.kind) && payer.has($0.payer) && payee.has($0.payee) }.sum(\.micros)
  }

  /// The refunds that one owner has sent by hand, and the other has yet to confirm.
  func unconfirmedRefundMicros(from payer: Owner, to payee: Owner) -> Int64 {
    sentRefunds.values.filter { payments[$0.key] == nil && payer.has($0.payer) && payee.has($0.payee) }.sum(\.micros)
  }

  /// All that raises what one owner owes another, including the money that it has received from the other.
  func debits(of debtor: Owner, with creditor: Owner) -> Int64 {
    let world = debtor.world
    let readings = world.deals(from: creditor, to: debtor).sum { $0.micros(gpuSeconds: signedGPUSeconds(of: $0)) }
    let posted = postings.filter { posting in
      let (provider, party) = posting.kind.isCharge ? (creditor, debtor) : (debtor, creditor)
      return party.has(posting.party) && grants[posting.claim].map { provider.has($0.provider) } == true
    }
    let byHand = micros(.payment, .refund, .correction, from: creditor, to: debtor)
    return readings + posted.sum(\.micros) + byHand + world.miner.collectedMicros(from: creditor, by: debtor)
  }

  /// What one owner owes another, counting a deposit only as far as it was collected.
  func balance(of debtor: Owner, with creditor: Owner) -> Int64 {
    debits(of: debtor, with: creditor) - debits(of: creditor, with: debtor)
  }
}
