import Market

/// A cache of values of the index.
public struct SpotIndexCache: Sendable {
  private struct Key: Hashable {
    let gpuClass: String
    let time: Timestamp
  }

  private var points: [Key: (point: SpotIndex.Point, revision: UInt64)] = [:]
  private let capacity: Int

  /// An empty cache for at most `capacity` values.
  public init(capacity: Int = 16_384) { self.capacity = capacity }

  /// The value of a class at `time`, unless the trades of its window have changed since. O(log minutes + minutes of the
  /// window that have trades).
  public func point(of gpuClass: String, at time: Timestamp, tape: TradeTape) -> SpotIndex.Point? {
    guard let known = points[Key(gpuClass: gpuClass, time: time)] else { return nil }
    return known.revision == Self.revision(of: gpuClass, at: time, tape) ? known.point : nil
  }

  /// Keeps a value that was computed of the whole tape, with nothing withheld.
  public mutating func keep(_ point: SpotIndex.Point, of gpuClass: String, tape: TradeTape) {
    // Old moments are rarely asked for again, so it does no harm to forget all.
    if points.count >= capacity { points = [:] }
    points[Key(gpuClass: gpuClass, time: point.time)] = (point, Self.revision(of: gpuClass, at: point.time, tape))
  }

  private static func revision(of gpuClass: String, at time: Timestamp, _ tape: TradeTape) -> UInt64 {
    tape.revision(of: gpuClass, from: time - SpotIndex.windowMilliseconds, until: time)
  }
}
