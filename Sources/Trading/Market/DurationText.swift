/// Spans of time as a person writes them: `90s`, `1h30m`, `1.5h`, `2 days`.
public enum DurationText {
  /// The forms that are allowed, for an error.
  public static let allowed = "a duration such as 90s, 30m, 3h, 2d or 1h30m"

  private static let units: [(name: Character, milliseconds: Int64)] = [
    ("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1000),
  ]

  /// Weeks are read, but written as days.
  private static let readUnits: [(name: Character, milliseconds: Int64)] = [("w", 7 * 86_400_000)] + units
  /// The longer names of the units, without a plural's s.
  private static let longNames: [String: Character] = [
    "week": "w", "wk": "w", "day": "d", "hour": "h", "hr": "h", "minute": "m", "min": "m", "second": "s", "sec": "s",
  ]

  /// The milliseconds that `text` means; nil unless it has weeks, days, hours, minutes and seconds, each at most once, the larger
  /// first, and is a positive number of whole seconds.
  public static func parse(_ text: some StringProtocol) -> Int64? {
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
      total += Int128(micros) * Int128(readUnits[index].milliseconds)
      remaining = readUnits[(index + 1)...]
      rest = rest[word.endIndex...].trimmingPrefix(" ")
    }
    return total > 0 && total.isMultiple(of: 1_000_000_000) ? Int64(exactly: total / 1_000_000) : nil
  }

  /// `milliseconds` in the form that ``parse(_:)`` reads, rounded down to seconds; less than a second is `340ms`.
  public static func format(milliseconds: Int64) -> String {
    guard milliseconds.magnitude >= 1000 else { return "\(milliseconds)ms" }
    var left = milliseconds.magnitude
    var out = milliseconds < 0 ? "-" : ""
    for unit in units where left >= unit.milliseconds.magnitude {
      out += "\(left / unit.milliseconds.magnitude)\(unit.name)"
      left %= unit.milliseconds.magnitude
    }
    return out
  }

  /// `2h from now`, `5m ago` or `now`.
  static func relative(_ milliseconds: Int64) -> String {
    milliseconds == 0
      ? "now" : format(milliseconds: milliseconds).trimmingPrefix("-") + (milliseconds < 0 ? " ago" : " from now")
  }

  /// `milliseconds` with its two largest units only, for a table: `3d4h`.
  public static func brief(milliseconds: Int64) -> String {
    let unit = units.first { milliseconds >= $0.milliseconds }?.milliseconds
    switch unit {
    case 86_400_000?: return format(milliseconds: milliseconds - milliseconds % 3_600_000)
    case 3_600_000?: return format(milliseconds: milliseconds - milliseconds % 60_000)
    default: return format(milliseconds: milliseconds)
    }
  }
}

extension Genesis {
  /// How long some slots are, as people say it.
  package func span(ofSlots count: Int64) -> String {
    DurationText.format(milliseconds: Int64(clamping: Int128(count) * Int128(slotMilliseconds)))
  }
}
