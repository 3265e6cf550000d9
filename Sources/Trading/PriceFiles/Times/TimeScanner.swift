/// Parses dates, clock times and offsets. It never decides whether the day or the month comes first.
struct TimeScanner {
  private struct Token {
    /// A run of digits, a run of lowercase letters, or one other character.
    var text: String
    var followsSpace = false
  }

  /// Abbreviations that tell the two halves of a repeated hour apart.
  static let daylightAbbreviations: Set = [
    "cest", "mesz", "eest", "west", "bst", "edt", "cdt", "mdt", "pdt", "adt", "aedt", "nzdt",
  ]
  private static let standardAbbreviations: Set = [
    "cet", "mez", "eet", "wet", "est", "cst", "mst", "pst", "ast", "aest", "nzst",
  ]
  /// How the months' names start in the languages of western and northern Europe.
  private static let monthPrefixes = [
    ["jan", "jän", "ene", "gen"], ["feb", "fév", "fev"], ["mar", "mär", "mrz", "mrt", "maa"], ["apr", "avr", "abr"],
    ["may", "mai", "mei", "maj", "mag"], ["jun", "juin", "giu"], ["jul", "juil", "lug"], ["aug", "aoû", "ago"],
    ["sep", "set"], ["oct", "okt", "ott", "out"], ["nov"], ["dec", "dez", "déc", "dic", "des"],
  ]

  private var tokens: [Token] = []
  private var position = 0

  init(_ text: String) {
    var followsSpace = false
    var previous: Character = " "
    for character in text.lowercased() {
      defer { previous = character }
      if character.isWhitespace {
        followsSpace = true
      } else if character.isLetter && previous.isLetter || character.isASCIIDigit && previous.isASCIIDigit {
        tokens[tokens.count - 1].text.append(character)
      } else {
        tokens.append(Token(text: String(character), followsSpace: followsSpace))
        followsSpace = false
      }
    }
  }

  /// The seconds ahead of UTC that all of `text` gives, as in `+01:00`, `UTC` or `GMT-5`.
  static func offset(in text: String) -> Int64? {
    var scanner = TimeScanner(text)
    let isUTC = scanner.accept("utc", "gmt")
    let offset = scanner.signedOffset() ?? (isUTC ? 0 : nil)
    return scanner.isAtEnd ? offset : nil
  }

  var isAtEnd: Bool { position == tokens.count }

  mutating func acceptRangeSeparator() -> Bool { accept("-", "/", "~", "to", "bis") }

  /// A date, a clock time, or both.
  mutating func point() -> WrittenTime.Point? {
    var point = WrittenTime.Point()
    point.date = attempt { $0.date() } ?? attempt { $0.dateAfterWeekday() }
    var isISO = false
    if point.date != nil {
      isISO = accept("t")
      while accept(".", ",", "_", "at", "um", "kl", "klo", "日") {}
    }
    guard let timed = attempt({ [point] in $0.clock(after: point) }) else { return point.date == nil ? nil : point }
    point = timed.point
    // Without a T or seconds, "00:00-01:00" is a range and not an offset.
    zone(of: &point, allowsMinus: isISO || timed.hasSeconds)
    return point
  }

  // MARK: Dates

  private mutating func date() -> WrittenDate? {
    if let compact = compactDate() { return compact }
    if let month = monthName() {
      guard let day = number(digits: 1...2) else { return nil }
      _ = accept(",")
      return number(digits: 4...4).map { WrittenDate(numbers: [$0, month, day], layout: .yearFirst) }
    }
    let startsWithYear = next?.count == 4
    guard let first = number(digits: startsWithYear ? 4...4 : 1...2) else { return nil }
    let separator = dateSeparator()
    let namedMonth = monthName()
    guard let second = namedMonth ?? number(digits: 1...2) else { return nil }
    guard dateSeparator() == separator || namedMonth != nil else { return nil }
    if startsWithYear {
      return number(digits: 1...2).map { WrittenDate(numbers: [first, second, $0], layout: .yearFirst) }
    }
    if let year = number(digits: 4...4) {
      if namedMonth != nil { return WrittenDate(numbers: [year, second, first], layout: .yearFirst) }
      return WrittenDate(numbers: [first, second, year], layout: separator == "." ? .dotted : .yearLast)
    }
    guard separator != nil, let third = number(digits: 2...2) else { return nil }
    return WrittenDate(numbers: [first, second, third], layout: .shortYear)
  }

  private mutating func dateAfterWeekday() -> WrittenDate? {
    guard next?.allSatisfy(\.isLetter) == true else { return nil }
    position += 1
    while accept(".", ",") {}
    return date()
  }

  /// `20261227`, alone or with the clock's digits appended.
  private mutating func compactDate() -> WrittenDate? {
    guard let text = next, [8, 12, 14].contains(text.count), text.hasPrefix("20"), let number = Int(text.prefix(8))
    else { return nil }
    if text.count == 8 {
      position += 1
    } else {
      tokens[position].text.removeFirst(8)
    }
    return WrittenDate(numbers: [number / 10000, number / 100 % 100, number % 100], layout: .yearFirst)
  }

