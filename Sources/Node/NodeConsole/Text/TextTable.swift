import Market
import NodeAPI

/// A table in plain text. Columns are as wide as their widest cell, counted as the terminal shows it, without colour
/// codes; a column that is empty in every row is left out.
public struct TextTable: Sendable {
  /// How a cell's text is aligned in its column.
  public enum Alignment: Sendable {
    /// At the left edge.
    case left
    /// At the right edge.
    case right
    /// With aligned decimal points.
    case decimal
  }

  /// A column's heading and alignment.
  public struct Column: Sendable, ExpressibleByStringLiteral {
    /// The heading; a table whose headings are all empty has no heading row.
    public var title: String
    /// How its cells are aligned.
    public var alignment: Alignment

    /// A column headed `title`.
    public init(_ title: String, _ alignment: Alignment = .left) {
      self.title = title
      self.alignment = alignment
    }

    /// A left-aligned column.
    public init(stringLiteral title: String) { self.init(title) }
  }

  /// One field of a row.
  public struct Cell: Sendable, ExpressibleByStringLiteral {
    /// Its text, as ``TerminalText/field(_:)`` leaves it.
    public let text: String
    /// How it looks.
    public let style: TextStyle

    /// A cell with `text`, which may come from a peer.
    public init(_ text: String, _ style: TextStyle = .plain) {
      self.text = TerminalText.field(text)
      self.style = style
    }

    /// A plain cell.
    public init(stringLiteral text: String) { self.init(text) }

    public init(_ number: some BinaryInteger, _ style: TextStyle = .plain) { self.init(String(number), style) }

    /// An exact amount, or a dash without one.
    static func price(_ micros: Int64?, _ style: TextStyle = .plain) -> Cell {
      Cell(micros.map(Decimal.format) ?? "-", style)
    }
  }

  private enum Row {
    case cells([Cell])
    case rule(Cell)
  }

  private let columns: [Column]
  private let spare: [String]
  private var rows: [Row] = []

  /// A table with the given columns and no rows.
  ///
  /// - Parameter spare: the headings of the columns that a narrow terminal does without, the least needed first.
  public init(_ columns: [Column], spare: [String] = []) {
    self.spare = spare
    self.columns = columns
  }

  /// Adds a row with one cell for each column.
  public mutating func append(_ cells: [Cell]) {
    precondition(cells.count == columns.count, "a row of \(cells.count) cells in a table of \(columns.count) columns")
    rows.append(.cells(cells))
  }

  /// Adds a row to a table of names and values.
  mutating func append(_ name: String, _ value: String, _ style: TextStyle = .plain) {
    append([Cell(name, .dim), Cell(value, style)])
  }

  /// Adds a line across all columns.
  public mutating func appendRule(_ text: String, _ style: TextStyle = .dim) {
    rows.append(.rule(Cell(text, style)))
  }

  /// The table's lines, without a line break after the last.
  ///
  /// Complexity: O(cells).
  ///
  /// - Parameter width: the terminal's columns; nil for a file or a pipe, which get everything.
  public func render(colours: Bool, width: Int? = nil) -> String {
    var shapes = columns.indices.map { shape(ofColumn: $0) }
    var shown = columns.indices.filter { shapes[$0].isUsed }
    var leftOut: [String] = []
    var below: Int?
    var neededWidth: Int { shown.reduce(-Self.gap) { $0 + shapes[$1].width + Self.gap } }
    for title in [Self.details] + spare {
      guard let width, neededWidth > width else { break }
      guard let index = shown.first(where: { columns[$0].title == title }) else { continue }
      shown.removeAll { $0 == index }
      if title == Self.details { below = index } else { leftOut.append(title) }
    }
    // What is still too wide is text, which continues on the next line.
    let excess = neededWidth - (width ?? .max / 2)
    for _ in 0..<max(0, excess) {
      let texts = shown.filter { index in
        // A word that does not fit the last column can move to the left on a line of its own.
        let longestWord = index == shown.last ? 0 : min(shapes[index].longestWord, Self.longestKeptWord)
        return columns[index].alignment == .left && shapes[index].width > max(Self.narrowest, longestWord)
      }
      if let widest = texts.max(by: { shapes[$0].width < shapes[$1].width }) { shapes[widest].width -= 1 }
    }
    var lines: [String] = []
    if columns.contains(where: { !$0.title.isEmpty }) {
      lines.append(line(columns.map { Cell($0.title, .dim) }, shown: shown, shapes: shapes, colours: colours))
    }
    for row in rows {
      switch row {
      case .cells(let cells):
        if let width, excess > 0 {
          lines += wrappedLines(cells, shown: shown, shapes: shapes, width: width, colours: colours)
        } else {
          lines.append(line(cells, shown: shown, shapes: shapes, colours: colours))
        }
        if let below, let width, !cells[below].text.isEmpty {
          lines += Self.indentedLines(cells[below].text, width: width)
        }
      case .rule(let cell): lines.append(cell.style.apply(to: cell.text, colours: colours))
      }
    }
    if !leftOut.isEmpty {
      let advice = "Widen the terminal to see \(leftOut.joined(separator: ", "))."
      lines.append(TextStyle.dim.apply(to: advice, colours: colours))
    }
    return lines.joined(separator: "\n")
  }

