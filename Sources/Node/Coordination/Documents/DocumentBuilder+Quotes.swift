import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook
import Profiles

/// What a quote depends on besides its bid.
package struct QuoteOptions: Sendable {
  let isApart: Bool
  /// Whether the request stated a price.
  let hasLimit: Bool
  let takesChains: Bool

  package init(_ request: QuoteRequest) {
    isApart = request.apart == true
    hasLimit = request.priceMicros != nil
    takesChains = request.chains
  }

  /// Those of a bid that is about to be placed.
  package init(isApart: Bool) {
    self.isApart = isApart
    hasLimit = true
    takesChains = false
  }
}

/// Quotes.
extension DocumentBuilder {
  /// What a bid would buy now, and the providers that its node would call first.
  package func quote(_ bid: Bid, _ options: QuoteOptions) -> (document: QuoteDocument, unheard: [NodeID]) {
    let quote =
      options.takesChains && !options.isApart
      ? core.chainedQuote(bid, now: now) : ChainedQuote(core.quote(bid, isApart: options.isApart, now: now))
    let unheard = core.nodesToCall(before: quote.matches, of: .bid(bid), now: now)
    let document = QuoteDocument(
      gpuClasses: bid.gpuClasses.map { genesis.gpuClass(at: $0).id }, gpus: Int64(bid.gpus),
      durationMs: bid.durationSlots * genesis.slotMilliseconds, startMs: start(of: bid.window.start),
      endMs: start(of: bid.window.end), priceMicros: options.hasLimit ? bid.price.micros : nil,
      minimumGpus: Int64(bid.minimumGPUs), requirements: requirements(bid.requirements), currency: genesis.currency,
      cheapest: QuoteDocument.Plan(pieces: quote.cheapest.compactMap(piece)),
      soonest: QuoteDocument.Plan(pieces: quote.soonest.compactMap(piece)))
    return (document, unheard)
  }

  /// Each provider's soonest chain for a new machine, as if it were one offer at its highest price.
  package func chainOffers(for request: PurchaseRequest) -> [OrderDocument] {
    let bids = request.chainQuestions.compactMap { try? OrderResolver(genesis: genesis, now: now).resolve($0) }
    return bids.flatMap { core.chains(for: $0, by: .soonest, now: now) }.compactMap { chain in
      guard var offer = openOrder(chain.parts[0].offer), let piece = piece(chain) else { return nil }
      offer.startMs = piece.startMs
      offer.endMs = piece.endMs
      offer.priceMicros = piece.priceMicros
      offer.calendar = nil
      offer.minimumMs = nil
      return offer
    }
  }

  package func piece(_ chain: Chain) -> QuoteDocument.Piece? {
    let pieces = chain.parts.compactMap(piece)
    return pieces.count == chain.parts.count ? QuoteDocument.Piece(joining: pieces) : nil
  }

  private func piece(_ match: Match) -> QuoteDocument.Piece? {
    guard let provider = core.book.order(match.offer)?.owner,
      let total = genesis.total(match.price, gpus: match.gpus, slots: match.slots.count)
    else { return nil }
    var piece = QuoteDocument.Piece(
      offer: match.offer, provider: provider, providerRecord: record(of: provider),
      gpuClass: genesis.gpuClass(at: match.gpuClass).id, gpus: Int64(match.gpus),
      startMs: start(of: match.slots.start), endMs: start(of: match.slots.end),
      priceMicros: match.price.micros, totalMicros: total.micros)
    piece.machine = machine(of: provider, gpuClass: match.gpuClass, gpus: match.gpus)?.worded
    if piece.machine?.speed != nil { piece.machine?.medianSpeed = medianSpeed(of: match.gpuClass) }
    piece.terms = terms(of: provider)?.worded(currency: genesis.currency)
    piece.providerName = name(of: provider)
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

  private func interruptible(_ match: Match, of provider: NodeID) -> InterruptibleDocument? {
    guard case .offer(let offer)? = core.book.order(match.offer)?.body, let notice = offer.attributes.notice else {
      return nil
    }
    let cheapest = core.book.bestPrice(gpuClass: match.gpuClass, side: .offer, expiringAfter: now) {
      core.staleness(of: $0, now: now) == nil
    }
    let history = profile(of: provider)?.interruptions
    var document = InterruptibleDocument(noticeMs: notice.duration)
    document.firmPriceMicros = (core.tiers(of: provider).firmPrice(besides: match) ?? cheapest)?.micros
    document.interruptions = history?.count
    document.rentedMs = history.map { $0.rentedSeconds * 1000 }
    return document
  }
}
