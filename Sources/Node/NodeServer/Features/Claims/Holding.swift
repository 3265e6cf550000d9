import Accounts
import Claims
import Coordination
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
  let held: Timetable
  private let offers: [OrderID]
  private var document: HoldingDocument
  private var subletting: Subletting?

  var gpuClass: String { sale.terms.gpuClass }
  var bid: OrderID { sale.terms.bid }

  /// Nil if none of its hours are ahead, and none were sold.
  init?(_ subletting: Subletting, now: Timestamp) {
    self.subletting = subletting
    sale = subletting.sale
    held = subletting.heldHours(now: now)
    offers = subletting.offers.sorted()
    guard !held.isEmpty || !subletting.resales.isEmpty else { return nil }
    document = HoldingDocument(
      sale, held: held, soldGPUSeconds: subletting.soldHours.gpuSeconds,
      proceedsMicros: subletting.resales.sum(\.terms.total.micros))
  }

  /// Nil for a lease that this node provides, or of which it neither holds nor has sold anything.
  init?(_ lease: LeaseView, in ledger: LedgerCore, now: Timestamp) {
    guard lease.own == .renter else { return nil }
    sale = lease.sale
    let files = ledger.accounts.claims(on: sale)
    func unsold(_ isIncluded: (ClaimFile) -> Bool) -> Timetable {
      files.filter { $0.isOpen && isIncluded($0) }.reduce(Timetable()) { $0.adding($1.unsoldHours) }.part(from: now)
    }
    let uncommitted = sale.hours.subtracting(ledger.accounts.committedHours(of: sale))
    held = (lease.record.hasEnd ? Timetable() : uncommitted.part(from: now)).adding(unsold { _ in true })
    offers = files.flatMap { $0.status?.offers ?? [] }
    document = HoldingDocument(
      sale, held: held, soldGPUSeconds: files.sum(\.reportedHours.gpuSeconds),
      proceedsMicros: files.sum { $0.earnedMicros + $0.expectedMicros })
    document.onSaleGpuSeconds = unsold { $0.ask(now: now) != nil }.gpuSeconds
    document.pledgedGpuSeconds = unsold { $0.claim.kind == .pledge }.gpuSeconds
    guard !held.isEmpty || document.soldGpuSeconds > 0 else { return nil }
  }

  /// The holding with its value by the book.
  func document(_ core: NodeCore, now: Timestamp) -> HoldingDocument {
    let terms = sale.terms
    var valued = document
    if let subletting {
      let free = subletting.freeHours(in: core, now: now)
      valued.onSaleGpuSeconds = held.gpuSeconds - free.gpuSeconds
      valued.subletting = SublettingDocument(
        offers: subletting.openOffers(in: core, now: now).map(\.hex), free: free.blocks.map(GPUBlockDocument.init))
    } else {
      valued.feeBasisPoints = core.profile(of: terms.provider)?.profile.terms?.resale?.feeBasisPoints
    }
    let kept = Claim.whole - (valued.feeBasisPoints ?? 0)
    let valuation = core.valuation(
      of: held, gpuClass: terms.gpuClass, provider: terms.provider, offers: offers, parties: [terms.buyer], now: now)
    valued.bidMicros = valuation?.bidMicros.scaled(by: kept, over: Claim.whole) ?? 0
    let unpricedMicros = terms.price.cost(gpuSeconds: max(0, held.gpuSeconds - (valuation?.pricedGPUSeconds ?? 0)))
    let pricedMicros = valuation?.micros?.scaled(by: kept, over: Claim.whole)
    valued.valueMicros = held.isEmpty ? 0 : pricedMicros.map { $0 + unpricedMicros }
    valued.gainMicros = valued.valueMicros.map { $0 - valued.costMicros }
    return valued
  }
}

extension HoldingDocument {
  fileprivate init(_ sale: Sale, held: Timetable, soldGPUSeconds: Int64, proceedsMicros: Int64) {
    let terms = sale.terms
    self.init(
      lease: sale.trade.hex, provider: terms.provider.hex, gpuClass: terms.gpuClass, block: GPUBlockDocument(terms))
    priceMicros = terms.price.micros
    heldGpuSeconds = held.gpuSeconds
    costMicros = terms.price.cost(gpuSeconds: held.gpuSeconds)
    soldGpuSeconds = soldGPUSeconds
    soldGainMicros = proceedsMicros - terms.price.cost(gpuSeconds: soldGPUSeconds)
  }
}
