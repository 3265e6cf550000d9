/// The order in which a file writes day, month and year.
struct DateOrderChoice {
  let order: PriceFormat.DateOrder
  /// Nil for a file without dates, such as one with Unix times.
  private(set) var finding: Finding?
  /// Set if the order is clear only because of the days that happen to be in the file.
  private(set) var warning: String?

  init(dates: Set<WrittenDate>, setting: PriceFormat.DateOrder?) throws(PriceFileError) {
    let open = dates.filter { $0.layout != .yearFirst }
    if open.isEmpty {
      order = .yearFirst
      if dates != [.epoch] { finding = Finding("unambiguous", source: .file) }
    } else if let setting {
      order = setting
      finding = Finding(Self.words(for: setting), source: .setting)
    } else if open.allSatisfy({ $0.layout == .dotted }) {
      order = .dayFirst
      finding = Finding(Self.words(for: order), source: .file)
    } else {
      order = try Self.onlyPossibleOrder(of: open)
      finding = Finding(Self.words(for: order), source: .file)
      let isProven = open.contains { $0.numbers[0] != $0.numbers[1] }
      let choice = isProven ? order.rawValue.quoted : #""dmy" or "mdy""#
      warning = "Set power.date_order to \(choice). Without it, this file is refused on days such as 01/02."
    }
  }

  private static func onlyPossibleOrder(of dates: Set<WrittenDate>) throws(PriceFileError) -> PriceFormat.DateOrder {
    let possible = PriceFormat.DateOrder.allCases.filter { order in
      dates.allSatisfy { $0.midnight(order: order) != nil }
    }
    guard let first = possible.first else {
      throw PriceFileError("the dates are not all valid in one order of day, month and year")
    }
    let isSameInAll = dates.allSatisfy { date in Set(possible.map(date.midnight)).count == 1 }
    guard isSameInAll else {
      let choices = possible.map { "\($0.rawValue.quoted) (\(words(for: $0)))" }
      throw PriceFileError(
        "the dates can be read in several ways", set: .dateOrder, to: choices.joined(separator: " or "))
    }
    return first
  }

  private static func words(for order: PriceFormat.DateOrder) -> String {
    switch order {
    case .dayFirst: "day first"
    case .monthFirst: "month first"
    case .yearFirst: "year first"
    }
  }
}
