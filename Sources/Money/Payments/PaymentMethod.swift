import Market
import Records
import Wire

/// How a node takes money.
public struct PaymentMethod: Hashable, Sendable {
  /// What carries the money.
  public enum Kind: UInt8, Sendable, CaseIterable {
    case bitcoin = 1
    case lightning, token, bank, other
  }

  /// What carries the money.
  public var kind: Kind
  /// An address or an IBAN; of another method, what to do.
  public var address: String
  /// The currency's code or the token's symbol.
  public var currency: String
  /// The rate at which the payee takes it; nil when it states none.
  public var rate: Rate?
  /// Of a bank account: whose it is. An account in another currency than the euro has the kind ``Kind/other``, which
  /// every node can show and pay.
  public var holder = ""
  /// Of a token: its contract.
  public var contract = ""
  /// Of a token: the id of its chain.
  public var chain: Int64 = 0
  /// Of a token: its decimals.
  public var decimals: Int64 = 0

  public init(_ kind: Kind, address: String, currency: String, rate: Rate? = nil) {
    self.kind = kind
    self.address = address
    self.currency = currency
    self.rate = rate
  }

  /// Whether the money goes to a bank account, in whichever currency.
  public var isBankTransfer: Bool { kind == .bank || (kind == .other && !holder.isEmpty) }

  /// The IBAN of the bank account, without spaces; nil for an account without one, and for any other method.
  public var iban: String? {
    guard isBankTransfer, let iban = Self.apparentIBAN(in: address) else { return nil }
    return Self.isAddress(iban, of: .bank) ? iban : nil
  }

  /// The IBAN that a description of an account consists of, without spaces. Its check digits may be wrong.
  public static func apparentIBAN(in text: String) -> String? {
    let match = text.uppercased().wholeMatch(of: /(?:IBAN +)?([A-Z]{2}[0-9]{2}[A-Z0-9 ]+)/)
    return match.map { String($0.1).filter { !$0.isWhitespace } }
  }

  /// Whether both methods name the same IBAN, in whichever currencies.
  public func hasSameIBAN(as other: PaymentMethod) -> Bool { iban != nil && iban == other.iban }

  /// Everything that decides where the money goes and what it is.
  public var destination: String {
    kind == .token
      ? "\(address) (token \(contract) on chain \(chain))" : holder.isEmpty ? address : "\(address) (\(holder))"
  }

  /// The most bytes of an address.
  public static let longestAddress = 200

  /// Whether a text has the form of an address. None but free text has a character with a meaning in a link.
  public static func isAddress(_ text: String, of kind: Kind) -> Bool {
    let isWord = text.allSatisfy(\.isLetterOrDigit)
    switch kind {
    case .bitcoin: return isWord && (26...90).contains(text.count)
    case .token: return isWord && text.count == 42 && text.hasPrefix("0x") && text.dropFirst(2).allSatisfy(\.isHexDigit)
    case .other: return !text.isEmpty && Field.isLine(text, atMost: longestAddress)
    case .lightning:
      let parts = text.split(separator: "@", omittingEmptySubsequences: false)
      return parts.count == 2 && text.count <= longestAddress
        && parts.allSatisfy { !$0.isEmpty && $0.allSatisfy { $0.isLetterOrDigit || "._-".contains($0) } }
    case .bank:
      // The check digits of ISO 13616.
      let digits = (text.dropFirst(4) + text.prefix(4)).compactMap { Int(String($0), radix: 36) }
      return isWord && (15...34).contains(text.count) && digits.reduce(0) { ($0 * ($1 > 9 ? 100 : 10) + $1) % 97 } == 1
    }
  }
}

extension PaymentMethod: WireCoded {
  /// The method as a message.
  public var wire: WireWay {
    var wire = WireWay()
    wire.kind = UInt32(kind.rawValue)
    wire.address = address
    wire.currency = currency
    if let rate {
      wire.rate.micros = UInt64(rate.micros)
      wire.rate.source = rate.source
    }
    wire.holder = holder
    wire.contract = contract
    wire.chain = UInt64(chain)
    wire.decimals = UInt32(decimals)
    return wire
  }

  /// Reads a method.
  public init(wire: WireWay) throws(DocumentError) {
    kind = try Field.choice(wire.kind, "kind")
    address = try Field.line(wire.address, "address", atMost: Self.longestAddress)
    currency = try Field.line(wire.currency, "currency", atMost: 16)
    if wire.hasRate {
      guard let rate = Rate(micros: Int64(clamping: wire.rate.micros), source: wire.rate.source) else {
        throw .field("rate", value: "\(wire.rate.micros)", allowed: "a positive amount with a source")
      }
      self.rate = rate
    }
    holder = try Field.line(wire.holder, "holder", atMost: 70)
    contract = try Field.line(wire.contract, "contract", atMost: 42)
    chain = try Field.number(wire.chain, "chain", 0...1 << 53)
    decimals = try Field.number(wire.decimals, "decimals", kind == .token ? 6...18 : 0...0)
    guard Self.isAddress(address, of: kind), kind != .token || Self.isAddress(contract, of: kind) else {
      throw .field("address", value: destination, allowed: "one of the kind \(kind)")
    }
    // The link would move another currency than the payer is shown.
    if let fixed = kind.currency, currency != fixed { throw .field("currency", value: currency, allowed: fixed) }
  }
}

extension PaymentMethod.Kind {
  /// The currency that it always carries.
  public var currency: String? {
    switch self {
    case .bitcoin, .lightning: "BTC"
    case .bank: "EUR"
    case .token, .other: nil
    }
  }
}

/// What one unit of another currency is worth.
public struct Rate: Hashable, Sendable {
  /// The most bytes of a source.
  public static let longestSource = 80

  /// Micro-units of the market's currency.
  public let micros: Int64
  /// Where the figure is from.
  public let source: String

  /// A rate; nil unless it is positive and has a source.
  public init?(micros: Int64, source: String) {
    guard Payment.amounts.contains(micros), !source.isEmpty, Field.isLine(source, atMost: Self.longestSource) else {
      return nil
    }
    self.micros = micros
    self.source = source
  }
}
