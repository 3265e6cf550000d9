import Invoicing
import Market
import NodeCrypto
import Records
import YAMLErrors
import Yams

/// The settings under `invoice`, checked.
extension InvoiceSettings {
  init(_ layers: ConfigurationLayers) throws(ConfigurationError) {
    self.init()
    seller = BusinessDetails(
      name: try layers.value(Keys.name, Self.line),
      address: try layers.value(Keys.address, Self.line),
      country: try layers.value(Keys.country, Self.country),
      taxID: try layers.value(Keys.taxID, Self.line))
    taxBasisPoints = try layers.required(Keys.taxPercent, Self.basisPoints)
    taxExemption = try layers.value(Keys.taxExemption) { Self.text($0, maximumBytes: TaxTreatment.maximumReasonBytes) }
    dueDays = try layers.number(Keys.dueDays).map { Int($0) } ?? dueDays
    note = try layers.value(Keys.note) { Field.isLine($0, atMost: Invoice.maximumNoteBytes) ? $0 : nil } ?? ""

    for (month, rate) in try layers.values(Keys.exchangeRates, Self.exchangeRate) {
      guard exchangeRates.updateValue(rate, forKey: month) == nil else {
        let location = layers[Keys.exchangeRates]?.location
        throw .unusable(location: location, reason: "\(Keys.exchangeRates.name) lists \(month) twice")
      }
    }
    for (index, text) in (layers[Keys.customers]?.texts ?? []).enumerated() {
      let entry = try CustomerEntry(text, position: index + 1, location: layers[Keys.customers]?.location)
      try addCustomer(entry)
    }
  }

  private mutating func addCustomer(_ entry: CustomerEntry) throws(ConfigurationError) {
    let aNode = "a node id of 64 hexadecimal digits that is not used in another entry"
    let parsed = try entry.value(.node, allowed: aNode) { NodeID(hex: $0.lowercased()) }
    guard let node = parsed, customers[node] == nil else { throw entry.refusal(of: .node, allowed: aNode) }
    let details = BusinessDetails(
      name: try entry.value(.name, allowed: Keys.aLine, Self.line),
      address: try entry.value(.address, allowed: Keys.aLine, Self.line),
      country: try entry.value(.country, allowed: Country.allowed, Self.country),
      taxID: try entry.value(.taxID, allowed: Keys.aLine, Self.line))
    let aTreatment = "a percentage above 0, reverse-charge, outside-scope, or exempt if invoice.tax_exemption is set"
    let tax = try entry.value(.tax, allowed: aTreatment, treatment)
    customers[node] = CustomerOverride(details: details, tax: tax)
  }

  // MARK: Values

  private static func line(_ text: String) -> String? {
    Field.isLine(text, atMost: InvoiceParty.maximumTextBytes) ? text : nil
  }

  private static func text(_ text: String, maximumBytes: Int) -> String? {
    Field.isLine(text, atMost: maximumBytes) && !text.allSatisfy(\.isWhitespace) ? text : nil
  }

  private static func country(_ text: String) -> Country? { Country(text.uppercased()) }

  /// Hundredths of a percent, from a percentage with at most two decimals.
  private static func basisPoints(_ text: String) -> Int64? {
    Decimal.basisPoints(percent: text).flatMap { (0...10_000).contains($0) ? $0 : nil }
  }

  private func treatment(_ text: String) -> TaxTreatment? {
    switch text {
    case "reverse-charge": .reverseCharge
    case "outside-scope": .outsideScope
    case "exempt": taxExemption.map { .exempt(reason: $0) }
    default: Self.basisPoints(text).flatMap { $0 > 0 ? .standard(basisPoints: $0) : nil }
    }
  }

