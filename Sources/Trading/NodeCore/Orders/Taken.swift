import Market
import OrderBook

/// What is taken of one order, exactly: of an offer a calendar, of a bid a number.
struct Taken: Equatable, Sendable {
  private var gpus: Int64 = 0
  private var calendar = StepCalendar()

  var isNothing: Bool { gpus == 0 && calendar.isEmpty }

  /// Takes GPUs of a bid, or puts them back if `gpus` is negative.
  mutating func add(_ gpus: Int64) { self.gpus &+= gpus }

  /// Takes GPUs of an offer in some slots, or puts them back where negative.
  mutating func add(_ gpus: Int64, _ slots: SlotRange) { calendar.add(gpus, slots) }

  /// The same for an offer in these slots, or with nil for a bid.
  mutating func add(_ gpus: Int64, in slots: SlotRange?) {
    if let slots { add(gpus, slots) } else { add(gpus) }
  }

  /// Calls `body` with each run of slots and the GPUs that are taken in it, ascending; of a bid once, without slots.
  func forEachRun(isBid: Bool, _ body: (_ gpus: Int64, _ slots: SlotRange?) -> Void) {
    if !isBid {
      calendar.forEachRun { gpus, slots in body(gpus, slots) }
    } else if gpus != 0 {
      body(gpus, nil)
    }
  }

  /// The most that is taken of an offer in any of these slots, at least 0; with nil what is taken of a bid.
  func maximum(in slots: SlotRange?) -> Int64 {
    guard let slots else { return gpus }
    return max(0, calendar.mostUsed(in: slots))
  }

  /// The items that restate this for the order that was placed at `position`. Negative amounts are left out; only a
  /// false checkpoint leads to them.
  func takings(of position: FeedPosition, isBid: Bool) -> [CheckpointItems.Taking] {
    var out: [CheckpointItems.Taking] = []
    forEachRun(isBid: isBid) { gpus, slots in
      guard gpus > 0 else { return }
      Self.forEachPiece(of: gpus) { out.append(CheckpointItems.Taking(position: position, gpus: $0, slots: slots)) }
    }
    return out
  }

  /// Splits a number into pieces that fit into 32 bits.
  static func forEachPiece(of gpus: Int64, _ body: (Int32) -> Void) {
    var rest = gpus
    while rest != 0 {
      let piece = Int32(clamping: max(rest, -Int64(Int32.max)))
      body(piece)
      rest -= Int64(piece)
    }
  }
}
