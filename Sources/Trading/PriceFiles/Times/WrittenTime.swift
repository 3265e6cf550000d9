import Foundation

/// A date as it is written, before the order of day and month is known.
struct WrittenDate: Hashable {
  enum Layout {
    /// `2026-12-27`. A date with the month's name is stored like this too.
    case yearFirst
    /// `27.12.2026`, which no country writes with the month first.
    case dotted
    /// `27/12/2026` or `12/27/2026`.
    case yearLast
    /// `27.12.26`.
    case shortYear
  }

  static let epoch = WrittenDate(numbers: [1970, 1, 1], layout: .yearFirst)

  /// Three numbers, in the order of `layout`.
  let numbers: [Int]
  let layout: Layout

  /// The seconds from 1970 to the start of the day on the same clock; nil if there is no such day.
  func midnight(order: PriceFormat.DateOrder) -> Int64? {
    let positions: (year: Int, month: Int, day: Int) =
      switch layout == .yearFirst ? .yearFirst : order {
      case .yearFirst: (0, 1, 2)
      case .dayFirst: (2, 1, 0)
      case .monthFirst: (2, 0, 1)
      }
    let year = numbers[positions.year] + (layout == .shortYear ? 2000 : 0)
    let month = numbers[positions.month]
    let day = numbers[positions.day]
    guard (1970..<3000).contains(year), (1...12).contains(month), (1...31).contains(day) else { return nil }
    var parts = tm()
    parts.tm_year = Int32(year - 1900)
    parts.tm_mon = Int32(month - 1)
    parts.tm_mday = Int32(day)
    let seconds = Int64(timegm(&parts))
    // timegm turns 30 February into a day in March.
    return parts.tm_mday == day ? seconds : nil
  }
}

/// A time or a range of times as it is written in a cell.
struct WrittenTime {
  enum Kind {
    case dateAndClock
    case date
    case clock
  }

  struct Point {
    var date: WrittenDate?
    /// Seconds since midnight.
    var clock: Int64?
    /// Whether the clock is a number without minutes, which may count hours from 0 or from 1.
    var isBareHour = false
    var hasMeridiem = false
    /// Seconds ahead of UTC.
    var offset: Int64?
    /// A zone's abbreviation in lowercase, such as `cest`.
    var abbreviation: String?
  }

  private static let maximumBytes = 120

  private(set) var start: Point
  private(set) var end: Point?

  init?(_ text: String) {
    guard text.utf8.count <= Self.maximumBytes else { return nil }
    if let seconds = Self.unixSeconds(text) {
      start = Point(date: .epoch, clock: seconds, offset: 0)
      return
    }
    var scanner = TimeScanner(text)
    guard let first = scanner.point() else { return nil }
    start = first
    if scanner.acceptRangeSeparator() {
      // In "1:00 - 2:00 PM" the start may be before or after noon.
      guard let last = scanner.point(), last.hasMeridiem == first.hasMeridiem else { return nil }
      end = last
      start.offset = first.offset ?? last.offset
    }
    let isPlainNumber = start.date == nil && start.isBareHour && end == nil
    guard scanner.isAtEnd, !isPlainNumber else { return nil }
  }

  var kind: Kind {
    if start.date == nil { return .clock }
    return start.clock == nil ? .date : .dateAndClock
  }

  static func hasDate(_ text: String) -> Bool { WrittenTime(text)?.start.date != nil }

  /// Reads seconds or milliseconds since 1970.
  private static func unixSeconds(_ text: String) -> Int64? {
    guard text.allSatisfy({ $0.isASCIIDigit || $0 == "." }), let number = Double(text) else { return nil }
    let range = 1e9..<4e9
    guard let seconds = [number, number / 1000].first(where: range.contains).map({ Int64($0) }) else { return nil }
    // 2026122714 is more likely a date and an hour than a second in 2034.
    let looksLikeDate = text.count == 10 && text.hasPrefix("20") && seconds % Seconds.minute != 0
    return looksLikeDate ? nil : seconds
  }
}
