import Market

/// How VAT applies to a sale.
public enum TaxTreatment: Hashable, Sendable {
  /// The seller charges VAT at a rate in hundredths of a percent, 1 to 10,000.
  case standard(basisPoints: Int64)
  /// The customer accounts for the VAT.
  case reverseCharge
  /// The place of supply is outside the territory in which the seller charges VAT.
  case outsideScope
  /// The sale is exempt, for example under a scheme for small businesses. The reason cites the provision.
  case exempt(reason: String)

  /// The longest reason for an exemption, in bytes.
  public static let maximumReasonBytes = 200
  /// 100%, in hundredths of a percent.
  static let wholeBasisPoints: Int64 = 10_000

  /// The rate in hundredths of a percent; 0 unless the seller charges VAT.
  public var basisPoints: Int64 {
    guard case .standard(let basisPoints) = self else { return 0 }
    return basisPoints
  }

  /// The tax that an amount includes at a rate, in the same unit and rounded to the nearest.
  public static func tax(includedIn gross: Int64, basisPoints: Int64) -> Int64 {
    gross.scaled(by: basisPoints, over: wholeBasisPoints + basisPoints)
  }

  /// An amount without the tax that it includes, in the same unit.
  func net(of gross: Int64) -> Int64 { gross - Self.tax(includedIn: gross, basisPoints: basisPoints) }

  /// The tax on a net total, rounded to cents as rule BR-CO-17 of EN 16931 requires.
  func amount(on net: Cents) -> Cents { Cents(net.count.scaled(by: basisPoints, over: Self.wholeBasisPoints)) }
}

/// The rate at which an invoice's tax is converted into the seller's national currency.
public struct ExchangeRate: Hashable, Sendable {
  /// The rates that are allowed, in millionths.
  public static let allowedMicros: ClosedRange<Int64> = 1...1_000_000_000_000
  /// The longest source, in bytes.
  public static let maximumSourceBytes = 80

  /// The seller's national currency.
  public let currency: String
  /// Millionths of that currency per unit of the invoice's currency.
  public let micros: Int64
  /// Who published the rate.
  public let source: String

  public init(currency: String, micros: Int64, source: String) {
    self.currency = currency
    self.micros = micros
    self.source = source
  }

  /// Whether a text has the form of an ISO 4217 currency code: three capital letters.
  public static func isCurrencyCode(_ text: String) -> Bool {
    text.utf8.count == 3 && text.utf8.allSatisfy { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0) }
  }

  func convert(_ amount: Cents) -> Cents { Cents(amount.count.scaled(by: micros, over: Decimal.microsPerUnit)) }
}