  /// A column's width, and how much of it is right of the decimal point, including the point.
  private struct Shape {
    var isUsed = false
    var width = 0
    var fraction = 0
    var longestWord = 0
  }

  private func shape(ofColumn index: Int) -> Shape {
    var shape = Shape()
    var whole = 0
    for case .cells(let cells) in rows {
      let text = cells[index].text
      shape.isUsed = shape.isUsed || !text.isEmpty
      if columns[index].alignment == .decimal {
        let fraction = Self.fractionWidth(text)
        shape.fraction = max(shape.fraction, fraction)
        whole = max(whole, TerminalText.width(text) - fraction)
      } else {
        whole = max(whole, TerminalText.width(text))
        shape.longestWord = text.split(separator: " ").map { TerminalText.width(String($0)) }.reduce(
          shape.longestWord, max)
      }
    }
    shape.width = max(whole + shape.fraction, TerminalText.width(columns[index].title))
    return shape
  }

  private func line(_ cells: [Cell], shown: [Int], shapes: [Shape], colours: Bool) -> String {
    var out = ""
    var pending = 0
    for index in shown {
      let cell = cells[index]
      let free = shapes[index].width - TerminalText.width(cell.text)
      var after = 0
      switch columns[index].alignment {
      case .left: after = free
      case .right: break
      case .decimal:
        let isNumber = cell.text.utf8.first.map { $0.isDigit || $0 == 0x2D } ?? false
        after = isNumber ? shapes[index].fraction - Self.fractionWidth(cell.text) : 0
      }
      if !cell.text.isEmpty {
        out += String(repeating: " ", count: pending + free - after)
        out += cell.style.apply(to: cell.text, colours: colours)
        pending = after + Self.gap
      } else {
        pending += free + Self.gap
      }
    }
    return out
  }

  private static func fractionWidth(_ text: String) -> Int {
    text.firstIndex(of: ".").map { text.distance(from: $0, to: text.endIndex) } ?? 0
  }

  /// A row whose cells continue on further lines.
  private func wrappedLines(_ cells: [Cell], shown: [Int], shapes: [Shape], width: Int, colours: Bool) -> [String] {
    var parts = zip(cells, shapes).map { cell, shape in
      TextWrap.lines(of: cell.text, width: shape.width).flatMap { Self.cut($0, to: shape.width) }
    }
    var below: [String] = []
    if let last = shown.last {
      let whole = TextWrap.lines(of: cells[last].text, width: shapes[last].width)
      parts[last] = Array(whole.prefix { TerminalText.width($0) <= shapes[last].width })
      let rest = whole.dropFirst(parts[last].count).joined(separator: " ")
      below = rest.isEmpty ? [] : Self.indentedLines(rest, width: width)
    }
    let height = shown.map { parts[$0].count }.reduce(1, max)
    let lines = (0..<height).map { number in
      let row = zip(cells, parts).map { Cell(number < $1.count ? $1[number] : "", $0.style) }
      return line(row, shown: shown, shapes: shapes, colours: colours)
    }
    return lines + below
  }

  /// Text below its row. A command stays whole, so that it can be pasted. Anything else that is wider than the terminal
  /// is cut, since the terminal would continue it where a row begins.
  private static func indentedLines(_ text: String, width: Int) -> [String] {
    let room = max(narrowest, width - 2)
    let lines = TextWrap.lines(of: text, width: room).flatMap { TextWrap.isCommand($0) ? [$0] : cut($0, to: room) }
    return lines.map { "  " + $0 }
  }

  /// Cuts text into parts of at most `width` columns, wherever that falls.
  private static func cut(_ text: String, to width: Int) -> [String] {
    var parts = [""]
    var used = 0
    for character in text {
      let columns = TerminalText.width(String(character))
      if used > 0, used + columns > width {
        parts.append("")
        used = 0
      }
      parts[parts.count - 1].append(character)
      used += columns
    }
    return parts
  }

  /// A longer word is no word, and must not push the other columns off the screen.
  private static let longestKeptWord = 32
  private static let narrowest = 16
  private static let gap = 2
  /// The heading of free text, which moves below its row where there is no room beside it.
  private static let details = "DETAILS"
}
