import Market

/// The spot index of one class now, as listed by `GET /v1/index`.
public struct IndexDocument: Codable, Hashable, Sendable {
  /// The class.
  public var gpuClass: String
  /// The value in micro-units per GPU-hour. Nil when too few nodes traded.
  public var valueMicros: Int64?
  /// The price of the last trade in the window. Nil without trades.
  public var lastPriceMicros: Int64?
  /// The length of the averaging window, which is one day.
  public var windowMs: TimeSpan
  /// The volume of the trades in the window, in GPU-seconds.
  public var gpuSeconds: Int64
  /// The trades in the window.
  public var receipts: Int
  /// The number of nodes that took part in those trades.
  public var identities: Int
  /// The end of the window: the last whole minute.
  public var timeMs: Timestamp

  public init(
    gpuClass: String, valueMicros: Int64?, windowMs: TimeSpan, gpuSeconds: Int64, receipts: Int, identities: Int,
    timeMs: Timestamp
  ) {
    self.gpuClass = gpuClass
    self.valueMicros = valueMicros
    self.windowMs = windowMs
    self.gpuSeconds = gpuSeconds
    self.receipts = receipts
    self.identities = identities
    self.timeMs = timeMs
  }
}

/// The spot index of a class at a moment, as listed by `GET /v1/index?gpu_class=ID`.
public struct IndexPointDocument: Codable, Hashable, Sendable {
  /// The end of the window.
  public var timeMs: Timestamp
  /// The value in micro-units per GPU-hour. Nil when too few nodes traded.
  public var valueMicros: Int64?
  /// The volume of the trades in the window, in GPU-seconds.
  public var gpuSeconds: Int64
  /// The trades in the window.
  public var receipts: Int

  public init(timeMs: Timestamp, valueMicros: Int64?, gpuSeconds: Int64, receipts: Int) {
    self.timeMs = timeMs
    self.valueMicros = valueMicros
    self.gpuSeconds = gpuSeconds
    self.receipts = receipts
  }
}

/// The trade prices of a class in one interval, in micro-units per GPU-hour.
public struct CandleDocument: Codable, Hashable, Sendable {
  /// Start of the interval, a multiple of its length since the Unix epoch.
  public var startMs: Timestamp
  /// End of the interval.
  public var endMs: Timestamp
  /// The price of the first trade.
  public var openMicros: Int64
  /// The highest price.
  public var highMicros: Int64
  /// The lowest price.
  public var lowMicros: Int64
  /// The price of the last trade.
  public var closeMicros: Int64
  /// The traded volume in GPU-seconds.
  public var gpuSeconds: Int64
  /// The trades.
  public var trades: Int

  public init(
    startMs: Timestamp, endMs: Timestamp, openMicros: Int64, highMicros: Int64, lowMicros: Int64, closeMicros: Int64,
    gpuSeconds: Int64, trades: Int
  ) {
    self.startMs = startMs
    self.endMs = endMs
    self.openMicros = openMicros
    self.highMicros = highMicros
    self.lowMicros = lowMicros
    self.closeMicros = closeMicros
    self.gpuSeconds = gpuSeconds
    self.trades = trades
  }
}

/// The intervals of a list of candles or index values: the last `count` of one length, up to now.
public struct IntervalRange: Hashable, Sendable {
  /// The length of an interval in milliseconds.
  public let intervalMs: TimeSpan
  /// How many there are.
  public let count: Int

  /// The most intervals that one request may ask for.
  public static let maximumCount = 1000
  /// How many intervals a request without a count gets.
  public static let defaultCount = 100
  /// The length of an interval when a request names none: an hour.
  public static let defaultIntervalMs: TimeSpan = 3_600_000
  /// The lengths that are allowed: a second to 31 days.
  public static let intervals: ClosedRange<TimeSpan> = 1000...2_678_400_000
  /// The span that a command shows when it names none: a day.
  public static let defaultSpanMs: TimeSpan = 86_400_000

  /// Lengths that a person reads easily, ascending, and how many of them a screen shows.
  private static let readable: [TimeSpan] = [
    60_000, 300_000, 900_000, 3_600_000, 14_400_000, 86_400_000, 604_800_000, 2_678_400_000,
  ]
  private static let rows: Int64 = 48

  /// The intervals that cover a span of at least 1 ms. Without a given length they have the shortest readable one with
  /// which they fit a screen. Nil when there are more than ``maximumCount``.
  public init?(spanMs: TimeSpan, intervalMs: TimeSpan?) {
    let interval =
      intervalMs ?? Self.readable.first { spanMs < $0 * Self.rows } ?? Self.readable[Self.readable.count - 1]
    let count = (spanMs - 1) / interval + 1
    guard count <= Self.maximumCount else { return nil }
    self.intervalMs = interval
    self.count = Int(count)
  }
}

extension API {
  /// The spot index, as ``currentIndex`` or ``indexHistory``.
  public static let index = APIRoute<NoBody, RawContent>(.get, "index", access: .token, need: .prices)
  /// The index of every class.
  public static let currentIndex = index.answering([IndexDocument].self)
  /// The index of one `gpu_class` at the end of each interval.
  public static let indexHistory = index.answering([IndexPointDocument].self)
  /// The candles of one `gpu_class`.
  public static let candles = APIRoute<NoBody, [CandleDocument]>(.get, "candles", access: .token, need: .prices)
}
