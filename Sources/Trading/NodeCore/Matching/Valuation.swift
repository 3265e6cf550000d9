import Gossip
import Market
import NodeCrypto
import OrderBook

/// What the book says that some hours are worth.
public struct Valuation: Equatable, Sendable {
  /// GPU time that one order puts a price on.
  public struct Part: Equatable, Sendable {
    /// The order's price.
    public let price: Price
    /// As much of the hours as the order is for.
    public let gpuSeconds: Int64
  }

  /// The hours that bids would take, and then those that offers cover with their free GPUs. No hour counts twice.
  public fileprivate(set) var parts: [Part] = []
  /// What the bids in the book would pay, in micro-units.
  public private(set) var bidMicros: Int64 = 0
  /// That, and each other hour at the lowest price at which it is offered; nil without any bid or offer for them.
  public private(set) var micros: Int64?
  /// The GPU time that ``micros`` is for.
  public fileprivate(set) var pricedGPUSeconds: Int64 = 0

  fileprivate mutating func add(_ amount: Amount?, isBid: Bool) {
    let added = Int128(amount?.micros ?? 0)
    micros = Int64(clamping: Int128(micros ?? 0) + added)
    if isBid { bidMicros = Int64(clamping: Int128(bidMicros) + added) }
  }
}

/// Works out what a provider's hours would fetch if it offered them now.
struct Appraiser {
  /// How many bids are matched, and how many offers and runs of each are looked at, for one valuation.
  private static let valuationOrders: Int = 64

  let exchange: Exchange
  let feeds: Feeds
  let search: OrderSearch

  private var genesis: Genesis { exchange.genesis }
  private var book: OrderBook { exchange.book }

  func valuation(
    of hours: [OfferBlock], gpuClass: GPUClassIndex, provider: NodeID, ownOffers: [OrderID], parties: Set<NodeID>,
    now: Timestamp
  ) -> Valuation {
    let first = genesis.slot(startingFrom: now)
    var left = StepCalendar(hours)
    var valuation = Valuation()
    guard let end = hours.map(\.slots.end).max(), first < end else { return valuation }
    let slots = SlotRange(start: first, end: end)
    func take(_ gpus: Int64, _ range: SlotRange, at price: Price) {
      left.add(-gpus, range)
      let seconds = range.count * genesis.slotMilliseconds / .second
      valuation.parts.append(Valuation.Part(price: price, gpuSeconds: gpus * seconds))
    }
    func value(_ gpus: Int64, _ range: SlotRange, at price: Price, isBid: Bool) {
      valuation.add(genesis.total(price, gpus: Int32(clamping: gpus), slots: range.count), isBid: isBid)
      valuation.pricedGPUSeconds += gpus * range.count * genesis.slotMilliseconds.seconds
    }

    let ignored = search.roster.staleOwners(in: feeds, now: now).union(parties.flatMap(exchange.succession))
    let anyPrice = Offer(
      gpuClass: gpuClass, gpus: 1, window: slots, price: Price(micros: genesis.limits.priceTickMicros),
      attributes: attributes(ofOffersBy: provider, gpuClass: gpuClass), expiry: genesis.start(of: slots.end))
    for match in bids(taking: left, of: anyPrice, by: provider, ignoring: ignored, now: now) {
      take(Int64(match.gpus), match.slots, at: match.price)
      value(Int64(match.gpus), match.slots, at: match.price, isBid: true)
    }
    let resting = book.restingOrders(
      gpuClass: gpuClass, side: .offer, expiringAfter: now, limit: Self.valuationOrders, without: ignored)
    let offers = resting.filter { !ownOffers.contains($0) }.compactMap { book.state(of: $0) }
    var unpriced = left
    for offer in offers {
      for run in offer.calendar?.runs.prefix(Self.valuationOrders) ?? [] where run.free > 0 {
        guard let range = run.slots.common(with: slots) else { continue }
        for block in OfferBlock.covering([unpriced], in: range, minimumGPUs: 1, minimumSlots: 1, lotGPUs: 1) {
          unpriced.add(-block.gpus, block.slots)
          value(block.gpus, block.slots, at: offer.price, isBid: false)
        }
        let free = StepCalendar([OfferBlock(gpus: Int64(run.free), slots: range)])
        for block in OfferBlock.covering([left, free], in: range, minimumGPUs: 1, minimumSlots: 1, lotGPUs: 1) {
          take(block.gpus, block.slots, at: offer.price)
        }
      }
    }
    return valuation
  }

  /// The bids that would take some hours if they were offered on the terms of `offer`, the best first.
  func bids(
    taking hours: StepCalendar, of offer: Offer, by provider: NodeID, ignoring owners: Set<NodeID>, now: Timestamp
  )
    -> [Match]
  {
    var left = hours
    var used: Set<OrderID> = []
    var found: [Match] = []
    for _ in 0..<Self.valuationOrders {
      let matching = search.context(at: now, staleOwners: owners, excluding: used, in: exchange)
      let blocks = OfferBlock.covering([left], in: offer.window, minimumGPUs: 1, minimumSlots: 1, lotGPUs: 1)
      let matches = blocks.compactMap {
        book.match(trialOffer(of: $0, like: offer, provider, now: now), context: matching)
      }
      guard let best = matches.max(by: { $0.price < $1.price }) else { break }
      used.insert(best.bid)
      guard exchange.isOpen(best.bid, at: now) else { continue }
      left.add(-Int64(best.gpus), best.slots)
      found.append(best)
    }
    return found
  }

  private func attributes(ofOffersBy provider: NodeID, gpuClass: GPUClassIndex) -> Attributes {
    for state in book.orders(ownedBy: provider) {
      if case .offer(let offer) = state.order.body, offer.gpuClass == gpuClass { return offer.attributes }
    }
    return Attributes()
  }

  private func trialOffer(of block: OfferBlock, like terms: Offer, _ provider: NodeID, now: Timestamp) -> Order {
    let head = feeds.head(of: provider)
    let position = OperationPosition(author: provider, time: max(now, book.time), sequence: head.sequence + 1, index: 0)
    var offer = terms
    offer.gpus = Int32(clamping: block.gpus)
    offer.window = block.slots
    offer.expiry = genesis.start(of: block.slots.end)
    return Order(id: position.orderID(network: genesis.networkID), priority: position.priority, body: .offer(offer))
  }
}
