import Market
import MarketData
import Synchronization

/// The values of the spot index. A value is kept until a trade in its window changes.
final class SpotIndexSource: Sendable {
  private let cache = Mutex(SpotIndexCache())

  /// The values of a class at `times`. This does not use the writer's queue.
  func points(of gpuClass: String, at times: [Timestamp], in history: PriceHistory) -> [SpotIndex.Point] {
    let tape = history.tape
    return times.map { time in
      let start = time - SpotIndex.windowMilliseconds
      guard history.isLive, !history.withheld.values.contains(where: { start < $0 && $0 <= time }) else {
        return SpotIndex.point(of: gpuClass, at: time, tape: tape, withheld: Set(history.withheld.keys))
      }
      if let known = cache.withLock({ $0.point(of: gpuClass, at: time, tape: tape) }) { return known }
      let point = SpotIndex.point(of: gpuClass, at: time, tape: tape)
      cache.withLock { $0.keep(point, of: gpuClass, tape: tape) }
      return point
    }
  }
}
