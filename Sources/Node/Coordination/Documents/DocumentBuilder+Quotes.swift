import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook
import Profiles

/// Quotes.
extension DocumentBuilder {
  /// A quote of `bid`.
  ///
  /// - Parameter hasLimit: whether the request stated a price.
  package func quote(_ bid: Bid, _ quote: Quote, hasLimit: Bool) -> QuoteDocument {
    QuoteDocument(
      gpuClasses: bid.gpuClasses.map { genesis.gpuClass(at: $0).id }, gpus: Int64(bid.gpus),
      durationMs: bid.durationSlots * genesis.slotMilliseconds, startMs: milliseconds(bid.window.start),
      endMs: milliseconds(bid.window.end), priceMicros: hasLimit ? bid.price.micros : nil,
      minimumGpus: Int64(bid.minimumGPUs), requirements: requirements(bid.requirements), currency: genesis.currency,
      cheapest: plan(quote.cheapest), soonest: plan(quote.soonest))
  }

  private func plan(_ matches: [Match]) -> QuoteDocument.Plan {
    let pieces = matches.compactMap { match -> QuoteDocument.Piece? in
      guard let provider = core.book.order(match.offer)?.owner,
        let total = genesis.total(match.price, gpus: match.gpus, slots: match.slots.count)
      else { return nil }
      var piece = QuoteDocument.Piece(
        offer: match.offer.hex, provider: provider.hex, providerRecord: record(of: provider),
        gpuClass: genesis.gpuClass(at: match.gpuClass).id, gpus: Int64(match.gpus),
        startMs: milliseconds(match.slots.start), endMs: milliseconds(match.slots.end),
        priceMicros: match.price.micros, totalMicros: total.micros)
      piece.machine = machine(of: provider, gpuClass: match.gpuClass, gpus: match.gpus)
      if piece.machine?.speed != nil { piece.machine?.medianSpeed = medianSpeed(of: match.gpuClass) }
      piece.terms = terms(of: provider)
      piece.providerName = profile(of: provider)?.name
      piece.providerFailure = recentFailure(of: provider)
      piece.interruptible = interruptible(match, of: provider)
      if piece.interruptible == nil {
        let waitSeconds = (core.tiers(of: provider).wait(for: match, now: now) + 999) / 1000
        piece.waitMs = waitSeconds > 0 ? waitSeconds * 1000 : nil
      } else {
        piece.terms?.restrictToInterruptibleHours()
      }
      return piece
    }
    return QuoteDocument.Plan(pieces: pieces)
  }

  private func interruptible(_ match: Match, of provider: NodeID) -> InterruptibleDocument? {
    guard case .offer(let offer)? = core.book.order(match.offer)?.body, let notice = offer.attributes.notice else {
      return nil
    }
    let cheapest = core.book.bestPrice(gpuClass: match.gpuClass, side: .offer, expiringAfter: now) {
      core.staleness(of: $0, now: now) == nil
    }
    let history = profile(of: provider)?.interruptions
    var document = InterruptibleDocument(noticeMs: notice.milliseconds)
    document.firmPriceMicros = (core.tiers(of: provider).firmPrice(besides: match) ?? cheapest)?.micros
    document.interruptions = history?.count
    document.rentedMs = history.map { $0.rentedSeconds * 1000 }
    return document
  }
}
