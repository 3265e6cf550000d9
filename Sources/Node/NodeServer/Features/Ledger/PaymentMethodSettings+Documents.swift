import Market
import NodeAPI
import Payments

/// Translates between the API's document and the settings.
extension PaymentMethodSettings {
  /// A setting with its new text; nil removes it.
  typealias Text = (key: ConfigurationKey, text: String?)

  /// The variables that take precedence over a payment method in the file. These settings have no flags.
  static func overridingVariables(in environment: [String: String]) -> [String] {
    keys.map(\.variable).filter { environment[$0]?.isEmpty == false }
  }

  /// The texts that replace the present settings. Only these keys can be set through the API, and none is a command.
  func texts(for document: PaymentMethodsDocument) -> [Text] {
    let token = document.token
    // Falling back to the default decimals would make every bill in this token wrong by powers of ten.
    let isSameToken = token != nil && layers[Self.contract]?.texts.first?.lowercased() == token?.contract.lowercased()
    func kept(_ key: ConfigurationKey) -> String? {
      isSameToken && layers[key]?.layer != .standard ? layers[key]?.texts.first : nil
    }
    return [
      (Self.iban, document.bank?.iban),
      (Self.holder, document.bank?.holder),
      (Self.bankRate, document.bank?.rate),
      (Self.bitcoin, document.bitcoin?.address),
      (Self.lightning, document.bitcoin?.lightning),
      (Self.bitcoinRate, document.bitcoin?.rate),
      (Self.token, token?.address),
      (Self.contract, token?.contract),
      (Self.chain, token.map { String($0.chain) }),
      (Self.symbol, token?.symbol ?? kept(Self.symbol)),
      (Self.decimals, token?.decimals.map { String($0) } ?? kept(Self.decimals)),
      (Self.tokenRate, token?.rate),
      (Self.transferAccount, document.transfer?.account),
      (Self.transferHolder, document.transfer?.holder),
      (Self.transferCurrency, document.transfer?.currency),
      (Self.transferRate, document.transfer?.rate),
      (Self.other, document.other),
    ]
  }

  /// Refuses a rate that none of the methods uses, so that a request is never accepted in part.
  func checkRatesAreUsed(by methods: [PaymentMethod]) throws(ConfigurationError) {
    let used = methods.filter { $0.rate != nil }.map { Self.rateKey(of: $0.kind) }
    for key in [Self.bankRate, Self.bitcoinRate, Self.tokenRate, Self.transferRate] {
      guard layers.isSet(key), !used.contains(key) else { continue }
      throw layers.refusal(
        of: key, because: "only a method with an address and a currency other than \(currency) has a rate")
    }
  }
}

extension PaymentMethodsDocument {
  /// The document that describes a node's methods.
  init(_ methods: [PaymentMethod]) {
    self.init()
    for method in methods {
      let rate = method.rate.map(Self.text)
      switch method.kind {
      case .bank: bank = Bank(iban: method.address, holder: method.holder, rate: rate)
      case .bitcoin: bitcoin = Bitcoin(address: method.address, lightning: bitcoin?.lightning, rate: rate)
      case .lightning: bitcoin = Bitcoin(address: bitcoin?.address, lightning: method.address, rate: rate)
      case .other where method.isBankTransfer:
        transfer = Transfer(account: method.address, holder: method.holder, currency: method.currency, rate: rate)
      case .other: other = method.address
      case .token:
        token = Token(address: method.address, contract: method.contract, chain: method.chain, rate: rate)
        token?.symbol = method.currency
        token?.decimals = method.decimals
      }
    }
  }

  private static func text(of rate: Rate) -> String {
    let amount = Decimal.format(micros: rate.micros)
    return rate.source == PaymentMethodSettings.ownRateSource ? amount : "\(amount) from \(rate.source)"
  }
}
