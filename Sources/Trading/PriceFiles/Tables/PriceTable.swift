import Foundation

/// The rows and columns of a CSV or JSON file, still as text.
struct PriceTable {
  enum Syntax: Equatable {
    case csv(separator: Unicode.Scalar, hasHeadings: Bool)
    case json
  }

  struct Column {
    let heading: Heading
    /// Whether it is a JSON field outside the list, such as `unit`, which all rows of the list share.
    var isShared = false
  }

  struct Row {
    /// Where it is in the file, such as `line 7`.
    let place: String
    /// The path of the JSON list that it is in; empty for CSV.
    var list = ""
    var cells: [String?]

    /// Nil if the row has no such field.
    subscript(column: Int) -> String? { column < cells.count ? cells[column] : nil }

    /// Nil also if the cell is empty or says that there is no value.
    func value(_ column: Int) -> String? { self[column].flatMap { PriceTable.isPlaceholder($0) ? nil : $0 } }
  }

  /// Enough for a year of quarter-hours with a hundred columns.
  static let maximumCells = 4_000_000
  static let maximumColumns = 1000
  static let tooLarge = PriceFileError(
    "the file has more than \(maximumColumns) columns or \(maximumCells) values: keep only the coming days in it")

  private static let sampleSize = 20
  private static let placeholders: Set = ["", "-", "--", "n/e", "n/a", "#n/a", "na", "nan", "null", "none"]

  let syntax: Syntax
  /// The lines above the headings.
  var titles: [String] = []
  var columns: [Column] = []
  var rows: [Row] = []

  static func isPlaceholder(_ cell: String) -> Bool { cell.utf8.count <= 4 && placeholders.contains(cell.lowercased()) }

  /// The columns that belong to the rows themselves.
  var ownColumns: [Int] { columns.indices.filter { !columns[$0].isShared } }

  func name(of column: Int) -> String { columns[column].heading.text }

  func choices(_ candidates: [Int]) -> String { candidates.map(name).quotedChoices }

  /// The first values of a column, which show what kind of column it is.
  func samples(of column: Int) -> [String] {
    var samples: [String] = []
    for row in rows {
      if let value = row.value(column) { samples.append(value) }
      if samples.count == Self.sampleSize { break }
    }
    return samples
  }

  /// Whether at least half of the samples pass a test. A damaged cell is then reported as such, instead of making
  /// the reader choose another column.
  func mostSamples(of column: Int, satisfy test: (String) -> Bool) -> Bool {
    let samples = samples(of: column)
    return !samples.isEmpty && 2 * samples.count(where: test) >= samples.count
  }

  func isConstant(_ column: Int) -> Bool { rows.allSatisfy { $0[column] == rows[0][column] } }

  /// The column that a setting names: by its heading, by its number or some words of its heading in CSV, or by the
  /// end of its path in JSON.
  func column(named name: String, by setting: PriceFormat.Setting) throws(PriceFileError) -> Int {
    let wanted = name.lowercased()
    var matches = columns.indices.filter { self.name(of: $0).lowercased() == wanted }
    if matches.isEmpty, syntax == .json {
      matches = columns.indices.filter { self.name(of: $0).lowercased().hasSuffix(".\(wanted)") }
    } else if matches.isEmpty, let number = Int(name) {
      matches = columns.indices.filter { $0 + 1 == number }
    } else if matches.isEmpty {
      let words = Heading(name).words
      matches = columns.indices.filter { !words.isEmpty && columns[$0].heading.words.contains(words) }
    }
    if matches.contains(where: { !columns[$0].isShared }) { matches.removeAll { columns[$0].isShared } }
    if matches.count == 1 { return matches[0] }
    let problem = matches.isEmpty ? "is not in the file" : "matches \(matches.count) columns"
    let candidates = choices(matches.isEmpty ? Array(columns.indices) : matches)
    let byNumber = syntax == .json ? "" : ", or the column's number"
    throw PriceFileError(
      "the column \(name.quoted) in \(setting.name) \(problem): use \(candidates)\(byNumber)", settings: [setting])
  }

  mutating func apply(_ filter: PriceFormat.RowFilter) throws(PriceFileError) {
    let column = try column(named: filter.column, by: .rows)
    let wanted = filter.value.lowercased()
    let kept = rows.filter { $0[column]?.lowercased() == wanted }
    guard !kept.isEmpty else {
      let values = rows.compactMap { $0[column] }.quotedChoices
      throw PriceFileError(
        "no row has \(filter.value.quoted) in \(name(of: column).quoted)", set: .rows,
        to: "one of its values, \(values)")
    }
    rows = kept
  }
}
