import Market
import NodeCrypto

/// Finding the best counter-order that can trade.
extension BookCore {
  /// The best counter-order of `taker` that can trade with it, by price, then priority; nil when there is none. Among
  /// offers of one price, an earlier start comes before priority.
  ///
  /// - Parameters:
  ///   - planned: offers of which more is to count as taken than is, with their calendars.
  ///   - stale: receives the blocks whose hints were wrong.
  func search(
    _ taker: borrowing Taker, _ context: borrowing MatchContext, planned: borrowing [RecordIndex: CapacityCalendar],
    stale: inout StaleHints
  ) -> Candidate? {
    guard taker.isBid else {
      return searchBids(taker, context, ladder: Self.ladderIndex(of: taker.classes[0], isBid: true))
    }
    var best: Candidate?
    // An offer is in one ladder only: the best of several ladders is the best of each one's best.
    for gpuClass in taker.classes {
      let ladder = Self.ladderIndex(of: gpuClass, isBid: false)
      let limit = best?.rank ?? taker.limit
      guard let found = searchOffers(taker, context, ladder: ladder, limit: limit, planned: planned, stale: &stale)
      else {
        continue
      }
      if let best, isBetter(best, than: found) { continue }
      best = found
    }
    return best
  }

  private func isBetter(_ one: Candidate, than other: Candidate) -> Bool {
    if one.rank != other.rank { return one.rank < other.rank }
    if one.start != other.start { return one.start < other.start }
    return precedes(one.index, other.index)
  }

  /// Brings the hints that promised `taker` too much back to the truth.
  mutating func refresh(_ stale: borrowing StaleHints, after taker: borrowing Taker) {
    let gpuRow = StartSummary.gpuRow(taker.minimumGPUs)
    for index in 0..<stale.count { refreshRow(gpuRow, of: stale[index]) }
  }

  /// The best offer so far on the way through a ladder, and what it takes to beat it.
  private struct LadderSearch {
    var best: Candidate?
    /// The highest rank that is still of use.
    var limit: Int64
    var need: Need
  }

  /// The best offer of a ladder up to a rank. After a find, it continues through that price for an earlier start.
  private func searchOffers(
    _ taker: borrowing Taker, _ context: borrowing MatchContext, ladder: Int, limit: Int64,
    planned: borrowing [RecordIndex: CapacityCalendar], stale: inout StaleHints
  ) -> Candidate? {
    guard ladder < ladders.count, taker.slots >= 1, taker.start <= taker.lastStart else { return nil }
    var search = LadderSearch(limit: limit, need: Need(taker, lastStart: taker.lastStart, scale))
    for index in ladders[ladder].indices {
      let shelf = ladders[ladder][index]
      if blocks.key(shelf, 0).rank > search.limit { break }
      guard mayServe(blocks[shelf].hints, search.need) else { continue }
      prefetchRows(ofLeavesOn: shelf, for: search.need)
      var isShelfStale = true
      for position in 0..<blocks[shelf].count {
        let leaf = blocks.leaf(on: shelf, at: position)
        if blocks.key(shelf, position).rank > search.limit { return search.best }
        guard mayServe(blocks[leaf].hints, search.need) else { continue }
        switch advance(&search, through: leaf, for: taker, context, planned: planned) {
        case .over: return search.best
        case .hadRoom: isShelfStale = false
        case .stale: if isCertainlyStale(blocks[leaf].hints, for: taker, by: search.need.lastStart) { stale.add(leaf) }
        }
      }
      if isShelfStale, search.best == nil { stale.add(shelf) }
    }
    return search.best
  }

  /// Whether hints that led a search to a leaf in vain promise a start within the bid's time. Otherwise they may be right,
  /// and mean a start just outside it in the same bucket.
  @inline(__always)
  private func isCertainlyStale(_ hints: Hints, for bid: borrowing Taker, by lastStart: Int64) -> Bool {
    let bucketSlots: Int64 = 1 &<< scale.bucketShift
    let first = bid.start &+ bucketSlots &- 1
    let last = lastStart &- bucketSlots &+ 1
    return scale.bucket(first) <= scale.bucket(last)
      && mayServe(hints, Need(bid, firstStart: first, lastStart: last, scale))
  }

