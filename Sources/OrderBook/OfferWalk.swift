/// The offers that may serve a bid, of all its classes: the best price first, then the earliest. A search that stops at the
/// first one need not merge the ladders; this is for one that needs them all in order.
struct OfferWalk {
  /// A ladder, and where the walk is on it.
  private struct Place {
    let ladder: Int
    var shelf = 0
    var leaf: Int32 = 0
    /// The position in the leaf behind the present offer.
    var next: Int32 = 0
    /// The present offer; absent behind the last one.
    var offer: RecordIndex = .absent
  }

  private var places: [Place]
  private let need: Need
  private let limit: Int64

  /// The offers for any part of `bid`, whose window has room for it.
  init(for bid: borrowing Taker, in core: borrowing BookCore) {
    var part = copy bid
    part.minimumGPUs = 1
    need = Need(part, lastStart: part.lastStart, core.scale)
    limit = bid.limit
    places = []
    for (position, gpuClass) in bid.classes.enumerated() where bid.classes.firstIndex(of: gpuClass) == position {
      let ladder = BookCore.ladderIndex(of: gpuClass, isBid: false)
      if ladder < core.ladders.count { places.append(Place(ladder: ladder)) }
    }
    for index in places.indices { advance(index, in: core) }
  }

  /// The next offer's index; nil when there is none at a price that crosses.
  mutating func next(in core: borrowing BookCore) -> RecordIndex? {
    var best: Int?
    for index in places.indices where places[index].offer.isPresent {
      if let best, !isBefore(places[index].offer, places[best].offer, in: core) { continue }
      best = index
    }
    guard let best else { return nil }
    let offer = places[best].offer
    advance(best, in: core)
    return offer
  }

  private func isBefore(_ one: RecordIndex, _ other: RecordIndex, in core: borrowing BookCore) -> Bool {
    let (rank, otherRank) = (core.records[one].rank, core.records[other].rank)
    return rank != otherRank ? rank < otherRank : core.precedes(one, other)
  }

  /// Goes on to the next offer of a ladder, past the blocks whose hints say that nothing there serves the bid.
  private mutating func advance(_ index: Int, in core: borrowing BookCore) {
    var place = places[index]
    defer { places[index] = place }
    place.offer = .absent
    while place.shelf < core.ladders[place.ladder].count {
      let shelf = core.ladders[place.ladder][place.shelf]
      let isPassed = place.leaf == 0 && place.next == 0 && !core.mayServe(core.blocks[shelf].hints, need)
      while !isPassed, place.leaf < core.blocks[shelf].count {
        let leaf = core.blocks.leaf(on: shelf, at: place.leaf)
        let isIdle = place.next == 0 && !core.mayServe(core.blocks[leaf].hints, need)
        if !isIdle, place.next < core.blocks[leaf].count {
          if core.blocks.key(leaf, place.next).rank > limit {
            place.shelf = .max
            return
          }
          place.offer = core.blocks.order(in: leaf, at: place.next)
          place.next += 1
          return
        }
        (place.leaf, place.next) = (place.leaf + 1, 0)
      }
      (place.shelf, place.leaf, place.next) = (place.shelf + 1, 0, 0)
    }
  }
}
