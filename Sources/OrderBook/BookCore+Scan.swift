import Market

/// Positions in a leaf, ascending.
struct LeafPositions: Sequence, IteratorProtocol {
  private var bits: UInt32 = 0

  /// Has no branch, since the processor could not predict one.
  @inline(__always)
  mutating func insert(_ position: Int32, if isIncluded: Bool) { bits |= (isIncluded ? 1 : 0) &<< UInt32(position) }

  @inline(__always)
  mutating func next() -> Int32? {
    guard bits != 0 else { return nil }
    defer { bits &= bits &- 1 }
    return Int32(truncatingIfNeeded: bits.trailingZeroBitCount)
  }
}

/// The offers of a leaf lie anywhere in memory. A first pass reads only their records, and does not branch on them, so
/// the processor waits for many at once. Most offers fail there, and their calendars are never read.
extension BookCore {
  /// The offers whose window and size could serve a bid.
  @inline(__always)
  func offers(in leaf: BlockIndex, fitting need: borrowing Need) -> LeafPositions {
    var positions = LeafPositions()
    for position in 0..<blocks[leaf].count {
      let index = blocks.order(in: leaf, at: position)
      let start = Int64(records[index].start)
      let end = start &+ Int64(records[index].length)
      // Each of these is negative if the offer fails it.
      let startsInTime = need.lastStart &- start
      let endsLateEnough = end &- need.earliestEnd
      let isLongEnough = Int64(records[index].length &- need.slots)
      let isLargeEnough = Int64(records[index].gpus &- need.gpus)
      positions.insert(position, if: startsInTime | endsLateEnough | isLongEnough | isLargeEnough >= 0)
    }
    prefetchCalendars(at: positions, in: leaf)
    return positions
  }

  /// The orders that are firm, expire after a time, and have an owner that is not left out.
  @inline(__always)
  func firmOrders(in leaf: BlockIndex, expiringAfter time: Timestamp, isLeftOut: borrowing Slab<Bool>) -> LeafPositions
  {
    var positions = LeafPositions()
    for position in 0..<blocks[leaf].count {
      let index = blocks.order(in: leaf, at: position)
      let isSkipped = isLeftOut[min(records[index].owner.rawValue, isLeftOut.count &- 1)]
      let isFirm = !records[index].flags.contains(.interruptible)
      positions.insert(position, if: !isSkipped && isFirm && expires(index, after: time))
    }
    prefetchCalendars(at: positions, in: leaf)
    return positions
  }

  @inline(__always)
  private func prefetchCalendars(at positions: LeafPositions, in leaf: BlockIndex) {
    guard extras.count > 0 else { return }
    for position in positions {
      // Any extra will do for an offer without one, and saves a branch.
      let extra = max(0, records[blocks.order(in: leaf, at: position)].extra)
      calendars.prefetch(extras[extra].calendar)
    }
  }

  /// Adds what the offers of a leaf have free to the new row.
  mutating func add(_ gpuRow: Int32, ofLeaf leaf: BlockIndex) {
    let gpus = StartSummary.gpuStep(gpuRow)
    var positions = LeafPositions()
    for position in 0..<blocks[leaf].count {
      positions.insert(position, if: records[blocks.order(in: leaf, at: position)].gpus >= gpus)
    }
    prefetchCalendars(at: positions, in: leaf)
    for position in positions {
      let offer = records[blocks.order(in: leaf, at: position)]
      guard offer.extra >= 0, extras[offer.extra].calendar.count > 0 else {
        newRow.add(start: Int64(offer.start), end: Int64(offer.end), scale)
        continue
      }
      calendars.withSteps(of: extras[offer.extra].calendar) { steps in
        steps.forEachRun(
          atMostUsed: Int64(offer.gpus - gpus), start: Int64(offer.start), end: Int64(offer.end)
        ) { start, end in newRow.add(start: start, end: end, scale) }
      }
    }
  }
}
