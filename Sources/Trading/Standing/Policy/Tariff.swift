import Market
import NodeAPI

/// What a kWh costs at any time.
package struct Tariff: Equatable, Sendable {
  struct Rate: Equatable {
    let hours: WeeklyHours
    let micros: Int64
  }

  /// They hold where the curve says nothing. The last one that fits counts.
  private(set) var rates: [Rate] = []
  package var curve = PriceCurve()
  /// What a unit of the curve's currency is in the market's, in millionths.
  package var curveFactor = Decimal.microsPerUnit
  /// Fees and taxes on top of the curve.
  package var surchargeMicros: Int64 = 0

  package init() {}

  /// Reads `0.32`, or `0.32; 22:00-06:00 0.18`.
  package init?(_ text: String) {
    guard let parts = figures(in: text) else { return nil }
    for (label, micros) in parts {
      guard let hours = label.isEmpty ? .always : WeeklyHours(label) else { return nil }
      rates.insert(Rate(hours: hours, micros: micros), at: label.isEmpty ? 0 : rates.count)
    }
  }

  /// Nil where it is not known.
  package func price(at time: Timestamp, calendar: LocalCalendar) -> Int64? {
    if let step = curve.step(from: time), step.times.contains(time) {
      return step.micros.scaled(by: curveFactor) + surchargeMicros
    }
    let minute = calendar.minuteOfWeek(at: time)
    return rates.last { $0.hours.contains(minute: minute) }?.micros
  }
}

/// What a GPU-hour of idle work earns, before the cost of power.
package struct IdleEarnings: Equatable, Sendable {
  package static let allowed = "an amount such as 0.25, or one for each class: CLASS 0.25; CLASS 0.05"

  private var byClass: [GPUClassIndex?: Int64] = [:]

  package init() {}

  package init?(_ text: String, genesis: Genesis) {
    guard let parts = figures(in: text) else { return nil }
    for (name, micros) in parts {
      let gpuClass = genesis.gpuClass(named: name)
      guard name.isEmpty || gpuClass != nil else { return nil }
      byClass[gpuClass] = micros
    }
  }

  package subscript(gpuClass: GPUClassIndex) -> Int64? { byClass[gpuClass] ?? byClass[nil] }

  /// Takes new figures. One that has fallen by less than 2 % is not worth changing an offer for.
  package mutating func follow(_ new: IdleEarnings) {
    let steady = byClass.filter { name, old in new.byClass[name].map { $0 <= old && $0 > old - old / 50 } ?? false }
    byClass = new.byClass.merging(steady) { $1 }
  }
}

/// Amounts between semicolons or line ends, each behind its label, which may be empty.
private func figures(in text: String) -> [(label: String, micros: Int64)]? {
  var found: [(String, Int64)] = []
  for part in text.split(whereSeparator: { $0 == ";" || $0.isNewline }) {
    let words = part.split(whereSeparator: \.isWhitespace)
    guard var number = words.last else { continue }
    // A program prints more decimals than money has.
    if let point = number.firstIndex(of: "."), number[point...].dropFirst().isDigits {
      number = number[..<number[point...].prefix(7).endIndex]
    }
    guard let micros = TypedNumber.micros(number), (0...1000 * Decimal.microsPerUnit).contains(micros) else {
      return nil
    }
    found.append((words.dropLast().joined(separator: " "), micros))
  }
  return found.isEmpty ? nil : found
}
