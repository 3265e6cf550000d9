import CommandSupport
import NodeAPI
import Renting

/// The values of `provide --price`.
struct TypedPrices {
  /// Whether the owner wants to sell no firm hours.
  let isNone: Bool
  private var general: Int64?
  private var byClass: [String: Int64] = [:]

  init(_ texts: [String], currency: String) throws {
    isNone = texts == [StandingOfferDocument.noPrice]
    for text in texts where !isNone {
      let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      let micros = try Self.micros(parts[parts.count - 1], named: "--price", currency: currency)
      let former = parts.count == 2 ? byClass.updateValue(micros, forKey: parts[0]) : general
      guard former == nil else { throw CommandFailure("--price \(text) is the second price for the same GPUs") }
      if parts.count == 1 { general = micros }
    }
  }

  /// Reads an amount, which may have the sign or the code of the market's currency.
  static func micros(_ text: String, named name: String, currency: String) throws -> Int64 {
    let marks = [currency] + (["USD": ["$"], "USDC": ["$"], "EUR": ["€"], "GBP": ["£"]][currency] ?? [])
    let bare = marks.reduce(text.uppercased()) { $0.replacing($1, with: "") }.filter { !$0.isWhitespace }
    return try LaunchOptions.amount(bare == text.uppercased() ? text : bare, name)
  }

  var isEmpty: Bool { !isNone && general == nil && byClass.isEmpty }

  /// Throws if a price names a class that is not among the machine's.
  func check(against classes: [String]) throws {
    if let unknown = byClass.keys.sorted().first(where: { !classes.contains($0) }) {
      throw CommandFailure("the class in --price", is: unknown, allowed: classes.joined(separator: ", "))
    }
  }

  func micros(for gpuClass: String) -> Int64? { byClass[gpuClass] ?? general }
}
