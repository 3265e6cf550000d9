extension PriceTable {
  /// The comma is last because it also occurs inside numbers and dates.
  private static let separators: [Unicode.Scalar] = [";", "\t", "|", ","]
  /// How far into a file the first price is looked for. A day of quarter-hours without prices fits.
  private static let searchedRecords = 200
  private static let maximumLines = 500_000
  private static let maximumLineBytes = 100_000

  /// Finds the separator, the headings and the rows. Titles above the headings and notes below the rows are left out.
  init(csv text: String) throws(PriceFileError) {
    try Self.checkSize(of: text)
    var damage: PriceFileError?
    for separator in Self.separators {
      let beginning: [CSVRecord]
      do {
        beginning = try CSVRecord.all(in: text, separator: separator, limit: Self.searchedRecords)
      } catch {
        damage = error
        continue
      }
      guard let first = Self.firstRow(in: beginning) else { continue }
      try self.init(records: CSVRecord.all(in: text, separator: separator), firstRow: first, separator: separator)
      return
    }
    let firstLine = String(text.trimmed.prefix { !$0.isNewline })
    throw damage
      ?? PriceFileError(
        "no line has a time and a price, such as \"2026-12-24T14:00Z,0.12\"; the file starts with \(firstLine.quoted)")
  }

  private init(records: [CSVRecord], firstRow: Int, separator: Unicode.Scalar) throws(PriceFileError) {
    var above = records[..<firstRow].filter { !$0.fields[0].hasPrefix("sep=") }
    let headingRecords = Self.takeHeadings(from: &above)
    var body = records[firstRow...].filter { record in !headingRecords.contains { $0.fields == record.fields } }
    while let last = body.last, Self.isFooter(last) { body.removeLast() }

    self.init(syntax: .csv(separator: separator, hasHeadings: !headingRecords.isEmpty))
    titles = above.map { $0.fields.joined(separator: " ") }
    let width = (headingRecords.isEmpty ? body : headingRecords).map(\.filledWidth).max() ?? 0
    columns = (0..<width).map { column in
      let parts = headingRecords.compactMap { $0.fields.dropFirst(column).first }.filter { !$0.isEmpty }
      return Column(heading: Heading(parts.isEmpty ? "\(column + 1)" : parts.joined(separator: " ")))
    }
    // A field too many or too few moves the price into another column.
    let usualWidth = body.map(\.filledWidth).filter { $0 <= width }.sorted().middle ?? width
    let usualCount = body.map(\.fields.count).sorted().middle ?? width
    for record in body {
      let isTooLong = record.filledWidth > min(width, usualCount)
      guard !isTooLong, record.fields.count >= usualWidth else {
        let hint = isTooLong && separator == "," ? "; a number with a comma needs quotation marks" : ""
        throw PriceFileError(
          "line \(record.line) has the wrong number of fields: \(record.fields.count) instead of \(usualWidth)\(hint)")
      }
      rows.append(Row(place: "line \(record.line)", cells: record.fields))
    }
  }

  /// Refuses a file that cannot be a price table before it is parsed once for each separator.
  private static func checkSize(of text: String) throws(PriceFileError) {
    let lineEnds = [UInt8(ascii: "\n"), UInt8(ascii: "\r")]
    let lines = text.utf8.split(maxSplits: 2 * maximumLines, omittingEmptySubsequences: false) { lineEnds.contains($0) }
    // Windows ends each line with two characters.
    guard lines.count <= 2 * maximumLines, lines.allSatisfy({ $0.count <= maximumLineBytes }) else {
      throw PriceFileError(
        "the file has more than \(maximumLines) lines, or one of more than \(maximumLineBytes) bytes")
    }
  }

  /// The position of the first row of data.
  private static func firstRow(in records: [CSVRecord]) -> Int? {
    for (index, record) in records.enumerated() {
      let dateColumn = record.fields.firstIndex(where: WrittenTime.hasDate)
      let numbers = record.fields.count { WrittenNumber($0) != nil && !WrittenTime.hasDate($0) }
      let hasSplitDate = numbers > 3 && WrittenTime.hasDate(record.fields.prefix(3).joined(separator: " "))
      if hasSplitDate { return index }
      guard let dateColumn, numbers > 0 else { continue }
      // Rows without a readable price may come first.
      let heading = records[..<index].lastIndex { !WrittenTime.hasDate($0.fields.dropFirst(dateColumn).first ?? "") }
      return heading.map { $0 + 1 } ?? 0
    }
    return nil
  }

  /// Removes the headings from the records above the data: one record, or two if the units have a row of their own.
  private static func takeHeadings(from above: inout [CSVRecord]) -> [CSVRecord] {
    guard let last = above.last, last.filledWidth > 1 else { return [] }
    above.removeLast()
    let isUnitRow = last.fields[0].isEmpty || last.fields.contains { PriceUnit(setting: $0) != nil }
    guard isUnitRow, let names = above.last, names.filledWidth >= last.filledWidth else { return [last] }
    above.removeLast()
    return [names, last]
  }

  /// Whether a record at the end is a note or a total. One that starts with a digit may be a row that was cut short.
  private static func isFooter(_ record: CSVRecord) -> Bool {
    let startsWithDigit = record.fields[0].first?.isNumber == true
    return !startsWithDigit && !record.fields.contains(where: WrittenTime.hasDate)
  }
}

extension Array {
  fileprivate var middle: Element? { isEmpty ? nil : self[count / 2] }
}
