import Market
import NodeCore
import NodeCrypto

/// What a machine has on sale and has sold.
package struct Supply: Sendable {
  /// The open offers, the oldest first.
  package var offers: [(id: OrderID, offer: Offer)] = []
  /// The hours that leases hold.
  package var sales: [SoldGPUs] = []
  /// The hours of leases that ended early. They are free, but the offers that sold them cannot sell them again.
  package private(set) var released: [SoldGPUs] = []
  /// What is cut out of the offers.
  package var cutouts: [SoldGPUs] = []
  /// See ``OwnSupply/worn``.
  package var worn: Set<OrderID> = []
  /// The slots in which the owner needs the machine, so that nothing is offered.
  package var maintenance: [SlotRange] = []
  /// The offers that standing offers have placed, open or not, each with the number of its share.
  package var shareNumbers: [OrderID: Int] = [:]
  /// Whether the owner's policy allows new offers. If not, none is cancelled just to be replaced.
  package var acceptsOffers = true
  /// The changes of the last hour that have cost priority.
  private var changes: [(time: Timestamp, share: Share.ID, tier: Tier)] = []

  package init() {}

  /// All that the offers cannot sell of their GPUs.
  var taken: [SoldGPUs] { sales + released + cutouts }

  func share(of offer: OrderID, _ gpuClass: GPUClassIndex) -> Share.ID? {
    shareNumbers[offer].map { Share.ID(gpuClass: gpuClass, number: $0) }
  }

  /// What the offers of one tier are planned from. Offers placed by hand keep their hours from both.
  func layer(_ tier: Tier, firmOnlyShares: [Share.ID]) -> Supply {
    var layer = self
    layer.offers = offers.filter { id, offer in offer.tier == tier || (offer.tier == .firm && shareNumbers[id] == nil) }
    layer.sales = sales.filter { $0.limits(tier) }
    layer.changes = changes.filter { $0.tier == tier }
    guard tier == .interruptible else { return layer }
    // These shares have no GPUs in this layer, so their sales must not count against those of the others.
    for sale in sales where share(of: sale.offer, sale.gpuClass).map(firmOnlyShares.contains) == true {
      layer.shareNumbers[sale.offer] = nil
    }
    return layer
  }

  func hasMaintenance(in slots: SlotRange) -> Bool { maintenance.contains { $0.common(with: slots) != nil } }

  func changeCount(of share: Share.ID, at time: Timestamp) -> Int {
    changes.count { $0.share == share && time - $0.time < .hour }
  }

  /// Lets a new policy or a change of the machine take effect at once, however much has changed before.
  package mutating func forgetChanges() { changes = [] }

  /// Replaces the released hours. New ones go on sale at once, however much has changed before.
  package mutating func update(released new: [SoldGPUs]) {
    if !Set(new).isSubset(of: released) { forgetChanges() }
    released = new
  }

  /// Notes that a change was made to the offer `id`.
  package mutating func apply(_ change: OfferChange, to id: OrderID, at time: Timestamp) {
    if case .place(let offer, let number, let blocks) = change {
      cutouts += blocks.map { SoldGPUs($0, of: id, gpuClass: offer.gpuClass) }
      offers.append((id, offer))
      shareNumbers[id] = number
    }
    guard let offer = change.offer else { return offers.removeAll { $0.id == id } }
    if let index = offers.firstIndex(where: { $0.id == id }) { offers[index].offer = offer }
    guard !change.withdraws, let share = share(of: id, offer.gpuClass) else { return }
    changes = changes.filter { time - $0.time < .hour } + [(time, share, offer.tier)]
  }

  /// What takes all hours before `end` off the market, also those that were offered by hand.
  package func withdrawals(before end: Slot) -> [OfferChange] {
    offers.filter { $0.offer.window.start < end }.map { id, offer in
      guard end + offer.minimumSlots <= offer.window.end, !offer.timeInForce.isImmediate else { return .cancel(id) }
      var rest = offer
      rest.window = SlotRange(start: end, end: offer.window.end)
      return .reduce(id, rest)
    }
  }

  /// Whether an offer is interruptible, and its share has the same hours on sale as firm ones.
  package func repeatsFirmOffers(_ id: OrderID) -> Bool {
    guard let offer = offers.first(where: { $0.id == id })?.offer, offer.tier == .interruptible else { return false }
    return offers.contains { $1.tier == .firm && share(of: $0, $1.gpuClass) == share(of: id, offer.gpuClass) }
  }

  /// GPUs times slots that an open offer has not sold in some slots.
  package func unsold(of id: OrderID, in slots: SlotRange) -> Int64 {
    guard let offer = offers.first(where: { $0.id == id })?.offer, let slots = offer.window.common(with: slots) else {
      return 0
    }
    return taken.filter { $0.offer == id }.reduce(Int64(offer.gpus) * slots.count) {
      $0 - $1.gpus * ($1.slots.common(with: slots)?.count ?? 0)
    }
  }
}

/// What is to be done to the node's offers.
package enum OfferChange: Equatable, Sendable {
  case place(Offer, share: Int, cutouts: [OfferBlock])
  /// An amend that costs the offer its priority.
  case amend(OrderID, Offer)
  /// An amend that only takes away.
  case reduce(OrderID, Offer)
  case cancel(OrderID)

  /// Nil of an offer that is still to be placed.
  package var id: OrderID? {
    switch self {
    case .place: nil
    case .amend(let id, _), .reduce(let id, _), .cancel(let id): id
    }
  }

  /// The offer afterwards.
  package var offer: Offer? {
    switch self {
    case .place(let offer, _, _), .amend(_, let offer), .reduce(_, let offer): offer
    case .cancel: nil
    }
  }

  package var withdraws: Bool {
    switch self {
    case .place, .amend: false
    case .reduce, .cancel: true
    }
  }
}
