import Market
import Records
import Wire

/// A span of time, which may be empty.
public struct Period: Hashable, Sendable {
  /// Its first moment.
  public var since: Timestamp
  /// The moment after it.
  public var until: Timestamp

  public init(since: Timestamp, until: Timestamp) {
    self.since = since
    self.until = until
  }

  /// Its length.
  var duration: TimeSpan { max(0, until - since) }

  /// Empty if there is no other period.
  func intersection(_ other: Period?) -> Period {
    guard let other else { return Period(since: since, until: since) }
    return Period(since: max(since, other.since), until: min(until, other.until))
  }
}

extension Period: WireCoded {
  /// The span as a message.
  public var wire: WirePeriod {
    var wire = WirePeriod()
    wire.sinceMs = since.wire
    wire.untilMs = until.wire
    return wire
  }

  /// Reads a span.
  public init(wire: WirePeriod) throws(DocumentError) {
    since = try Field.time(wire.sinceMs, "since_ms")
    until = try Field.time(wire.untilMs, "until_ms")
  }
}
