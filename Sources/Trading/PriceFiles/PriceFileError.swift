import Market
import NodeAPI

/// Why a price file was refused, and which settings would make it readable.
package struct PriceFileError: Error, Equatable, CustomStringConvertible {
  package let description: String
  /// The settings to add or correct; empty if the file itself has to change.
  package let settings: [PriceFormat.Setting]

  init(_ description: String, settings: [PriceFormat.Setting] = []) {
    self.description = description
    self.settings = settings
  }

  /// A refusal that ends with "set SETTING to CHOICES".
  init(_ problem: String, set setting: PriceFormat.Setting, to choices: String) {
    self.init("\(problem): set \(setting.name) to \(choices)", settings: [setting])
  }

  /// Runs two independent steps and reports the errors of both, so that the owner can add all settings at once.
  static func both<First, Second>(
    _ first: () throws(PriceFileError) -> First, _ second: () throws(PriceFileError) -> Second
  ) throws(PriceFileError) -> (First, Second) {
    switch (Result(catching: first), Result(catching: second)) {
    case (.success(let first), .success(let second)):
      return (first, second)
    case (.failure(let first), .failure(let second)):
      throw PriceFileError("\(first). Also, \(second)", settings: first.settings + second.settings)
    case (.failure(let error), _), (_, .failure(let error)):
      throw error
    }
  }
}

extension String {
  /// Text from a file as a message quotes it: short, and without control characters.
  var quoted: String { "\"\(TerminalText.clean(excerpt))\"" }
}

extension Sequence<String> {
  private static var maximumChoices: Int { 24 }

  /// The distinct texts in their order, such as `"a", "b" or "c"`.
  var quotedChoices: String {
    let choices = distinct()
    var shown = choices.prefix(Self.maximumChoices).map(\.quoted)
    if choices.count > shown.count { shown.append("\(choices.count - shown.count) more") }
    guard let last = shown.popLast() else { return "nothing" }
    return shown.isEmpty ? last : "\(shown.joined(separator: ", ")) or \(last)"
  }
}
