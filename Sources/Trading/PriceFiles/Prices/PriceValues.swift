import Market

/// The numbers of a price column, converted to prices per kWh.
struct PriceValues {
  private struct Cell {
    let place: String
    let number: WrittenNumber
  }

  private static let highestPrice = 1000.0
  /// Without a stated currency unit, most prices must be at most this much in the market's currency. Cents and
  /// prices per MWh are usually higher.
  private static let highestUsualPrice = 2.0
  private static let unitChoices = #""MWh", "kWh" or "ct/kWh" (cents, pence or öre)"#

  /// In millionths of the file's currency, one for each row; nil where a row has no price.
  let micros: [Int64?]
  let unit: Finding

  /// A file that consists of one number.
  init(_ number: WrittenNumber, format: PriceFormat) throws(PriceFileError) {
    let evidence = UnitEvidence(
      subject: "the number \(number.text.quoted)", statement: UnitStatement(words: Heading(number.unit).words),
      isOwnFormat: true)
    try self.init([Cell(place: "the file", number: number)], evidence: evidence, usesPoint: true, format: format)
  }

  init(_ table: PriceTable, column: Int, format: PriceFormat) throws(PriceFileError) {
    let cells = try table.rows.map { row throws(PriceFileError) -> Cell? in
      guard let text = row.value(column) else { return nil }
      guard let number = WrittenNumber(text) else {
        throw PriceFileError("the price in \(row.place) is \(text.quoted), which is not a number")
      }
      return Cell(place: row.place, number: number)
    }
    let cellUnits = Set(cells.compactMap { $0?.number.unit }).subtracting([""]).sorted()
    guard cellUnits.count <= 1 else {
      throw PriceFileError("the prices have different units: \(cellUnits.quotedChoices)")
    }
    let usesPoint =
      switch table.syntax {
      case .json: true
      case .csv(let separator, _): separator == ","
      }
    let evidence = try table.unitEvidence(for: column, cellUnit: cellUnits.first ?? "")
    try self.init(cells, evidence: evidence, usesPoint: usesPoint, format: format)
  }

  /// - Parameter usesPoint: whether the file's syntax implies that a point is a decimal point.
  private init(_ cells: [Cell?], evidence: UnitEvidence, usesPoint: Bool, format: PriceFormat) throws(PriceFileError) {
    let (unit, finding) = try Self.unit(evidence, setting: format.unit)
    let provenMarks = Set(cells.compactMap { $0?.number.provenMark })
    let prices = try cells.map { cell throws(PriceFileError) -> Double? in
      guard let cell else { return nil }
      let mark = format.decimalMark ?? Self.mark(of: cell.number, proven: provenMarks, unit: unit, usesPoint: usesPoint)
      return try Self.price(of: cell, mark: mark, unit: unit)
    }
    if finding.source == .default, unit.divisor == 1, !Self.arePlausible(prices.compactMap { $0 }, format: format) {
      throw PriceFileError(
        "\(evidence.subject) has no currency unit and is high for a price per kWh", set: .unit, to: Self.unitChoices)
    }
    micros = prices.map { $0.map { Int64(($0 * Double(Decimal.microsPerUnit)).rounded()) } }
    self.unit = finding
  }

  private static func unit(_ evidence: UnitEvidence, setting: PriceUnit?) throws(PriceFileError) -> (PriceUnit, Finding)
  {
    let stated = evidence.statement
    if let setting {
      // "Price (EUR)" names the currency, and leaves open whether the numbers are cents.
      let statedMoney = stated.energy == nil && stated.money == .whole ? nil : stated.money
      let agreesOnEnergy = stated.energy == nil || stated.energy == setting.energy
      let agreesOnMoney = statedMoney == nil || statedMoney == setting.money
      guard agreesOnEnergy, agreesOnMoney else {
        let unit = PriceUnit(money: statedMoney ?? setting.money, energy: stated.energy ?? setting.energy)
        throw PriceFileError(
          "\(evidence.subject) is in \(unit), but power.unit says \(setting): correct or remove the setting",
          settings: [.unit])
      }
      return (setting, Finding("\(setting)", source: .setting))
    }
    let impliesKilowattHour = stated.money == .hundredth || stated.money == nil && evidence.isOwnFormat
    guard !stated.isUnclear, let energy = stated.energy ?? (impliesKilowattHour ? .kilowattHour : nil) else {
      throw PriceFileError("\(evidence.subject) does not state a known unit", set: .unit, to: unitChoices)
    }
    let unit = PriceUnit(money: stated.money ?? .whole, energy: energy)
    let isStated = stated.energy == .megawattHour || stated.energy != nil && stated.money != nil
    return (unit, Finding("\(unit)", source: isStated ? .file : .default))
  }

  /// The decimal mark of a number; nil if neither the number nor the rest of its column settles it.
  private static func mark(
    of number: WrittenNumber, proven: Set<PriceFormat.DecimalMark>, unit: PriceUnit, usesPoint: Bool
  ) -> PriceFormat.DecimalMark? {
    guard number.isAmbiguous else { return number.provenMark ?? .point }
    let written: PriceFormat.DecimalMark = number.text.contains(",") ? .comma : .point
    // A kWh does not cost thousands, so there the mark is a decimal mark unless the column contradicts that.
    if unit.energy == .kilowattHour { return proven.isSubset(of: [written]) ? written : nil }
    if proven.isEmpty { return usesPoint && written == .point ? .point : nil }
    return proven.count == 1 ? proven.first : nil
  }

  private static func price(of cell: Cell, mark: PriceFormat.DecimalMark?, unit: PriceUnit) throws(PriceFileError)
    -> Double
  {
    let subject = "the price \(cell.number.text.quoted) in \(cell.place)"
    guard let mark else {
      throw PriceFileError(
        "\(subject) could contain either a decimal mark or a thousands separator", set: .decimal,
        to: #""point" or "comma""#)
    }
    guard let value = cell.number.value(with: mark) else {
      throw PriceFileError("\(subject) has no decimal \(mark.rawValue): correct power.decimal", settings: [.decimal])
    }
    guard abs(value / unit.divisor) <= highestPrice else {
      throw PriceFileError("\(subject) is more than \(Int(highestPrice)) per kWh when read as \(unit)")
    }
    return value / unit.divisor
  }

  /// One price in ten may be higher, so that a price spike does not get the file refused.
  private static func arePlausible(_ prices: [Double], format: PriceFormat) -> Bool {
    let rate = Double(format.rateMicros) / Double(Decimal.microsPerUnit)
    return prices.count { abs($0) * rate > highestUsualPrice } <= prices.count / 10
  }
}