  /// How a search leaves a leaf.
  private enum LeafResult {
    /// Nothing behind it can be better.
    case over
    case hadRoom
    /// Nothing had room, although its hints said so.
    case stale
  }

  @inline(__always)
  private func advance(
    _ search: inout LadderSearch, through leaf: BlockIndex, for taker: borrowing Taker,
    _ context: borrowing MatchContext,
    planned: borrowing [RecordIndex: CapacityCalendar]
  ) -> LeafResult {
    var result = LeafResult.stale
    for position in offers(in: leaf, fitting: search.need) {
      let rank = blocks.key(leaf, position).rank
      if rank > search.limit { return .over }
      let index = blocks.order(in: leaf, at: position)
      guard let piece = piece(of: index, for: taker, startingBy: search.need.lastStart, planned) else { continue }
      result = .hadRoom
      guard came(index, before: taker), isEligible(index, for: taker, context) else { continue }
      search.best = Candidate(index: index, rank: rank, start: piece.start, gpus: piece.gpus)
      if piece.start == taker.start { return .over }
      search.limit = rank
      search.need = Need(taker, lastStart: piece.start - 1, scale)
    }
    return result
  }

  /// The best bid of a ladder.
  private func searchBids(
    _ taker: borrowing Taker, _ context: borrowing MatchContext, ladder: Int
  ) -> Candidate? {
    guard ladder < ladders.count, taker.start < taker.end else { return nil }
    for shelf in ladders[ladder] where blocks[shelf].hints.mayFit(taker) {
      for position in 0..<blocks[shelf].count {
        let leaf = blocks.leaf(on: shelf, at: position)
        if blocks.key(shelf, position).rank > taker.limit { return nil }
        guard blocks[leaf].hints.mayFit(taker) else { continue }
        for index in 0..<blocks[leaf].count {
          let rank = blocks.key(leaf, index).rank
          if rank > taker.limit { return nil }
          let index = blocks.order(in: leaf, at: index)
          guard came(index, before: taker), let piece = pieceOfTaker(taker, for: index),
            isEligible(index, for: taker, context), isAllowed(bid: index, gpus: piece.gpus, context)
          else { continue }
          return Candidate(index: index, rank: rank, start: piece.start, gpus: piece.gpus)
        }
      }
    }
    return nil
  }

  // MARK: One pair

  /// The earliest start at which the offer at `index` has the smallest piece that both accept, and as many GPUs as are
  /// free there and wanted; nil when there is none.
  @inline(__always)
  func piece(
    of index: RecordIndex, for bid: borrowing Taker, _ planned: borrowing [RecordIndex: CapacityCalendar]
  ) -> (start: Int64, gpus: Int32)? {
    piece(of: index, for: bid, startingBy: bid.lastStart, planned)
  }

  /// The same, if that start is no later than `lastStart`, which is within the bid's window.
  @inline(__always)
  private func piece(
    of index: RecordIndex, for bid: borrowing Taker, startingBy lastStart: Int64,
    _ planned: borrowing [RecordIndex: CapacityCalendar]
  ) -> (start: Int64, gpus: Int32)? {
    let start = max(bid.start, Int64(records[index].start))
    let end = min(lastStart + Int64(bid.slots), Int64(records[index].end))
    let duration = bid.slots
    let least = max(bid.minimumGPUs, records[index].minimumGPUs)
    guard end - start >= Int64(duration), duration >= records[index].slots, least <= bid.gpus,
      least <= records[index].gpus
    else { return nil }
    let extra = records[index].extra
    if !planned.isEmpty, let calendar = planned[index] {
      let range = SlotRange(start: Slot(start), end: Slot(end))
      guard let first = calendar.earliestStart(gpus: least, slots: Int64(duration), within: range) else { return nil }
      let free = calendar.minimumFree(in: SlotRange(start: first, end: first + Int64(duration)))
      return (first.index, min(free, bid.gpus))
    }
    guard extra >= 0, extras[extra].calendar.count > 0 else {
      return (start, min(records[index].gpus, bid.gpus))
    }
    return piece(
      of: extras[extra].calendar, gpus: records[index].gpus, least: least, most: bid.gpus, duration: Int64(duration),
      start: start, end: end)
  }

