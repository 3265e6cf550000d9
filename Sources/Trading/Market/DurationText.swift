/// Spans of time as a person writes them: `90s`, `1h30m`, `1.5h`, `2 days`.
public enum DurationText {
  /// The forms that are allowed, for an error.
  public static let allowed = "a duration such as 90s, 30m, 3h, 2d or 1h30m"

  private static let units: [(name: Character, length: TimeSpan)] = [
    ("d", .day), ("h", .hour), ("m", .minute), ("s", .second),
  ]

  /// Weeks are read, but not written.
  private static let readUnits: [(name: Character, length: TimeSpan)] = [("w", .day * 7)] + units
  private static let longNames: [String: Character] = [
    "week": "w", "wk": "w", "day": "d", "hour": "h", "hr": "h", "minute": "m", "min": "m", "second": "s", "sec": "s",
  ]

  /// The milliseconds that `text` means; nil unless it has weeks, days, hours, minutes and seconds, each at most once, the larger
  /// first, and is a positive number of whole seconds.
  public static func parse(_ text: some StringProtocol) -> TimeSpan? {
    var total: Int128 = 0
    var remaining = readUnits[...]
    var rest = Substring(text)
    while !rest.isEmpty {
      let number = rest.prefix { !$0.isLetter }
      let word = rest[number.endIndex...].prefix(while: \.isLetter)
      let name = word.count == 1 ? word.first : longNames[String(word.hasSuffix("s") ? word.dropLast() : word)]
      guard let index = remaining.firstIndex(where: { $0.name == name }),
        let micros = TypedNumber.micros(number.hasSuffix(" ") ? number.dropLast() : number)
      else { return nil }
      total += Int128(micros) * Int128(readUnits[index].length)
      remaining = readUnits[(index + 1)...]
      rest = rest[word.endIndex...].trimmingPrefix(" ")
    }
    return total > 0 && total.isMultiple(of: 1_000_000_000)
      ? Int64(exactly: total / 1_000_000).map { TimeSpan($0) } : nil
  }

  /// `milliseconds` in the form that ``parse(_:)`` reads, rounded down to seconds; less than a second is `340ms`.
  public static func format(_ span: TimeSpan) -> String {
    let milliseconds = span.milliseconds
    guard milliseconds.magnitude >= 1000 else { return "\(milliseconds)ms" }
    var left = milliseconds.magnitude
    var out = milliseconds < 0 ? "-" : ""
    for unit in units where left >= UInt64(unit.length) {
      out += "\(left / UInt64(unit.length))\(unit.name)"
      left %= UInt64(unit.length)
    }
    return out
  }

  /// `2h from now`, `5m ago` or `now`.
  static func relative(_ milliseconds: TimeSpan) -> String {
    milliseconds == 0
      ? "now" : format(milliseconds).trimmingPrefix("-") + (milliseconds < 0 ? " ago" : " from now")
  }

  /// `milliseconds` with its two largest units only, for a table: `3d4h`.
  public static func brief(_ span: TimeSpan) -> String {
    let precision: TimeSpan = span >= .day ? .hour : span >= .hour ? .minute : 1
    return format(span - span % precision)
  }
}

extension Genesis {
  /// How long some slots are, as people say it.
  package func span(ofSlots count: Int64) -> String {
    DurationText.format(TimeSpan(clamping: Int128(count) * Int128(slotMilliseconds)))
  }
}
