import Market

/// How the node read `power.file` or the output of `power.command`. A single number has only a unit and a price.
public struct PriceFileDocument: Codable, Hashable, Sendable {
  /// Where a property of the file comes from.
  public enum Source: String, Codable, Sendable {
    /// The file states it.
    case file
    /// A setting under `power` names it.
    case setting
    /// Neither does, and the documented default applies.
    case `default`
  }

  /// One property of a price file.
  public struct Finding: Codable, Hashable, Sendable {
    /// What it is, in words.
    public var value: String
    /// Whether the file states it, a setting names it, or the default applies.
    public var source: Source

    public init(_ value: String, source: Source) {
      self.value = value
      self.source = source
    }
  }

  /// The price of one interval.
  public struct Price: Codable, Hashable, Sendable {
    /// The interval's start.
    public var startMs: Timestamp
    /// The end of the period.
    public var endMs: Timestamp
    /// Per kWh in the file's currency, before `power.rate` and `power.surcharge`.
    public var priceMicros: Int64

    public init(startMs: Timestamp, endMs: Timestamp, priceMicros: Int64) {
      self.startMs = startMs
      self.endMs = endMs
      self.priceMicros = priceMicros
    }
  }

  /// The column or field with the prices.
  public var column: Finding?
  /// The unit of its numbers.
  public var unit: Finding
  /// The columns or fields with the times.
  public var time: Finding?
  /// Whether a time is the `start` or the `end` of its interval.
  public var timeMarks: Finding?
  /// The time zone.
  public var zone: Finding?
  /// The order of day, month and year; absent for Unix times.
  public var dateOrder: Finding?
  /// The length of the shortest interval.
  public var stepMs: TimeSpan?
  /// How many prices there are.
  public var count: Int
  /// How many stretches between the first and the last price have none.
  public var gaps: Int
  /// The start of the first interval.
  public var startMs: Timestamp
  /// The end of the last interval.
  public var endMs: Timestamp
  /// The first few prices.
  public var firstPrices: [Price]
  /// What to set so that the file is also read on other days.
  public var warnings: [String] = []

  /// A document with the fields that are always present.
  public init(unit: Finding, count: Int, gaps: Int, startMs: Timestamp, endMs: Timestamp, firstPrices: [Price]) {
    self.unit = unit
    self.count = count
    self.gaps = gaps
    self.startMs = startMs
    self.endMs = endMs
    self.firstPrices = firstPrices
  }
}
