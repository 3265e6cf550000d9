/// What a search may hope to find: kept no smaller than the truth by every change, and brought back to it where a search
/// went in vain.
extension BookCore {
  /// Adds what the order at `index` offers or needs to the hints of its leaves and their shelves.
  mutating func widenHints(_ index: RecordIndex) {
    let record = records[index]
    widenHints(of: record.leaf, by: record)
    guard record.flags.contains(.severalClasses) else { return }
    for leaf in details[detailsIndex(record)].leaves where leaf.isPresent { widenHints(of: leaf, by: record) }
  }

  /// Adds what an order offers or needs to the hints of a leaf and of its shelf, which are never less than its leaves'.
  mutating func widenHints(of leaf: BlockIndex, by record: OrderRecord) {
    let shelf = blocks[leaf].shelf
    if record.isBid {
      let least = max(1, min(record.minimumGPUs, remaining(record)))
      blocks[leaf].hints.widen(byBid: record, leastGPUs: least)
      blocks[shelf].hints.widen(byBid: record, leastGPUs: least)
      return
    }
    blocks[leaf].hints.widen(byOffer: record)
    blocks[shelf].hints.widen(byOffer: record)
    newRow.clear()
    newRow.add(start: Int64(record.start), end: Int64(record.end), scale)
    blocks[shelf].hints.rows = widened(blocks[shelf].hints.rows, by: record)
    // A leaf of short offers does without rows: they would take twice as much memory as its orders, and its shelf has some.
    if blocks[leaf].hints.rows.first >= 0 {
      blocks[leaf].hints.rows = widened(blocks[leaf].hints.rows, by: record)
    } else if Int64(record.length) > 1 &<< scale.bucketShift {
      makeRows(of: leaf)
    }
  }

  /// Gives a leaf rows.
  private mutating func makeRows(of leaf: BlockIndex) {
    for position in 0..<blocks[leaf].count {
      let offer = records[blocks.order(in: leaf, at: position)]
      newRow.clear()
      newRow.add(start: Int64(offer.start), end: Int64(offer.end), scale)
      blocks[leaf].hints.rows = widened(blocks[leaf].hints.rows, by: offer)
    }
  }

  /// Adds to rows what an offer had when it was whole, which the new row has. It may have less now: rows are upper bounds.
  ///
  /// A row is nowhere below one of more GPUs: what raises that raises this, and what lowers this lowers that. So the rows
  /// are raised from the one of the most GPUs down, and where one has nothing to raise the rest has not either.
  private mutating func widened(_ old: StartSummary, by offer: OrderRecord) -> StartSummary {
    let gpuRows = StartSummary.gpuRow(offer.gpus) + 1
    let summary = gpuRows > old.gpuRows || old.first < 0 ? enlarge(old, gpuRows: gpuRows) : old
    let low = scale.bucket(Int64(offer.start)) &>> 3
    let high = min(scale.bucket(Int64(offer.end) - 1) &>> 3, low + 31)
    var gpuRow = gpuRows - 1
    while gpuRow >= 0 {
      let first = summary.row(gpuRow)
      var changed: UInt64 = 0
      for word in low...high {
        let index = Int32(truncatingIfNeeded: word & 31)
        let old = rows[first &+ index]
        let raised = Bytes.greater(old, newRow.words[index])
        changed |= old ^ raised
        rows[first &+ index] = raised
      }
      if changed == 0 { break }
      gpuRow -= 1
    }
    return summary
  }

  private mutating func enlarge(_ old: StartSummary, gpuRows: Int32) -> StartSummary {
    var new = StartSummary()
    new.gpuRows = max(old.gpuRows, gpuRows)
    new.first = rows.allocate(exponent: new.exponent)
    copyRows(of: old, to: new)
    release(old)
    return new
  }

  /// Adds the rows of `old` to those of `new`, which has as many.
  private mutating func copyRows(of old: StartSummary, to new: StartSummary) {
    guard old.first >= 0 else { return }
    for gpuRow in 0..<old.gpuRows { rows.raise(new.row(gpuRow), to: old.row(gpuRow)) }
  }

  /// Gives back the rows of a block.
  mutating func release(_ summary: StartSummary) {
    if summary.first >= 0 { rows.release(summary.first, exponent: summary.exponent) }
  }

  /// The same hints with rows of their own.
  mutating func copy(of hints: Hints) -> Hints {
    var copy = hints
    if hints.rows.first >= 0 {
      copy.rows.first = rows.allocate(exponent: hints.rows.exponent)
      copyRows(of: hints.rows, to: copy.rows)
    }
    return copy
  }

  /// Adds the hints of a block to those of `target`, before its members move there.
  mutating func joinHints(of block: BlockIndex, to target: BlockIndex) {
    if blocks[block].hints.rows.first < 0, blocks[target].hints.rows.first >= 0 { makeRows(of: block) }
    if blocks[target].hints.rows.first < 0, blocks[block].hints.rows.first >= 0 { makeRows(of: target) }
    var (joined, added) = (blocks[target].hints, blocks[block].hints)
    joined.widen(by: added)
    if added.rows.first >= 0 {
      if added.rows.gpuRows > joined.rows.gpuRows {
        joined.rows = enlarge(joined.rows, gpuRows: added.rows.gpuRows)
      }
      copyRows(of: added.rows, to: joined.rows)
    }
    blocks[target].hints = joined
  }