  private mutating func dateSeparator() -> String? {
    if accept("年", "月") { return "-" }
    let separator = next
    return accept(".", "/", "-") ? separator : nil
  }

  private mutating func monthName() -> Int? {
    guard let word = next, word.first?.isLetter == true,
      let index = Self.monthPrefixes.firstIndex(where: { $0.contains(where: word.hasPrefix) })
    else { return nil }
    position += 1
    _ = accept(".")
    return index + 1
  }

  // MARK: Clock times

  private mutating func clock(after date: WrittenTime.Point) -> (point: WrittenTime.Point, hasSeconds: Bool)? {
    // Without a date in front, 12.30 and 1230 are numbers.
    let hasDate = date.date != nil
    guard var parts = (hasDate ? compactClock() : nil) ?? separatedClock(allowsDots: hasDate) else { return nil }
    var point = date
    let hasSeconds = parts.count == 3
    if hasSeconds { _ = attempt { $0.accept(".", ",") ? $0.number(digits: 1...9) : nil } }
    if let isAfternoon = attempt({ $0.meridiem() }) {
      guard (1...12).contains(parts[0]) else { return nil }
      parts[0] = parts[0] % 12 + (isAfternoon ? 12 : 0)
      point.hasMeridiem = true
    }
    _ = accept("uhr", "h")
    let seconds = zip(parts, [Seconds.hour, Seconds.minute, 1]).reduce(Int64(0)) { $0 + Int64($1.0) * $1.1 }
    guard parts.dropFirst().allSatisfy({ $0 < 60 }), seconds <= Seconds.day else { return nil }
    point.clock = seconds
    point.isBareHour = parts.count == 1 && !point.hasMeridiem
    return (point, hasSeconds)
  }

  private mutating func compactClock() -> [Int]? {
    if let digits = number(digits: 4...4) { return [digits / 100, digits % 100] }
    return number(digits: 6...6).map { [$0 / 10000, $0 / 100 % 100, $0 % 100] }
  }

  private mutating func separatedClock(allowsDots: Bool) -> [Int]? {
    guard let hour = number(digits: 1...2) else { return nil }
    var parts = [hour]
    while parts.count < 3 {
      let part = attempt { $0.accept(":", "h") || allowsDots && $0.accept(".") ? $0.number(digits: 2...2) : nil }
      guard let part else { break }
      parts.append(part)
    }
    return parts
  }

  /// Whether it is PM.
  private mutating func meridiem() -> Bool? {
    let isAfternoon = next?.first == "p"
    if accept("am", "pm") { return isAfternoon }
    guard accept("a", "p"), accept("."), accept("m") else { return nil }
    _ = accept(".")
    return isAfternoon
  }

  // MARK: Zones

  private mutating func zone(of point: inout WrittenTime.Point, allowsMinus: Bool) {
    let isMinusOffset = allowsMinus && next == "-" && tokens.dropFirst(position + 1).first?.followsSpace == false
    if next == "+" || isMinusOffset { point.offset = attempt { $0.signedOffset() } }
    let beforeName = position
    let isBracketed = accept("(")
    if accept("z") {
      point.offset = point.offset ?? 0
    } else if accept("utc", "gmt") {
      let isAttached = !isAtEnd && !tokens[position].followsSpace
      let offset = isAttached ? attempt { $0.signedOffset() } : nil
      point.offset = point.offset ?? offset ?? 0
    } else if let word = next, Self.daylightAbbreviations.contains(word) || Self.standardAbbreviations.contains(word) {
      point.abbreviation = word
      position += 1
    }
    if isBracketed, !accept(")") { position = beforeName }
    // Java appends the zone's name to the offset: +01:00[Europe/Berlin].
    if point.offset != nil, next == "[", let close = tokens[position...].firstIndex(where: { $0.text == "]" }) {
      position = close + 1
    }
  }

  private mutating func signedOffset() -> Int64? {
    attempt { scanner in
      let sign: Int64 = scanner.next == "-" ? -1 : 1
      guard scanner.accept("+", "-"), let parts = scanner.compactClock() ?? scanner.separatedClock(allowsDots: false)
      else { return nil }
      let minutes = parts.count == 2 ? parts[1] : 0
      // A date that follows makes this the dash of a range.
      let startsDate = [".", "/"].contains(scanner.next) && parts.count == 1
      guard parts.count <= 2, parts[0] <= 14, minutes < 60, !startsDate else { return nil }
      return sign * (Int64(parts[0]) * Seconds.hour + Int64(minutes) * Seconds.minute)
    }
  }

  // MARK: Tokens

  private var next: String? { isAtEnd ? nil : tokens[position].text }

  private mutating func accept(_ choices: String...) -> Bool {
    guard let next, choices.contains(next) else { return false }
    position += 1
    return true
  }

  private mutating func number(digits: ClosedRange<Int>) -> Int? {
    guard let next, digits.contains(next.utf8.count), let number = Int(next) else { return nil }
    position += 1
    return number
  }

  /// Consumes nothing if `parse` fails.
  private mutating func attempt<Value>(_ parse: (inout TimeScanner) -> Value?) -> Value? {
    var copy = self
    guard let value = parse(&copy) else { return nil }
    self = copy
    return value
  }
}
