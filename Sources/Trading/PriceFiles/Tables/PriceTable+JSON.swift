import Foundation

extension PriceTable {
  /// Makes one table of all lists in a JSON document, or in JSON Lines. A nested field is a column with dots in its name.
  init(json text: String) throws(PriceFileError) {
    let lines = text.split(whereSeparator: \.isNewline).filter { !$0.allSatisfy(\.isWhitespace) }
    guard let root = Self.parse(text) ?? Self.parse("[\(lines.joined(separator: ","))]") else {
      throw PriceFileError("the file is not valid JSON, or is incomplete")
    }
    var collector = JSONRowCollector()
    try collector.collect(root, path: "", shared: [:])
    guard !collector.table.rows.isEmpty else {
      throw PriceFileError(
        #"the JSON has no list of prices, such as [{"start": "2026-12-24T14:00Z", "price": 0.12}]; it is "#
          + text.trimmed.quoted)
    }
    self = collector.table
  }

  private static func parse(_ text: String) -> Any? { try? JSONSerialization.jsonObject(with: Data(text.utf8)) }
}

/// Finds rows in the four shapes that price APIs use: lists of objects, lists of lists, one list for each column, and
/// objects whose keys are times.
private struct JSONRowCollector {
  private typealias Fields = [String: String]

  /// An object, split into its single values and its lists.
  private struct Members {
    var fields: Fields = [:]
    var lists: [(name: String, value: Any)] = []
  }

  private struct ColumnKey: Hashable {
    let name: String
    let isShared: Bool
  }

  private(set) var table = PriceTable(syntax: .json)
  private var positions: [ColumnKey: Int] = [:]
  private var cellCount = 0

  /// - Parameter shared: the fields of the objects around `value`.
  mutating func collect(_ value: Any, path: String, shared: [String: String]) throws(PriceFileError) {
    if let list = value as? [Any] {
      for (index, element) in list.enumerated() {
        try collect(element: element, number: index + 1, list: path, shared: shared)
      }
    } else if let object = value as? [String: Any], Self.isKeyedByTime(object) {
      for (index, time) in object.keys.sorted().enumerated() {
        var element = object[time] as? [String: Any] ?? ["value": object[time] ?? NSNull()]
        element["key"] = time
        try collect(element: element, number: index + 1, list: path, shared: shared)
      }
    } else if let object = value as? [String: Any] {
      try collect(listsOf: Self.members(of: object), path: path, shared: shared)
    }
  }

  private mutating func collect(element: Any, number: Int, list: String, shared: Fields) throws(PriceFileError) {
    if let values = element as? [Any] {
      let fields = values.enumerated().compactMap { index, value in Self.text(of: value).map { ("\(index + 1)", $0) } }
      guard fields.count == values.count else { return }
      try addRow(Fields(uniqueKeysWithValues: fields), number: number, list: list, shared: shared)
    } else if let object = element as? [String: Any] {
      let members = Self.members(of: object)
      let rowsBefore = table.rows.count
      try collect(listsOf: members, path: list, shared: shared)
      let isContainer = table.rows.count > rowsBefore && !members.fields.values.contains(where: WrittenTime.hasDate)
      if !isContainer, !members.fields.isEmpty {
        try addRow(members.fields, number: number, list: list, shared: shared)
      }
    }
  }

  private mutating func collect(listsOf members: Members, path: String, shared outer: Fields) throws(PriceFileError) {
    guard !members.lists.isEmpty else { return }
    let shared = outer.merging(members.fields) { $1 }
    guard shared.count <= PriceTable.maximumColumns else { throw PriceTable.tooLarge }
    var columns: [(name: String, values: [String])] = []
    for (name, value) in members.lists {
      if let list = value as? [Any], case let values = list.compactMap(Self.text), values.count == list.count {
        columns.append((name, values))
      } else {
        try collect(value, path: Self.path(path, name), shared: shared)
      }
    }
    try collect(columns: columns, path: path, shared: shared)
  }

  private mutating func collect(columns: [(name: String, values: [String])], path: String, shared: Fields)
    throws(PriceFileError)
  {
    guard let times = columns.first(where: { $0.values.first.map(WrittenTime.hasDate) == true }) else { return }
    let uneven = columns.first { $0.values.count != times.values.count && $0.values.contains { Double($0) != nil } }
    if let uneven {
      throw PriceFileError(
        "the list \(times.name.quoted) has \(times.values.count) entries, but \(uneven.name.quoted) has \(uneven.values.count)"
      )
    }
    let aligned = columns.filter { $0.values.count == times.values.count }
    for index in times.values.indices {
      let fields = Fields(aligned.map { ($0.name, $0.values[index]) }) { $1 }
      try addRow(fields, number: index + 1, list: path, shared: shared)
    }
  }

  private mutating func addRow(_ fields: Fields, number: Int, list: String, shared: Fields) throws(PriceFileError) {
    var cells: [String?] = []
    for (values, isShared) in [(fields, false), (shared, true)] {
      for name in values.keys.sorted() {
        let column = position(of: ColumnKey(name: name, isShared: isShared))
        cells += repeatElement(nil, count: max(0, column + 1 - cells.count))
        cells[column] = values[name]
      }
    }
    cellCount += cells.count + 1
    guard cellCount <= PriceTable.maximumCells, table.columns.count <= PriceTable.maximumColumns else {
      throw PriceTable.tooLarge
    }
    let place = list.isEmpty ? "entry \(number)" : "entry \(number) of \(list.quoted)"
    table.rows.append(PriceTable.Row(place: place, list: list, cells: cells))
  }

  private mutating func position(of key: ColumnKey) -> Int {
    if let known = positions[key] { return known }
    positions[key] = table.columns.count
    table.columns.append(PriceTable.Column(heading: Heading(key.name), isShared: key.isShared))
    return table.columns.count - 1
  }

  private static func members(of object: [String: Any], prefix: String = "") -> Members {
    var members = Members()
    for (key, value) in object.sorted(by: { $0.key < $1.key }) {
      if let text = text(of: value) {
        members.fields[prefix + key] = text
      } else if let inner = value as? [String: Any], !isKeyedByTime(inner) {
        let nested = Self.members(of: inner, prefix: "\(prefix)\(key).")
        members.fields.merge(nested.fields) { $1 }
        members.lists += nested.lists
      } else {
        members.lists.append((prefix + key, value))
      }
    }
    return members
  }

  /// Nil for a list or an object.
  private static func text(of value: Any) -> String? {
    switch value {
    case let text as String: text.trimmed
    case is NSNull: ""
    case let number as NSNumber where String(cString: number.objCType) == "c": "\(number.boolValue)"
    case let number as NSNumber: Int64(exactly: number.doubleValue).map { "\($0)" } ?? "\(number.doubleValue)"
    default: nil
    }
  }

  private static func isKeyedByTime(_ object: [String: Any]) -> Bool {
    !object.isEmpty && object.keys.allSatisfy { WrittenTime($0)?.kind == .dateAndClock }
  }

  private static func path(_ parent: String, _ name: String) -> String { parent.isEmpty ? name : "\(parent).\(name)" }
}
