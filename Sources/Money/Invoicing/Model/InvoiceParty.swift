import Market
import NodeCrypto

/// The seller or the customer, as an invoice names it.
public struct InvoiceParty: Hashable, Sendable {
  /// The longest name, address or tax id, in bytes.
  public static let maximumTextBytes = 200

  /// The key that its node had when the invoice was issued.
  public internal(set) var node: NodeID
  /// Its legal name.
  public let name: String
  /// Its postal address, on one line.
  public let address: String
  /// Where it is established.
  public let country: Country
  /// Its VAT number or other tax number. Only a customer's may be empty.
  public let taxID: String

  /// The tax id without spaces and punctuation, if it has the form of a VAT number of the party's country.
  var vatNumber: String? {
    let compact = taxID.uppercased().filter { !" .-".contains($0) }
    let nationalPart = compact.dropFirst(2)
    let isWellFormed =
      compact.hasPrefix(country.vatPrefix) && (2...13).contains(nationalPart.count)
      && nationalPart.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) }
      && nationalPart.contains(where: \.isNumber)
    return isWellFormed ? compact : nil
  }
}

/// A country, by its ISO 3166-1 alpha-2 code.
public struct Country: Hashable, Sendable, CustomStringConvertible {
  /// The form that is allowed, for an error.
  public static let allowed = "a country's two-letter ISO 3166 code, such as DE"

  private static let euroArea: Set<String> = [
    "AT", "BE", "BG", "CY", "DE", "EE", "ES", "FI", "FR", "GR", "HR", "IE", "IT", "LT", "LU", "LV", "MT", "NL", "PT",
    "SI", "SK",
  ]
  private static let otherEUCurrencies = ["CZ": "CZK", "DK": "DKK", "HU": "HUF", "PL": "PLN", "RO": "RON", "SE": "SEK"]

  /// Two capital letters.
  public let code: String

  /// The country with a code in capital letters; nil if there is none.
  public init?(_ code: String) {
    guard Region.isCountry(code) else { return nil }
    self.code = code
  }

  /// Its code.
  public var description: String { code }

  /// The national currency of a member state of the EU; nil for any other country.
  var euCurrency: String? { Self.euroArea.contains(code) ? "EUR" : Self.otherEUCurrencies[code] }

  var isInEU: Bool { euCurrency != nil }

  /// Greece is the one member state whose VAT numbers do not start with its ISO code.
  var vatPrefix: String { code == "GR" ? "EL" : code }
}