  // MARK: Asking

  /// Whether an offer of a block may have what a bid needs.
  @inline(__always)
  func mayServe(_ hints: Hints, _ bid: borrowing Need) -> Bool {
    guard hints.mostGPUs >= bid.gpus, Int64(hints.earliestStart) <= bid.lastStart,
      Int64(hints.latestEnd) >= bid.earliestEnd
    else { return false }
    let row = hints.rows.row(bid.gpuRow)
    if row < 0 { return hints.rows.first < 0 }
    return rows.reach(
      bid.threshold, inRow: row, from: bid.firstBucket &>> 3, to: bid.lastBucket &>> 3,
      firstMask: bid.firstMask, lastMask: bid.lastMask)
  }

  /// Starts loading what ``mayServe(_:_:)`` will read of a shelf's leaves.
  @inline(__always)
  func prefetchRows(ofLeavesOn shelf: BlockIndex, for bid: borrowing Need) {
    let word = bid.gpuRow &* StartSummary.rowWords &+ Int32(truncatingIfNeeded: bid.firstBucket &>> 3 & 31)
    for position in 0..<blocks[shelf].count {
      rows.prefetch(blocks[blocks.leaf(on: shelf, at: position)].hints.rows.first &+ word)
    }
  }

  // MARK: Learning

  /// Brings a row of a block of offers, and with it those of more GPUs, back to what its offers have free: of a leaf
  /// exactly, of a shelf as its leaves' rows say.
  mutating func refreshRow(_ gpuRow: Int32, of block: BlockIndex) {
    guard blocks[block].hints.rows.row(gpuRow) >= 0 else { return }
    newRow.clear()
    if isShelf(block) {
      for position in 0..<blocks[block].count {
        let leaf = blocks.leaf(on: block, at: position)
        let summary = blocks[leaf].hints.rows
        let row = summary.row(gpuRow)
        if row >= 0 { rows.raise(&newRow, to: row) } else if summary.first < 0 { add(gpuRow, ofLeaf: leaf) }
      }
    } else {
      add(gpuRow, ofLeaf: block)
    }
    narrow(blocks[block].hints.rows, from: gpuRow)
  }

  /// Lowers a row, and those of more GPUs, to at most the new row: where fewer GPUs are not free for so long, more are
  /// not.
  private mutating func narrow(_ summary: StartSummary, from gpuRow: Int32) {
    for gpuRow in gpuRow..<summary.gpuRows { rows.lower(summary.row(gpuRow), to: newRow) }
  }
}

/// What a bid asks of hints.
struct Need {
  /// The smallest piece.
  let gpus: Int32
  let gpuRow: Int32
  let slots: Int32
  /// The last slot in which it may start, and the first at which it may end.
  let lastStart: Int64
  let earliestEnd: Int64
  /// The buckets in which it may start, at most 256.
  let firstBucket: Int64
  let lastBucket: Int64
  /// The bytes of the first and the last of their words that count.
  let firstMask: UInt64
  let lastMask: UInt64
  /// What reaches its length.
  let threshold: UInt64

  /// What `bid` needs to start by `lastStart`, which is within its window. It has at least one slot.
  init(_ bid: borrowing Taker, firstStart: Int64? = nil, lastStart: Int64, _ scale: TimeScale) {
    gpus = max(1, bid.minimumGPUs)
    gpuRow = StartSummary.gpuRow(gpus)
    slots = bid.slots
    self.lastStart = lastStart
    earliestEnd = bid.start + Int64(bid.slots)
    firstBucket = scale.bucket(firstStart ?? bid.start)
    lastBucket = min(scale.bucket(lastStart), firstBucket + 255)
    firstMask = UInt64.max &<< UInt64(bitPattern: (firstBucket & 7) &* 8)
    lastMask = UInt64.max &>> UInt64(bitPattern: 56 &- (lastBucket & 7) &* 8)
    threshold = Bytes.threshold(scale.length(Int64(bid.slots)))
  }
}

extension Hints {
  /// Adds what a bid needs.
  mutating func widen(byBid bid: OrderRecord, leastGPUs: Int32) {
    self.leastGPUs = min(self.leastGPUs, leastGPUs)
    leastSlots = min(leastSlots, bid.slots)
    earliestStart = min(earliestStart, bid.start)
    latestEnd = max(latestEnd, bid.end)
  }

  /// Adds what an offer has.
  mutating func widen(byOffer offer: OrderRecord) {
    mostGPUs = max(mostGPUs, offer.gpus)
    earliestStart = min(earliestStart, offer.start)
    latestEnd = max(latestEnd, offer.end)
  }

  /// Adds what the orders of other hints need and have, but for the rows.
  mutating func widen(by other: Hints) {
    mostGPUs = max(mostGPUs, other.mostGPUs)
    leastGPUs = min(leastGPUs, other.leastGPUs)
    leastSlots = min(leastSlots, other.leastSlots)
    earliestStart = min(earliestStart, other.earliestStart)
    latestEnd = max(latestEnd, other.latestEnd)
  }
}
