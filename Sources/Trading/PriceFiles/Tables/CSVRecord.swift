/// One record of a CSV file (RFC 4180), with the blanks around each field removed.
struct CSVRecord {
  /// The line on which it starts.
  let line: Int
  var fields: [String] = []

  /// The number of fields up to the last one that is not empty.
  var filledWidth: Int { fields.lastIndex { !$0.isEmpty }.map { $0 + 1 } ?? 0 }

  /// The records of `text`, without empty ones and comment lines.
  ///
  /// - Parameter limit: stops after this many records.
  static func all(in text: String, separator: Unicode.Scalar, limit: Int = .max) throws(PriceFileError) -> [CSVRecord] {
    var reader = Reader(rest: text.unicodeScalars[...], separator: separator)
    var records: [CSVRecord] = []
    var cells = 0
    while !reader.rest.isEmpty, records.count < limit {
      let record = try reader.record()
      guard record.filledWidth > 0 else { continue }
      cells += record.fields.count
      guard cells <= PriceTable.maximumCells else { throw PriceTable.tooLarge }
      records.append(record)
    }
    return records
  }

  private struct Reader {
    var rest: Substring.UnicodeScalarView
    let separator: Unicode.Scalar
    var line = 1

    mutating func record() throws(PriceFileError) -> CSVRecord {
      var record = CSVRecord(line: line)
      if rest.starts(with: "# ".unicodeScalars) {
        rest = rest.drop { !Self.isLineEnd($0) }
      } else {
        repeat {
          guard record.fields.count < PriceTable.maximumColumns else { throw PriceTable.tooLarge }
          record.fields.append(try field())
        } while accept(separator)
      }
      _ = accept("\r")
      _ = accept("\n")
      line += 1
      return record
    }

    private mutating func field() throws(PriceFileError) -> String {
      var field = String.UnicodeScalarView()
      while accept(" ") {}
      if accept("\"") { field = try quotedText() }
      while let next = rest.first, next != separator, !Self.isLineEnd(next) { field.append(rest.removeFirst()) }
      return String(field).trimmed
    }

    private mutating func quotedText() throws(PriceFileError) -> String.UnicodeScalarView {
      let firstLine = line
      var text = String.UnicodeScalarView()
      while let next = rest.popFirst() {
        if next == "\"", !accept("\"") { return text }
        if next == "\n" { line += 1 }
        if next != "\r" { text.append(next == "\n" ? " " : next) }
      }
      throw PriceFileError("the quotation mark in line \(firstLine) is never closed")
    }

    private mutating func accept(_ scalar: Unicode.Scalar) -> Bool {
      guard rest.first == scalar else { return false }
      rest.removeFirst()
      return true
    }

    private static func isLineEnd(_ scalar: Unicode.Scalar) -> Bool { scalar == "\n" || scalar == "\r" }
  }
}
