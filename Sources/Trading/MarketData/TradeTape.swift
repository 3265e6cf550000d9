import Market
import NodeCrypto

/// The settled trades from some moment on, by class and by minute, so that a query costs as much as its span contains.
///
/// A copy is cheap, so that a request can work on one while the node goes on.
public struct TradeTape: Sendable {
  /// The length of a minute in milliseconds; minutes are counted from the Unix epoch.
  public static let minuteMilliseconds: TimeSpan = 60_000

  /// One minute of one class.
  private struct Minute: Sendable {
    let number: Int64
    /// The trades, ascending by id. A minute stays after its last trade is removed, so that its revision shows the change.
    var trades: [SettledTrade] = []
    var revision: UInt64 = 0

    /// Where a trade is, or would be inserted.
    func position(of id: TradeID) -> (index: Int, isPresent: Bool) {
      let index = trades.partitioningIndex { $0.id >= id }
      return (index, index < trades.count && trades[index].id == id)
    }
  }

  /// The minutes of one class that have, or had, trades, ascending.
  private struct Minutes: Sendable {
    var list: [Minute] = []

    /// The index of the first minute that is `number` or later.
    func first(from number: Int64) -> Int { list.partitioningIndex { $0.number >= number } }

    /// Changes a minute, which may be new.
    mutating func change(_ number: Int64, _ body: (inout Minute) -> Void) {
      let index = first(from: number)
      if index == list.count || list[index].number != number { list.insert(Minute(number: number), at: index) }
      body(&list[index])
    }
  }

  private var classes: [String: Minutes] = [:]
  /// Grows with every change.
  public private(set) var revision: UInt64 = 0
  /// The trades on the tape.
  public private(set) var count = 0
  /// Earlier trades are not on the tape.
  public private(set) var start = Timestamp.zero - Timestamp.maximum.sinceEpoch

  /// An empty tape.
  public init() {}

  /// The classes of which there is, or was, a trade, ascending.
  public var gpuClasses: [String] { classes.keys.sorted() }

  /// Replaces `old` by `new`; either may be missing. A trade that is on the tape already is not added again. O(log
  /// minutes) and the trades of the minute.
  public mutating func replace(_ old: SettledTrade?, by new: SettledTrade?) {
    guard old != new else { return }
    if let old, contains(old) {
      revision += 1
      count -= 1
      classes[old.gpuClass]?.change(Self.minute(of: old.time)) { [revision] minute in
        minute.trades.remove(at: minute.position(of: old.id).index)
        minute.revision = revision
      }
    }
    guard let new, new.time >= start, !contains(new) else { return }
    revision += 1
    count += 1
    classes[new.gpuClass, default: Minutes()].change(Self.minute(of: new.time)) { [revision] minute in
      minute.trades.insert(new, at: minute.position(of: new.id).index)
      minute.revision = revision
    }
  }

  /// Whether a trade is on the tape. O(log n).
  public func contains(_ trade: SettledTrade) -> Bool {
    span(of: trade.gpuClass, from: trade.time, until: trade.time + 1).first?.position(of: trade.id).isPresent ?? false
  }

  /// Forgets the minutes that end at `time` or earlier. O(minutes).
  public mutating func forget(before time: Timestamp) {
    let first = Self.minute(of: time)
    start = max(start, .zero + Self.minuteMilliseconds * first)
    for name in Array(classes.keys) {
      guard var minutes = classes.removeValue(forKey: name) else { continue }
      let ended = minutes.first(from: first)
      count -= minutes.list[..<ended].reduce(0) { $0 + $1.trades.count }
      minutes.list.removeFirst(ended)
      if !minutes.list.isEmpty { classes[name] = minutes }
    }
  }

  /// The trades of a class from `start` up to but not including `end`, by time, then by id. O(n log n) in them.
  public func trades(of gpuClass: String, from start: Timestamp, until end: Timestamp) -> [SettledTrade] {
    span(of: gpuClass, from: start, until: end).flatMap { minute in
      minute.trades.filter { start <= $0.time && $0.time < end }.sorted { ($0.time, $0.id) < ($1.time, $1.id) }
    }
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
    let (quotient, remainder) = time.milliseconds.quotientAndRemainder(dividingBy: Int64(minuteMilliseconds))
    return remainder < 0 ? quotient - 1 : quotient
  }
}
