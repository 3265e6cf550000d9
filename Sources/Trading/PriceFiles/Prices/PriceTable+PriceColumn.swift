import Foundation

extension PriceTable {
  /// Determines the column with the prices, and drops the JSON entries that do not have it.
  mutating func selectPriceColumn(format: PriceFormat) throws(PriceFileError) -> Int {
    let column: Int
    if let name = format.column, let field = selectList(path: name) {
      column = field
    } else if let name = format.column {
      column = try self.column(named: name, by: .column)
    } else {
      column = try onlyPriceColumn(format: format)
    }
    let lists = Set(rows.filter { $0[column] != nil }.map(\.list))
    rows.removeAll { !lists.contains($0.list) }
    guard !rows.isEmpty else { throw PriceFileError("the column \(name(of: column).quoted) has no prices") }
    return column
  }

  /// Keeps only the JSON list that a path such as `today.total` names, and returns the column of the path's field.
  private mutating func selectList(path: String) -> Int? {
    let plainPath = ["$.", "[]", "[*]"].reduce(path) { $0.replacingOccurrences(of: $1, with: "") }.lowercased()
    for column in ownColumns where syntax == .json {
      let field = name(of: column).lowercased()
      guard ".\(plainPath)".hasSuffix(".\(field)"), plainPath != field else { continue }
      let selected = rows.filter { ".\($0.list.lowercased()).\(field)".hasSuffix(".\(plainPath)") }
      guard !selected.isEmpty else { continue }
      rows = selected
      return column
    }
    return nil
  }

  /// The price column, if only one column can be it.
  private func onlyPriceColumn(format: PriceFormat) throws(PriceFileError) -> Int {
    var timeColumns: [Int] = []
    for name in format.timeColumns ?? [] { timeColumns.append(try column(named: name, by: .time)) }
    if let name = format.periodColumn { timeColumns.append(try column(named: name, by: .period)) }

    var candidates = ownColumns.filter { !timeColumns.contains($0) && (holdsNumbers($0) || isLabelledAsPrice($0)) }
    // Exports may end with blank columns for markets that were not requested. A column of dashes is different: it
    // may be the owner's, with prices that are not published yet.
    while candidates.count > 1, let last = candidates.last, syntax != .json, isBlank(last) { candidates.removeLast() }
    if candidates.count == 1 { return candidates[0] }

    let priceLike = candidates.filter(mentionsMoney)
    if priceLike.count == 1, isLabelledAsPrice(priceLike[0]), rows.allSatisfy({ $0[priceLike[0]] != nil }) {
      return priceLike[0]
    }
    guard !candidates.isEmpty else {
      throw PriceFileError("none of the columns \(choices(ownColumns)) has numbers that could be prices")
    }
    throw PriceFileError("several columns could hold the price", set: .column, to: choices(candidates))
  }

  private func holdsNumbers(_ column: Int) -> Bool {
    mostSamples(of: column) { WrittenNumber($0) != nil && !WrittenTime.hasDate($0) }
  }

  private func isBlank(_ column: Int) -> Bool { rows.allSatisfy { ($0[column] ?? "").isEmpty } }

  /// Whether the heading is just "price", or has a unit such as EUR/MWh.
  private func isLabelledAsPrice(_ column: Int) -> Bool {
    let words = columns[column].heading.words
    return words.count == 1 && UnitStatement.priceWords.contains(words[0]) || UnitStatement(words: words).energy != nil
  }

  private func mentionsMoney(_ column: Int) -> Bool {
    let heading = columns[column].heading
    return isLabelledAsPrice(column) || heading.contains(anyOf: UnitStatement.priceWords)
  }
}
