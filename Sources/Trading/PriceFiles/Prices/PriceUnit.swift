/// What the numbers in a price column measure.
struct PriceUnit: Equatable, CustomStringConvertible {
  enum Energy: String {
    case kilowattHour = "kwh"
    case megawattHour = "mwh"
  }

  enum Money {
    /// Euros, dollars, kronor.
    case whole
    /// Cents, pence, öre.
    case hundredth
  }

  let money: Money
  let energy: Energy

  /// What a number in this unit is divided by to give whole currency units per kWh.
  var divisor: Double { (money == .hundredth ? 100 : 1) * (energy == .megawattHour ? 1000 : 1) }

  var description: String {
    "\(money == .hundredth ? "cents" : "whole currency units") per \(energy == .megawattHour ? "MWh" : "kWh")"
  }
}

extension PriceUnit {
  /// Reads `kWh`, `MWh`, or a full unit such as `ct/kWh` or `EUR/MWh`.
  init?(setting text: String) {
    let statement = UnitStatement(words: Heading("price \(text)").words)
    guard UnitStatement.isUnit(text), let energy = statement.energy, !statement.isUnclear else { return nil }
    self.init(money: statement.money ?? .whole, energy: energy)
  }
}

/// What a heading or another text says about the unit of a price.
struct UnitStatement {
  static let priceWords: Set = [
    "price", "prices", "preis", "strompreis", "prix", "prijs", "pris", "elpris", "precio", "preço", "prezzo", "hinta",
    "hind", "cena", "kaina", "marketprice",
  ]
  private static let perWords: Set = ["per", "pro", "je", "par", "por", "pr"]
  private static let hundredthWords: Set = [
    "c", "p", "¢", "ct", "cts", "cent", "cents", "eurocent", "eurocents", "centime", "centimes", "snt", "senti",
    "pence",
    "öre", "øre", "ore", "oere", "rp", "rappen", "gr",
  ]
  private static let currencyWords: Set = [
    "eur", "euro", "euros", "usd", "dollar", "dollars", "gbp", "chf", "sek", "nok", "dkk", "isk", "kr", "pln", "zł",
    "czk", "kč", "huf", "ron", "lei", "bgn", "uah", "try", "aud", "nzd", "cad", "sgd", "jpy", "yen", "krw", "cny",
    "inr",
    "brl", "mxn", "zar",
  ]

  private(set) var energy: PriceUnit.Energy?
  private(set) var money: PriceUnit.Money?
  /// Whether it names two units, or has an unknown word where the currency belongs. That word could mean cents.
  private(set) var isUnclear = false

  init(words: [String]) {
    var energies: Set<PriceUnit.Energy> = []
    var numerators: [String] = []
    let mentionsPrice = words.contains(where: Self.priceWords.contains)
    for (index, word) in words.enumerated() {
      guard let energy = PriceUnit.Energy(rawValue: word) else { continue }
      let numerator = words[..<index].last { !Self.perWords.contains($0) }
      let followsPer = index > 0 && Self.perWords.contains(words[index - 1])
      // "Consumption (kWh)" is an amount of energy, not a price for one.
      guard followsPer || mentionsPrice || numerator.flatMap(Self.money) != nil else { continue }
      energies.insert(energy)
      if let numerator, !Self.priceWords.contains(numerator) { numerators.append(numerator) }
    }
    // In "€ ct/kWh" the word next to the energy decides.
    let isHundredth = !numerators.isEmpty && numerators.allSatisfy(Self.hundredthWords.contains)
    let monies = isHundredth ? [.hundredth] : Set(words.compactMap(Self.money))
    let hasUnknownNumerator = numerators.contains { Self.money($0) == nil }
    // A letter on its own may be cents or pence, or the name of a zone.
    let hasLoneLetter = !isHundredth && words.contains { $0 == "c" || $0 == "p" }
    isUnclear = energies.count > 1 || monies.count > 1 || hasUnknownNumerator || hasLoneLetter
    energy = energies.count == 1 ? energies.first : nil
    money = isUnclear ? nil : monies.first
  }

  /// Whether `text` is a currency or a unit and nothing else.
  static func isUnit(_ text: String) -> Bool {
    guard text.allSatisfy({ $0.isLetter || $0.isCurrencySymbol || $0.isWhitespace || "./".contains($0) }) else {
      return false
    }
    let words = Heading(text).words.filter { !perWords.contains($0) }
    return !words.isEmpty && words.allSatisfy { money($0) != nil || PriceUnit.Energy(rawValue: $0) != nil }
  }

  private static func money(_ word: String) -> PriceUnit.Money? {
    if hundredthWords.contains(word) { return .hundredth }
    return currencyWords.contains(word) || word.first?.isCurrencySymbol == true ? .whole : nil
  }
}
