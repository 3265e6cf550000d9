import Market

/// All settled trades, by class and by minute, so that a query costs as much as its span contains.
///
/// A copy is cheap, so that a request can work on one while the node goes on.
public struct TradeTape: Sendable {
  /// The length of a minute in milliseconds; minutes are counted from the Unix epoch.
  public static let minuteMilliseconds: Int64 = 60_000

  /// One minute of one class.
  private struct Minute: Sendable {
    let number: Int64
    /// The trades, in any order. A minute stays after its last trade is removed, so that its revision shows the change.
    var trades: [SettledTrade] = []
    var revision: UInt64 = 0
  }

  /// The minutes of one class that have, or had, trades, ascending.
  private struct Minutes: Sendable {
    var list: [Minute] = []

    /// The index of the first minute that is `number` or later.
    func first(from number: Int64) -> Int {
      var (low, high) = (0, list.count)
      while low < high {
        let middle = (low + high) / 2
        if list[middle].number < number { low = middle + 1 } else { high = middle }
      }
      return low
    }

    /// Changes the trades of a minute.
    mutating func change(_ number: Int64, revision: UInt64, _ body: (inout [SettledTrade]) -> Void) {
      let index = first(from: number)
      if index == list.count || list[index].number != number { list.insert(Minute(number: number), at: index) }
      list[index].revision = revision
      body(&list[index].trades)
    }
  }

  private var classes: [String: Minutes] = [:]
  /// Grows with every change, also when the trades are restored from the store.
  public private(set) var revision: UInt64
  /// The trades on the tape.
  public private(set) var count = 0

  /// An empty tape. If it replaces another one, `revision` is that of the old tape, so that nothing computed from the
  /// old one is taken for current.
  public init(after revision: UInt64 = 0) { self.revision = revision }

  /// The classes of which there is, or was, a trade, ascending.
  public var gpuClasses: [String] { classes.keys.sorted() }

  /// Replaces `old` by `new`; either may be missing. O(log minutes) and the trades of the minute.
  public mutating func replace(_ old: SettledTrade?, by new: SettledTrade?) {
    guard old != new else { return }
    revision += 1
    if let old {
      classes[old.gpuClass]?.change(Self.minute(of: old.time), revision: revision) {
        $0.removeAll { $0.id == old.id }
      }
    }
    if let new {
      classes[new.gpuClass, default: Minutes()].change(Self.minute(of: new.time), revision: revision) {
        $0.append(new)
      }
    }
    count += (new == nil ? 0 : 1) - (old == nil ? 0 : 1)
  }

  /// The trades of a class from `start` up to but not including `end`, by time, then by id. O(n log n) in them.
  public func trades(of gpuClass: String, from start: Timestamp, until end: Timestamp) -> [SettledTrade] {
    var found: [SettledTrade] = []
    for minute in span(of: gpuClass, from: start, until: end) {
      found += minute.trades.filter { start <= $0.time && $0.time < end }.sorted {
        ($0.time, $0.id) < ($1.time, $1.id)
      }
    }
    return found
  }

  /// The last trade of a class, if it was not before `start`. O(minutes without a trade since then) and its minute's trades.
  public func last(of gpuClass: String, since start: Timestamp) -> SettledTrade? {
    for minute in (classes[gpuClass]?.list ?? []).reversed() {
      guard minute.number >= Self.minute(of: start) else { return nil }
      guard let last = minute.trades.max(by: { ($0.time, $0.id) < ($1.time, $1.id) }) else { continue }
      return last.time >= start ? last : nil
    }
    return nil
  }

  /// The trades of whole minutes, in no order. O(n).
  func unordered(of gpuClass: String, from start: Timestamp, until end: Timestamp) -> [SettledTrade] {
    span(of: gpuClass, from: start, until: end).flatMap(\.trades)
  }

  /// A number that grows with every change of the class's trades in these minutes; 0 if there was none. O(minutes).
  public func revision(of gpuClass: String, from start: Timestamp, until end: Timestamp) -> UInt64 {
    span(of: gpuClass, from: start, until: end).reduce(0) { max($0, $1.revision) }
  }

  /// The minutes that overlap a span.
  private func span(of gpuClass: String, from start: Timestamp, until end: Timestamp) -> ArraySlice<Minute> {
    guard start < end, let minutes = classes[gpuClass] else { return [] }
    let (first, last) = (minutes.first(from: Self.minute(of: start)), minutes.first(from: Self.minute(of: end - 1) + 1))
    return minutes.list[first..<last]
  }

  private static func minute(of time: Timestamp) -> Int64 {
    let (quotient, remainder) = time.milliseconds.quotientAndRemainder(dividingBy: minuteMilliseconds)
    return remainder < 0 ? quotient - 1 : quotient
  }
}
