import Market
import Records
import Wire

/// So many GPUs between two moments.
public struct GPUBlock: Hashable, Sendable {
  /// The number of GPUs.
  public var gpus: Int64
  /// Its first moment.
  public var start: Timestamp
  /// The moment after it.
  public var end: Timestamp

  public init(gpus: Int64, start: Timestamp, end: Timestamp) {
    self.gpus = gpus
    self.start = start
    self.end = end
  }
}

/// A number of GPUs for each moment, such as the part of a lease that has been resold.
///
/// Each operation takes O(blocks).
public struct Timetable: Hashable, Sendable {
  /// The times with GPUs, ascending. Neighbours have different numbers, so equal timetables have equal blocks.
  public private(set) var blocks: [GPUBlock] = []

  /// No GPUs at any time.
  public init() {}

  /// One block; nothing if it has no GPUs or no time.
  public init(_ block: GPUBlock) { append(block) }

  /// Whether there are no GPUs at any time.
  public var isEmpty: Bool { blocks.isEmpty }

  /// The first moment with GPUs; zero if there is none.
  public var start: Timestamp { blocks.first?.start ?? .zero }

  /// The moment after the last one with GPUs; zero if there is none.
  public var end: Timestamp { blocks.last?.end ?? .zero }

  /// GPUs times the seconds that begin on the clock. Pieces add up to the whole, wherever they are cut.
  public var gpuSeconds: Int64 {
    let total = blocks.reduce(Int128(0)) { total, block in
      total + Int128(block.gpus) * Int128(block.end.seconds - block.start.seconds)
    }
    return Int64(clamping: total)
  }

  /// The GPUs at a moment.
  public func gpus(at time: Timestamp) -> Int64 { blocks.first { $0.start <= time && time < $0.end }?.gpus ?? 0 }

  /// The part between two moments.
  public func part(from start: Timestamp = .zero, to end: Timestamp = .maximum) -> Timetable {
    intersection(Timetable(GPUBlock(gpus: .max, start: start, end: end)))
  }

  /// The sum at each moment.
  public func adding(_ other: Timetable) -> Timetable { combined(with: other, by: +) }

  /// The difference at each moment, or 0 where the other has more.
  public func subtracting(_ other: Timetable) -> Timetable { combined(with: other, by: -) }

  /// The greater number at each moment.
  public func union(_ other: Timetable) -> Timetable { combined(with: other, by: max) }

  /// The smaller number at each moment.
  public func intersection(_ other: Timetable) -> Timetable { combined(with: other, by: min) }

  /// Whether it has at least the other's GPUs at every moment.
  public func contains(_ other: Timetable) -> Bool { other.subtracting(self).isEmpty }

  private func combined(with other: Timetable, by combine: (Int64, Int64) -> Int64) -> Timetable {
    var left = blocks[...]
    var right = other.blocks[...]
    var result = Timetable()
    var time = Timestamp.zero
    while !left.isEmpty || !right.isEmpty {
      let one = Self.step(of: left, at: time)
      let another = Self.step(of: right, at: time)
      let end = min(one.end, another.end)
      result.append(GPUBlock(gpus: combine(one.gpus, another.gpus), start: time, end: end))
      time = end
      left = left.drop { $0.end <= time }
      right = right.drop { $0.end <= time }
    }
    return result
  }

  /// The GPUs at a moment that is before the end of the first block, and until when that number holds.
  private static func step(of blocks: ArraySlice<GPUBlock>, at time: Timestamp) -> (gpus: Int64, end: Timestamp) {
    guard let next = blocks.first else { return (0, .never) }
    return time < next.start ? (0, next.start) : (next.gpus, next.end)
  }

  /// Adds a block that begins no earlier than the last one ends.
  public mutating func append(_ block: GPUBlock) {
    guard block.gpus > 0, block.start < block.end else { return }
    precondition(isEmpty || end <= block.start, "the blocks of a timetable overlap")
    if let last = blocks.last, last.end == block.start, last.gpus == block.gpus {
      blocks[blocks.count - 1].end = block.end
    } else {
      blocks.append(block)
    }
  }
}

extension Timetable {
  /// The blocks as messages.
  public var wire: [WireGPUBlock] {
    blocks.map { block in
      var wire = WireGPUBlock()
      wire.gpus = UInt32(clamping: block.gpus)
      wire.startMs = block.start.wire
      wire.endMs = block.end.wire
      return wire
    }
  }

  /// Reads at most `maximumBlocks` blocks.
  public init(wire: [WireGPUBlock], maximumBlocks: Int64) throws(DocumentError) {
    _ = try Field.number(wire.count, "the number of blocks", 0...maximumBlocks)
    for part in wire {
      let block = GPUBlock(
        gpus: try Field.number(part.gpus, "gpus", 1...Int64(Int32.max)),
        start: try Field.time(part.startMs, "start_ms"), end: try Field.time(part.endMs, "end_ms"))
      if block.start >= end { append(block) }
    }
    guard self.wire == wire else {
      throw .field("blocks", value: "out of order or empty", allowed: "ascending, with equal neighbours joined")
    }
  }
}
