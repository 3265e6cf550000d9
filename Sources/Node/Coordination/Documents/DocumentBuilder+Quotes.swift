import Market
import NodeAPI
import NodeCore
import OrderBook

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
      piece.terms = terms(of: provider)
      return piece
    }
    return QuoteDocument.Plan(pieces: pieces)
  }
}
