import Accounts
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Profiles
import Settlement

/// What the ledger knows of a rented lease as an asset.
struct Holding: Sendable {
  private let sale: Sale
  /// The hours that are ahead and not sold.
  private let held: Timetable
  private let offers: [OrderID]
  private var document: HoldingDocument

  /// Nil for a lease that this node provides, or of which it neither holds nor has sold anything.
  init?(_ lease: LeaseView, in ledger: LedgerCore, now: Timestamp) {
    guard lease.own == .renter else { return nil }
    sale = lease.sale
    let terms = sale.terms
    let files = ledger.accounts.claims(on: sale)
    func unsold(_ isIncluded: (ClaimFile) -> Bool) -> Timetable {
      files.filter { $0.isOpen && isIncluded($0) }.reduce(Timetable()) { $0.adding($1.unsoldHours) }.part(from: now)
    }
    let uncommitted = sale.hours.subtracting(ledger.accounts.committedHours(of: sale))
    held = (lease.record.hasEnd ? Timetable() : uncommitted.part(from: now)).adding(unsold { _ in true })
    offers = files.flatMap { $0.status?.offers ?? [] }
    document = HoldingDocument(
      lease: sale.trade.hex, provider: terms.provider.hex, gpuClass: terms.gpuClass, block: GPUBlockDocument(terms))
    document.priceMicros = terms.price.micros
    document.heldGpuSeconds = held.gpuSeconds
    document.onSaleGpuSeconds = unsold { $0.ask(now: now) != nil }.gpuSeconds
    document.pledgedGpuSeconds = unsold { $0.claim.kind == .pledge }.gpuSeconds
    document.costMicros = terms.price.cost(gpuSeconds: held.gpuSeconds)
    document.soldGpuSeconds = files.sum(\.reportedHours.gpuSeconds)
    let proceeds = files.sum { $0.earnedMicros + $0.expectedMicros }
    document.soldGainMicros = proceeds - terms.price.cost(gpuSeconds: document.soldGpuSeconds)
    guard !held.isEmpty || document.soldGpuSeconds > 0 else { return nil }
  }

  /// The holding with its value by the book.
  func document(_ core: NodeCore, now: Timestamp) -> HoldingDocument {
    let terms = sale.terms
    var valued = document
    valued.feeBasisPoints = core.profile(of: terms.provider)?.profile.terms?.resale?.feeBasisPoints
    let kept = Claim.whole - (valued.feeBasisPoints ?? 0)
    let valuation = core.valuation(
      of: held, gpuClass: terms.gpuClass, provider: terms.provider, offers: offers, parties: [terms.buyer], now: now)
    valued.bidMicros = valuation?.bidMicros.scaled(by: kept, over: Claim.whole) ?? 0
    valued.valueMicros = held.isEmpty ? 0 : valuation?.micros?.scaled(by: kept, over: Claim.whole)
    valued.gainMicros = valued.valueMicros.map { $0 - valued.costMicros }
    return valued
  }
}
