import Market
import NodeCrypto

/// The order that looks for a counter-order, in the book or only thought of, as a search needs it.
struct Taker {
  /// When a bid came, all that it wants, and its window.
  struct Alone: BitwiseCopyable {
    var time: UInt64
    var gpus: Int32
    var start: Int64
    var end: Int64
  }

  /// Its index; absent when it is not in the book.
  var index: RecordIndex = .absent
  var isBid: Bool
  var owner: NodeID
  /// When it came, and its position in its owner's feed: counter-orders must come before it.
  var time: UInt64
  var position: UInt64
  /// The highest rank at which a counter-order's price still crosses.
  var limit: Int64
  /// The window from the earliest start on, in slots.
  var start: Int64
  var end: Int64
  /// A bid's GPUs not yet taken; an offer's GPUs.
  var gpus: Int32
  /// Of a bid: the smallest piece, no greater than what is left; all that is left if the bid is all-or-none. Of an offer:
  /// the fewest GPUs in one trade.
  var minimumGPUs: Int32
  /// Whether it is a bid that is all-or-none over several offers.
  var isWhole = false
  /// Of an all-or-none bid that takes pieces of earlier and later offers: itself as it came. Later offers that can fill
  /// it alone are left to their owners.
  var alone: Alone?
  /// The slots that a bid wants, or the fewest that an offer sells.
  var slots: Int32
  /// An offer's calendar.
  var calendar = StepRun()
  var classes: GPUClassList
  var attributes = Attributes()
  var requirements = Requirements()
}

extension Taker {
  /// The latest slot in which a bid's lease can start.
  var lastStart: Int64 { end - Int64(slots) }

  /// Keeps a bid to the hours in which it has bought pieces before, if there are any.
  @inline(__always)
  mutating func keep(to hours: PieceHours) {
    guard isBid, case .only(let bought) = hours else { return }
    start = max(start, bought.start.index)
    // A bid that wants another length has no lease in those hours.
    end = Int64(slots) == bought.count ? min(end, bought.end.index) : start
  }

  /// Keeps a bid to one start.
  mutating func keep(toStart start: Int64) {
    self.start = start
    end = start + Int64(slots)
  }
}

/// A counter-order with which a trade is possible, and the earliest piece of it.
struct Candidate: BitwiseCopyable {
  var index: RecordIndex
  var rank: Int64
  var start: Int64
  var gpus: Int32
}

/// Blocks whose hints promised what they did not have. So many are remembered in one search, the rest in the next ones.
struct StaleHints: ~Copyable {
  private var blocks = InlineArray<48, BlockIndex>(repeating: .absent)
  private(set) var count = 0

  subscript(index: Int) -> BlockIndex { blocks[index] }

  mutating func add(_ block: BlockIndex) {
    guard count < blocks.count else { return }
    blocks[count] = block
    count += 1
  }
}

extension BookCore {
  /// The order at `index` as a taker; nil when it is not open.
  func taker(_ index: RecordIndex, earliestStart: Slot) -> Taker? {
    let record = records[index]
    guard record.flags.contains(.open) else { return nil }
    let detail = detailsIndex(record)
    let gpus = record.isBid ? remaining(record) : record.gpus
    return Taker(
      index: index, isBid: record.isBid, owner: owners[record.owner], time: record.time, position: record.position,
      limit: Self.limit(record.price, isBid: record.isBid),
      start: max(Int64(record.start), earliestStart.index), end: Int64(record.end), gpus: gpus,
      minimumGPUs: record.smallestPiece(remaining: gpus), isWhole: record.flags.contains(.whole), slots: record.slots,
      calendar: record.extra < 0 || record.isBid ? StepRun() : extras[record.extra].calendar,
      classes: classes(record), attributes: detail < 0 ? Attributes() : details[detail].attributes,
      requirements: detail < 0 ? Requirements() : details[detail].requirements)
  }

  /// An order that is not in the book as a taker of which nothing is taken; nil when it could never be open.
  func taker(_ order: Order, earliestStart: Slot) -> Taker? {
    let record = OrderRecord.of(order, owner: .absent)
    guard !record.flags.contains(.outOfRange), record.gpus >= 1, record.isBid || record.gpus >= record.minimumGPUs,
      record.isBid || (record.minimumGPUs >= 1 && record.slots >= 1 && record.length >= record.slots)
    else { return nil }
    var taker = Taker(
      isBid: record.isBid, owner: order.owner, time: record.time, position: record.position,
      limit: Self.limit(record.price, isBid: record.isBid), start: max(Int64(record.start), earliestStart.index),
      end: Int64(record.end), gpus: record.gpus,
      minimumGPUs: record.smallestPiece(remaining: record.gpus), isWhole: record.flags.contains(.whole),
      slots: record.slots, classes: order.body.gpuClasses)
    switch order.body {
    case .offer(let offer): taker.attributes = offer.attributes
    case .bid(let bid): taker.requirements = bid.requirements
    }
    return taker
  }

  /// The rank, among counter-orders, of an order's own price.
  private static func limit(_ price: Int64, isBid: Bool) -> Int64 { OrderRecord.rank(of: price, isBid: !isBid) }

  /// Whether the order at `index` came before `taker`.
  @inline(__always)
  func came(_ index: RecordIndex, before taker: borrowing Taker) -> Bool {
    let time = records[index].time
    if time != taker.time { return time < taker.time }
    let owner = owners[records[index].owner]
    if owner != taker.owner { return owner < taker.owner }
    return records[index].position < taker.position
  }
}
