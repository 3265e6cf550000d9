import Market
import NodeCrypto

/// The book's memory: every order's record, the ladders and the rest. ``OrderBook`` makes a value of it.
struct BookCore: ~Copyable {
  let classVRAMMiB: [UInt32]
  let scale: TimeScale
  var time = Timestamp.zero

  /// By index.
  var records = Slab<OrderRecord>()
  var extras = Slab<OrderExtra>()
  /// The first of the vacant extras, or -1. Each has the index of the next one in `details`.
  var vacantExtra: Int32 = -1
  var details: [OrderDetails] = []
  var vacantDetails: [Int32] = []
  var calendars = StepCalendars()
  /// The orders in the book, by id; their indices are those of `records`.
  var orders: IdentifierTable<OrderTag>
  /// The owners of the orders in `records`.
  var owners: IdentifierTable<NodeTag>
  /// By the owner's index: its orders.
  var ownerCounts = Slab<OwnerCount>()
  /// The owner whose orders are listed, each side in priority order.
  let own: NodeID?
  var ownOffers: [RecordIndex] = []
  var ownBids: [RecordIndex] = []
  /// By class: the GPUs in that owner's firm offers, sold or not. Offers that only take are left out.
  var ownFirmOffers: [GPUClassIndex: StepCalendar] = [:]
  var wheel = ExpiryWheel()
  /// Orders out of range, which are in no wheel and on no ladder.
  var outOfRange: [RecordIndex] = []

  /// By class and side: see ``ladderIndex(of:isBid:)``. The shelves of each, the best first.
  var ladders: [[BlockIndex]] = []
  var blocks = Blocks()
  /// The rows of all hints.
  var rows = RunPool(filler: UInt64(0))
  /// The row that is being worked out.
  var newRow = SummaryRow()
  var restingOffers = 0
  var restingBids = 0

  var digestState = DigestState()

  /// How many orders of an owner there are.
  struct OwnerCount: TableRow, Sendable {
    typealias Table = NodeTag

    /// In `records`, those that left the book included as long as they are in the digest's hash.
    var held: Int32 = 0
    /// In the book.
    var present: Int32 = 0
  }

  /// An empty book at the Unix epoch.
  init(classVRAMMiB: [UInt32], own: NodeID?, slotsPerHour: Int64, seed: UInt64) {
    self.classVRAMMiB = classVRAMMiB
    scale = TimeScale(slotsPerHour: slotsPerHour)
    self.own = own
    var generator = SplitMix64(seed: seed)
    orders = IdentifierTable(key: (generator.next(), generator.next(), generator.next(), generator.next()))
    owners = IdentifierTable(key: (generator.next(), generator.next(), generator.next(), generator.next()))
  }

  /// A book with the same content in memory of its own. O(n).
  init(copying other: borrowing BookCore) {
    classVRAMMiB = other.classVRAMMiB
    scale = other.scale
    time = other.time
    records = Slab(copying: other.records)
    extras = Slab(copying: other.extras)
    vacantExtra = other.vacantExtra
    details = other.details
    vacantDetails = other.vacantDetails
    calendars = StepCalendars(copying: other.calendars)
    orders = IdentifierTable(copying: other.orders)
    owners = IdentifierTable(copying: other.owners)
    ownerCounts = Slab(copying: other.ownerCounts)
    own = other.own
    ownOffers = other.ownOffers
    ownBids = other.ownBids
    ownFirmOffers = other.ownFirmOffers
    wheel = ExpiryWheel(copying: other.wheel)
    outOfRange = other.outOfRange
    ladders = other.ladders
    blocks = Blocks(copying: other.blocks)
    rows = RunPool(copying: other.rows)
    restingOffers = other.restingOffers
    restingBids = other.restingBids
    digestState = other.digestState
  }

  /// Where a ladder is in `ladders`, which grows to the highest class that had an order.
  static func ladderIndex(of gpuClass: GPUClassIndex, isBid: Bool) -> Int {
    2 * Int(gpuClass.position) + (isBid ? 1 : 0)
  }

  /// Whether the order in `left` comes before the one in `right`. Neither is out of range.
  @inline(__always)
  func precedes(_ left: RecordIndex, _ right: RecordIndex) -> Bool {
    let one = records[left]
    let other = records[right]
    if one.time != other.time { return one.time < other.time }
    if one.owner != other.owner { return owners[one.owner] < owners[other.owner] }
    return one.position < other.position
  }
}