  /// Reads `2026-12 0.92 EUR from ECB`.
  private static func exchangeRate(_ line: String) -> (Month, ExchangeRate)? {
    let words = line.split(separator: " ", maxSplits: 4).map(String.init)
    guard words.count == 5, words[3] == "from", ExchangeRate.isCurrencyCode(words[2]),
      let month = Month(words[0]),
      let micros = Decimal.parse(words[1]), ExchangeRate.allowedMicros.contains(micros),
      let source = text(words[4], maximumBytes: ExchangeRate.maximumSourceBytes)
    else { return nil }
    return (month, ExchangeRate(currency: words[2], micros: micros, source: source))
  }

  // MARK: Keys

  enum Keys {
    fileprivate static let aLine = "one line of at most 200 bytes"

    static let name = ConfigurationKey.live(
      "invoice.name", allowed: aLine, "Your name, as shown on invoices and to counterparties")
    static let address = ConfigurationKey.live("invoice.address", allowed: aLine, "Your postal address")
    static let country = ConfigurationKey.live(
      "invoice.country", allowed: Country.allowed, "The country in which you are established")
    static let taxID = ConfigurationKey.live("invoice.tax_id", allowed: aLine, "Your VAT or tax number")
    static let taxPercent = ConfigurationKey.live(
      "invoice.tax_percent", standard: "0", allowed: "0 to 100, with at most 2 decimals",
      "The tax rate, in percent, that your prices include")
    static let taxExemption = ConfigurationKey.live(
      "invoice.tax_exemption", allowed: aLine, "The reason why you charge no VAT, if the rate is 0")
    static let dueDays = ConfigurationKey.live(
      "invoice.due_days", in: 0...365, standard: 14, "The number of days until an invoice is due")
    static let note = ConfigurationKey.live(
      "invoice.note", allowed: "one line of at most 500 bytes",
      "Text to print on every invoice, such as a company registration number")
    static let exchangeRates = ConfigurationKey.live(
      "invoice.exchange_rates", kind: .list, allowed: "a list of lines such as: 2026-12 0.92 EUR from ECB",
      "The exchange rate from the market's currency to your national currency, for each billing month")
    static let customers = ConfigurationKey.live(
      "invoice.customers", kind: .list,
      allowed: "a list of entries with node and any of name, address, country, tax_id and tax",
      "Customer details and tax treatments that override what customers provide")

    static let all = [name, address, country, taxID, taxPercent, taxExemption, dueDays, note, exchangeRates, customers]
  }
}

/// One entry of `invoice.customers`.
private struct CustomerEntry {
  enum Field: String, CaseIterable {
    case node, name, address, country, tax
    case taxID = "tax_id"
  }

  private let position: Int
  private let location: String?
  private var texts: [Field: String] = [:]

  /// Reads an entry from its YAML text.
  init(_ text: String, position: Int, location: String?) throws(ConfigurationError) {
    self.position = position
    self.location = location
    let key = InvoiceSettings.Keys.customers
    let name = "entry \(position) of \(key.name)"
    guard YAMLAliases.excess(in: text) == nil, let mapping = (try? Yams.compose(yaml: text))?.mapping else {
      throw .value(name: name, location: location, value: text, allowed: key.allowed)
    }
    for (label, value) in mapping {
      guard let field = label.string.flatMap(Field.init), let text = value.scalar?.string else {
        let allowed = "one value each for " + Field.allCases.map(\.rawValue).joined(separator: ", ")
        throw .value(name: "a key in \(name)", location: location, value: label.string ?? "", allowed: allowed)
      }
      texts[field] = text
    }
  }

  /// The value of a field; nil without one. `read` returns nil for text that is not allowed.
  func value<Value>(_ field: Field, allowed: String, _ read: (String) -> Value?) throws(ConfigurationError) -> Value? {
    guard let text = texts[field] else { return nil }
    guard let value = read(text) else { throw refusal(of: field, allowed: allowed) }
    return value
  }

  func refusal(of field: Field, allowed: String) -> ConfigurationError {
    let name = "\(field.rawValue) in entry \(position) of \(InvoiceSettings.Keys.customers.name)"
    return .value(name: name, location: location, value: texts[field] ?? "", allowed: allowed)
  }
}
