/// An order's neighbours in a bucket of the wheel.
struct ExpiryLink: BitwiseCopyable, Sendable {
  /// The order before this one, or `~bucket` for the first.
  var previous: Int32
  /// The order behind this one, or -1.
  var next: Int32
}

/// Which orders expire when: a hierarchical timing wheel (Varghese and Lauck: "Hashed and Hierarchical Timing Wheels",
/// 1987, scheme 7), with eight wheels of 64 buckets for times of 48 bits in milliseconds.
///
/// An order stands in the wheel of the highest six-bit group in which its expiry differs from the wheel's time, and moves
/// down as time comes near. Insertion and removal are O(1); moving the time forward costs O(1) for each order that
/// expires, and at most eight moves for each order in its life.
struct ExpiryWheel: ~Copyable, Sendable {
  private static var wheelCount: Int { 8 }

  /// By the order's index.
  private var links = Slab<ExpiryLink>()
  /// By wheel and bucket: the first order, or -1.
  private var heads = Slab<Int32>()
  /// By wheel: a bit for each bucket that is not empty.
  private var occupied = InlineArray<8, UInt64>(repeating: 0)
  /// Everything up to here has expired.
  private var time: UInt64 = 0

  /// An empty wheel at the time 0.
  init() { _ = heads.appendRun(64 * Int32(Self.wheelCount), repeating: -1) }

  /// A wheel with the same content in memory of its own.
  init(copying other: borrowing ExpiryWheel) {
    links = Slab(copying: other.links)
    heads = Slab(copying: other.heads)
    occupied = other.occupied
    time = other.time
  }

  /// Makes room for one more order.
  @inline(__always)
  mutating func addRecord() { _ = links.append(ExpiryLink(previous: -1, next: -1)) }

  /// Puts in the order at `index`, for which there is room and which expires at `expiry`, after the wheel's time.
  @inline(__always)
  mutating func insert(_ index: RecordIndex, expiry: UInt64) {
    let difference = (expiry ^ time) | 63
    let wheel = (63 - difference.leadingZeroBitCount) / 6
    let position = Int(truncatingIfNeeded: expiry >> UInt64(6 * wheel)) & 63
    let bucket = Int32(truncatingIfNeeded: wheel << 6 | position)
    let head = heads[bucket]
    links[index.rawValue] = ExpiryLink(previous: ~bucket, next: head)
    if head >= 0 { links[head].previous = index.rawValue }
    heads[bucket] = index.rawValue
    occupied[wheel] |= 1 << UInt64(position)
  }

  /// Takes out the order at `index`, which is in.
  @inline(__always)
  mutating func remove(_ index: RecordIndex) {
    let link = links[index.rawValue]
    if link.next >= 0 { links[link.next].previous = link.previous }
    if link.previous >= 0 {
      links[link.previous].next = link.next
    } else {
      let bucket = ~link.previous
      heads[bucket] = link.next
      if link.next < 0 { occupied[Int(bucket >> 6)] &= ~(1 << UInt64(bucket & 63)) }
    }
  }

  /// Moves the time forward to `time` and takes out the orders that have expired by then, in no particular order.
  ///
  /// - Parameter records: by index, the orders, whose expiries are read.
  mutating func advance(to time: UInt64, records: borrowing Slab<OrderRecord>, expired: inout [RecordIndex]) {
    while let bucket = firstBucket(upTo: time) {
      var index = RecordIndex(heads[bucket])
      heads[bucket] = -1
      occupied[Int(bucket >> 6)] &= ~(1 << UInt64(bucket & 63))
      self.time = max(self.time, start(of: bucket))
      while index.isPresent {
        let next = RecordIndex(links[index.rawValue].next)
        let due = records[index].expiry
        if due <= time { expired.append(index) } else { insert(index, expiry: due) }
        index = next
      }
    }
    self.time = max(self.time, time)
  }

  /// The first bucket that is not empty, if it starts at or before `time`. What stands in a lower wheel expires before
  /// what stands in a higher one.
  private func firstBucket(upTo time: UInt64) -> Int32? {
    for wheel in 0..<Self.wheelCount where occupied[wheel] != 0 {
      // Buckets before the present one are empty: what stood in them has expired or moved down.
      let bucket = Int32(wheel << 6 | occupied[wheel].trailingZeroBitCount)
      return start(of: bucket) <= time ? bucket : nil
    }
    return nil
  }

  private func start(of bucket: Int32) -> UInt64 {
    let shift = UInt64(6 * (bucket >> 6))
    return (self.time >> (shift + 6)) << (shift + 6) | UInt64(bucket & 63) << shift
  }
}
