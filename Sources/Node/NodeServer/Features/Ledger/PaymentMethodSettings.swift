import Accounts
import Market
import Payments
import Records

/// Reads the settings under `pay` that say how the node takes money.
struct PaymentMethodSettings {
  /// The source of a rate that names none.
  static let ownRateSource = "the payee"

  let layers: ConfigurationLayers
  /// The market's currency.
  let currency: String

  /// The methods that the settings state.
  func methods() throws(ConfigurationError) -> [PaymentMethod] {
    var methods: [PaymentMethod] = []
    for kind in PaymentMethod.Kind.allCases {
      if let method = try method(kind) { methods.append(method) }
    }
    return methods + [try transfer(besides: methods)].compactMap { $0 }
  }

  /// The bank account that is not paid in euros by IBAN.
  private func transfer(besides others: [PaymentMethod]) throws(ConfigurationError) -> PaymentMethod? {
    guard let account = try layers.value(Self.transferAccount, Self.account) else { return nil }
    guard !others.contains(where: { $0.kind == .other }) else {
      throw layers.refusal(of: Self.transferAccount, because: "it cannot be combined with \(Self.other.name)")
    }
    let code = try layers.value(Self.transferCurrency) { $0.wholeMatch(of: /[A-Z]{3}/) == nil ? nil : $0 }
    var method = PaymentMethod(.other, address: account, currency: code ?? currency)
    method.holder = try layers.required(Self.transferHolder) { !$0.isEmpty && Field.isLine($0, atMost: 70) ? $0 : nil }
    if method.currency != currency { method.rate = try layers.required(Self.transferRate, Self.rate) }
    return method
  }

  /// Any line describes an account, but one that looks like an IBAN needs the right check digits.
  private static func account(_ text: String) -> String? {
    if let iban = PaymentMethod.apparentIBAN(in: text), !PaymentMethod.isAddress(iban, of: .bank) { return nil }
    return address(text, of: .other)
  }

  private func method(_ kind: PaymentMethod.Kind) throws(ConfigurationError) -> PaymentMethod? {
    let addressKey = Self.addressKey(of: kind)
    guard let address = try layers.value(addressKey, { Self.address($0, of: kind) }) else { return nil }
    var method = PaymentMethod(kind, address: address, currency: kind.currency ?? currency)
    if kind == .bank {
      method.holder = try layers.required(Self.holder) { Field.isLine($0, atMost: 70) ? $0 : nil }
    }
    if kind == .token {
      method.contract = try layers.required(Self.contract) { Self.address($0, of: kind) }
      method.currency = try layers.required(Self.symbol) { Field.isLine($0, atMost: 16) ? $0 : nil }
      method.chain = try requiredNumber(Self.chain)
      method.decimals = try requiredNumber(Self.decimals)
    }
    if let fault = method.addressFault {
      throw layers.refusal(of: fault == .invalidContract ? Self.contract : addressKey, because: fault.description)
    }
    if method.currency != currency { method.rate = try layers.value(Self.rateKey(of: kind), Self.rate) }
    return method
  }

  private func requiredNumber(_ key: ConfigurationKey) throws(ConfigurationError) -> Int64 {
    let number = try layers.number(key)
    return try layers.required(key) { _ in number }
  }

  /// The text if it has the form of an address. An IBAN may have spaces and lowercase letters.
  private static func address(_ text: String, of kind: PaymentMethod.Kind) -> String? {
    let address = kind == .bank ? text.uppercased().filter { !$0.isWhitespace } : text
    return PaymentMethod.isAddress(address, of: kind) ? address : nil
  }

  /// Reads `AMOUNT` or `AMOUNT from SOURCE`.
  private static func rate(_ text: String) -> Rate? {
    let parts = text.split(separator: " from ", maxSplits: 1)
    guard let amount = parts.first, let micros = Decimal.parse(amount) else { return nil }
    return Rate(micros: micros, source: parts.count == 2 ? String(parts[1]) : ownRateSource)
  }

  // MARK: Keys

  private static func addressKey(of kind: PaymentMethod.Kind) -> ConfigurationKey {
    switch kind {
    case .bitcoin: bitcoin
    case .lightning: lightning
    case .token: token
    case .bank: iban
    case .other: other
    }
  }

  static func rateKey(of kind: PaymentMethod.Kind) -> ConfigurationKey {
    switch kind {
    case .bitcoin, .lightning: bitcoinRate
    case .token: tokenRate
    case .bank: bankRate
    case .other: transferRate
    }
  }

  private static let aRate = "an amount in the market's currency and its source, such as: 1.08 from ECB"
  private static let anAddress = "0x and 40 hexadecimal digits with a correct checksum"

  static let bitcoin = ConfigurationKey.live(
    "pay.bitcoin.address", allowed: "a bitcoin address with a correct checksum",
    "The address at which the node receives bitcoin")
  static let lightning = ConfigurationKey.live(
    "pay.bitcoin.lightning", allowed: "a Lightning address, NAME@HOST",
    "The Lightning address at which the node receives bitcoin")
  static let bitcoinRate = ConfigurationKey.live(
    "pay.bitcoin.rate", allowed: aRate, "The value of one bitcoin in the market's currency")
  static let token = ConfigurationKey.live(
    "pay.token.address", allowed: "\(anAddress), not the contract or zero",
    "The address at which the node receives a token on an EVM chain")
  static let contract = ConfigurationKey.live("pay.token.contract", allowed: anAddress, "The token's contract")
  static let chain = ConfigurationKey.live(
    "pay.token.chain", kind: .number(1...1 << 53), allowed: "the id of a chain, such as 1 for Ethereum",
    "The token's chain")
  static let symbol = ConfigurationKey.live(
    "pay.token.symbol", standard: "USDC", allowed: "at most 16 bytes", "The token's symbol")
  static let decimals = ConfigurationKey.live("pay.token.decimals", in: 6...18, standard: 6, "The token's decimals")
  static let tokenRate = ConfigurationKey.live(
    "pay.token.rate", allowed: aRate, "The value of one token in the market's currency")
  static let iban = ConfigurationKey.live(
    "pay.bank.iban", allowed: "an IBAN with the right check digits", "The bank account that receives euros")
  static let holder = ConfigurationKey.live(
    "pay.bank.holder", allowed: "a name of at most 70 bytes", "The name of the account holder")
  static let bankRate = ConfigurationKey.live(
    "pay.bank.rate", allowed: aRate, "The value of one euro in the market's currency")
  static let transferAccount = ConfigurationKey.live(
    "pay.transfer.account", allowed: "an IBAN with the right check digits, or one line of at most 200 bytes",
    "A bank account in any currency, such as: routing 021000021, account 1234567")
  static let transferHolder = ConfigurationKey.live(
    "pay.transfer.holder", allowed: "a name of at most 70 bytes", "The name of that account's holder")
  static let transferCurrency = ConfigurationKey.live(
    "pay.transfer.currency", allowed: "a currency's code, such as GBP",
    "The currency of transfers to that account; by default, the market's")
  static let transferRate = ConfigurationKey.live(
    "pay.transfer.rate", allowed: aRate, "The value of one unit of that currency in the market's currency")
  static let other = ConfigurationKey.live(
    "pay.other", allowed: "one line of at most 200 bytes", "Instructions for any other way to pay")

  static let keys = [
    bitcoin, lightning, bitcoinRate, token, contract, chain, symbol, decimals, tokenRate, iban, holder, bankRate,
    transferAccount, transferHolder, transferCurrency, transferRate, other,
  ]
}
