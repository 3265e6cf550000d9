import Market
import Payments

/// The age of a rate. A rate has no date on the wire, so its date is the one that its source names.
extension Rate {
  /// For how many days a rate counts as current.
  public static let freshDays = 7

  /// The rate's date if it is more than ``freshDays`` old. A rate of exactly 1 is a peg, which does not age.
  public func staleDate(now: Timestamp) -> CalendarDate? {
    guard micros != Decimal.microsPerUnit, let date else { return nil }
    return date.adding(days: Self.freshDays) < CalendarDate(of: now) ? date : nil
  }

  /// The rate with the date on which it was set added to its source, if that reveals it to be stale.
  func revealingAge(setAt time: Timestamp, now: Timestamp) -> Rate {
    guard date == nil else { return self }
    let suffix = ", set \(CalendarDate(of: time))"
    var shortened = source
    while shortened.utf8.count + suffix.utf8.count > Self.longestSource {
      shortened.removeLast()
    }
    guard let dated = Rate(micros: micros, source: shortened + suffix), dated.staleDate(now: now) != nil else {
      return self
    }
    return dated
  }

  /// The latest date of the form `2026-12-24` in the source.
  private var date: CalendarDate? {
    let words = source.split { !$0.isNumber && $0 != "-" }
    return words.compactMap { word -> CalendarDate? in
      let parts = word.split(separator: "-")
      guard parts.count == 3, let month = Month("\(parts[0])-\(parts[1])"), let day = Int(parts[2]) else { return nil }
      return CalendarDate(month: month, day: day)
    }.max()
  }
}
