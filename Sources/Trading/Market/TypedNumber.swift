/// Numbers with a decimal point or a decimal comma.
package enum TypedNumber {
  /// The millionths that `text` means. `2,100.00` is clear, but `2,100` is refused: it is two thousand for some and two for others.
  package static func micros(_ text: Substring) -> Int64? {
    if text.wholeMatch(of: /[1-9][0-9]{0,2}(,[0-9]{3})+\.[0-9]+/) != nil {
      return Decimal.parse(text.filter { $0 != "," })
    }
    let parts = text.split(separator: ",", omittingEmptySubsequences: false)
    guard parts.count == 2 else { return Decimal.parse(text) }
    guard parts.allSatisfy(\.isDigits), parts[1].count != 3 || parts[0] == "0" else { return nil }
    return Decimal.parse(parts.joined(separator: ".")[...])
  }
}
