import Foundation

/// A column's heading or a field's name, split into words so that units and zones can be recognized in it.
struct Heading {
  let text: String
  /// In lowercase. `SpotPriceEUR/MWh` has the words `spot`, `price`, `eur`, `per` and `mwh`.
  let words: [String]

  init(_ text: String) {
    self.text = text
    // The capitals in these two would otherwise start new words.
    let spaced = ["kwh", "mwh"].reduce(text) {
      $0.replacingOccurrences(of: $1, with: " \($1) ", options: .caseInsensitive)
    }
    let characters = Array(spaced)
    var words: [String] = []
    var word = ""
    func endWord() {
      if !word.isEmpty { words.append(word.lowercased()) }
      word = ""
    }
    for (index, character) in characters.enumerated() {
      if character.isLetter || character.isNumber {
        if Self.startsWord(at: index, in: characters) { endWord() }
        word.append(character)
      } else if character == "€", ["c", "ct"].contains(word.lowercased()) {
        word = "cent"
        endWord()
      } else {
        endWord()
        if character == "/" { words.append("per") }
        if character.isCurrencySymbol { words.append(String(character)) }
      }
    }
    endWord()
    self.words = words
  }

  func contains(anyOf vocabulary: Set<String>) -> Bool { words.contains(where: vocabulary.contains) }

  /// Whether a capital starts a word of a name in camel case, as in `startsAt` or `UTCTime`.
  private static func startsWord(at index: Int, in characters: [Character]) -> Bool {
    guard index > 0, characters[index].isUppercase else { return false }
    let isBeforeLowercase = index + 1 < characters.count && characters[index + 1].isLowercase
    return characters[index - 1].isLowercase || isBeforeLowercase
  }
}
