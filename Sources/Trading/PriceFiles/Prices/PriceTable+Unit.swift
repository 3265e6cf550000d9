/// What a file says about the unit of its prices.
struct UnitEvidence {
  /// The heading or field name, for messages.
  let subject: String
  var statement: UnitStatement
  /// Whether the file is in the node's own format, whose prices are per kWh by definition.
  var isOwnFormat = false
}

extension PriceTable {
  private static let unitWords: Set = ["unit", "units", "uom", "einheit", "enhet", "unité", "unidad", "eenheid"]
  private static let ownTimeHeadings: Set<[String]> = [["start"], ["time"], ["timestamp"], ["unix", "seconds"]]
  private static let ownLists: Set = ["", "data", "prices"]

  /// Reads the column's heading and its cells. If they do not give the whole unit, unit fields and titles count too.
  ///
  /// - Parameter cellUnit: what the cells have beside their digits.
  func unitEvidence(for column: Int, cellUnit: String) throws(PriceFileError) -> UnitEvidence {
    var words = columns[column].heading.words + Heading(cellUnit).words
    var statement = UnitStatement(words: words)
    if statement.energy == nil || statement.money == nil {
      let titleWords = titles.map { Heading($0).words }.filter { UnitStatement(words: $0).energy != nil }
      words += try unitFields().flatMap { Heading("price \($0)").words } + titleWords.joined()
      statement = UnitStatement(words: words)
    }
    return UnitEvidence(
      subject: "the column \(name(of: column).quoted)", statement: statement, isOwnFormat: isOwnFormat(price: column))
  }

  /// The values of columns such as `unit`.
  private func unitFields() throws(PriceFileError) -> [String] {
    var units: [String] = []
    for column in columns.indices where columns[column].heading.contains(anyOf: Self.unitWords) {
      let heading = columns[column].heading
      let describesPrice = heading.words.count == 1 || heading.contains(anyOf: UnitStatement.priceWords)
      let values = Set(rows.compactMap { $0.value(column) }).sorted().filter { value in
        describesPrice ? WrittenNumber(value) == nil : UnitStatement(words: Heading(value).words).energy != nil
      }
      guard values.count <= 1 else {
        throw PriceFileError(
          "the rows have different units", set: .rows, to: values.map { "\(heading.text) = \($0)" }.quotedChoices)
      }
      units += values
    }
    return units
  }

  /// Whether the columns are `start` and `price`, or two without headings. Suppliers' files have other names, and
  /// many of them are in cents without saying so.
  private func isOwnFormat(price column: Int) -> Bool {
    if case .csv(_, hasHeadings: false) = syntax { return columns.count == 2 }
    let hasOwnTime = ownColumns.contains { other in
      Self.ownTimeHeadings.contains(columns[other].heading.words.filter { !PriceZone.isZoneWord($0) })
    }
    return hasOwnTime && columns[column].heading.words == ["price"]
      && rows.allSatisfy { Self.ownLists.contains($0.list) }
  }
}