  /// The same for an offer as the taker and the bid at `index`.
  @inline(__always)
  func pieceOfTaker(_ offer: borrowing Taker, for index: RecordIndex) -> (start: Int64, gpus: Int32)? {
    let start = max(offer.start, Int64(records[index].start))
    let end = min(offer.end, Int64(records[index].end))
    let duration = records[index].slots
    guard duration >= 1, end - start >= Int64(duration), duration >= offer.slots else { return nil }
    let wanted = remaining(records[index])
    let least = max(records[index].smallestPiece(remaining: wanted), offer.minimumGPUs)
    guard least <= wanted, least <= offer.gpus else { return nil }
    guard offer.calendar.count > 0 else { return (start, min(offer.gpus, wanted)) }
    return piece(
      of: offer.calendar, gpus: offer.gpus, least: least, most: wanted, duration: Int64(duration), start: start,
      end: end)
  }

  /// A piece of an offer of which something was taken.
  @inline(__always)
  private func piece(
    of calendar: StepRun, gpus: Int32, least: Int32, most: Int32, duration: Int64, start: Int64, end: Int64
  ) -> (start: Int64, gpus: Int32)? {
    calendars.withSteps(of: calendar) { steps in
      guard
        let first = steps.earliestStart(
          atMostUsed: Int64(gpus - least), length: duration, start: start, end: end)
      else { return nil }
      let used = max(0, steps.mostUsed(start: first, end: first + duration))
      return (first, min(most, gpus - Int32(truncatingIfNeeded: used)))
    }
  }

  /// Whether everything but price, time and capacity lets the order at `index` be the maker.
  @inline(__always)
  func isEligible(
    _ index: RecordIndex, for taker: borrowing Taker, _ context: borrowing MatchContext
  ) -> Bool {
    let owner = owners[records[index].owner]
    if owner == taker.owner { return false }
    if !context.staleOwners.isEmpty, context.staleOwners.contains(owner) { return false }
    if !context.triedOrders.isEmpty, context.triedOrders.contains(orders[index]) { return false }
    if let alone = taker.alone, leaves(index, taker, alone) { return false }
    return unmetDemand(index, taker, context) == nil
  }

  /// Whether the owner of the bid at `index` may buy so many GPUs at the bid's price.
  @inline(__always)
  func isAllowed(bid index: RecordIndex, gpus: Int32, _ context: borrowing MatchContext) -> Bool {
    guard let allowances = context.allowances else { return true }
    let bid = records[index]
    return allowances.allow(owners[bid.owner], gpus: gpus, slots: Int64(bid.slots), at: Price(micros: bid.price))
  }

  /// The first demand of the bid of a pair that its offer does not meet.
  @inline(__always)
  func unmetDemand(
    _ index: RecordIndex, _ taker: borrowing Taker, _ context: borrowing MatchContext
  ) -> Requirements.Demand? {
    if taker.isBid {
      if taker.requirements.isEmpty { return records[index].flags.contains(.interruptible) ? .interruptible : nil }
      let detail = detailsIndex(records[index])
      return unmet(
        taker.requirements, by: detail < 0 ? Attributes() : details[detail].attributes, records[index].gpuClass,
        provider: owners[records[index].owner], context)
    }
    let detail = detailsIndex(records[index])
    if detail < 0 { return taker.attributes.isEmpty || taker.attributes.notice == nil ? nil : .interruptible }
    return unmet(
      details[detail].requirements, by: taker.attributes, taker.classes[0], provider: taker.owner, context)
  }

  private func unmet(
    _ requirements: Requirements, by attributes: Attributes, _ gpuClass: GPUClassIndex, provider: NodeID,
    _ context: borrowing MatchContext
  ) -> Requirements.Demand? {
    let position = Int(gpuClass.position)
    let records = context.records
    return requirements.firstUnmet(
      by: attributes, classVRAMMiB: position < classVRAMMiB.count ? classVRAMMiB[position] : 0, provider: provider,
      predecessors: context.predecessors, record: { records[provider] ?? PublicRecord() })
  }
}

extension Hints {
  /// Whether one of the bids may fit into an offer's window and GPUs.
  @inline(__always)
  func mayFit(_ offer: borrowing Taker) -> Bool {
    leastGPUs <= offer.gpus && Int64(leastSlots) <= offer.end - offer.start
      && Int64(earliestStart) < offer.end && Int64(latestEnd) > offer.start
  }
}
