import ArgumentParser
import CommandSupport
import Market
import NodeFiles

/// The flags of `provide` that say how the owner is paid.
struct PaymentOptions: ParsableArguments {
  static let standardChain = "base"

  @Option(help: ArgumentHelp("Collect USDC automatically, and pay it out to this address.", valueName: "address"))
  var usdc: String?
  @Option(help: ArgumentHelp("The chain for --usdc (default: \(standardChain)).", valueName: "name"))
  var chain: String?
  @Flag(
    help: "Collect bitcoin automatically over Lightning. Asks for your wallet's connection, or reads standard input.")
  var lightning = false
  @Option(help: "Take bank transfers to this account.") var iban: String?
  @Option(help: ArgumentHelp("Take bank transfers to an account without an IBAN.", valueName: "details"))
  var account: String?
  @Option(help: ArgumentHelp("The account holder's name.", valueName: "name")) var holder: String?
  @Option(
    help: ArgumentHelp(
      "The currency of bank transfers (default: EUR for --iban with --bank-rate, otherwise the market's).",
      valueName: "code"))
  var bankCurrency: String?
  @Option(help: ArgumentHelp("What one unit of that currency is worth in the market's.", valueName: "amount"))
  var bankRate: String?
  @Option(help: ArgumentHelp("Take bitcoin at this address.", valueName: "address")) var bitcoin: String?
  @Option(help: ArgumentHelp("What one bitcoin is worth in the market's currency.", valueName: "amount"))
  var bitcoinRate: String?

  var isGiven: Bool { lightning || [usdc, iban, account, bankRate, bitcoin, bitcoinRate].contains { $0 != nil } }

  func validate() throws {
    let hasAccount = iban != nil || account != nil
    if chain != nil, usdc == nil { throw ValidationError("--chain needs --usdc.") }
    if iban != nil, account != nil { throw ValidationError("Use either --iban or --account.") }
    if hasAccount != (holder != nil) {
      throw ValidationError("--holder must be given together with --iban or --account.")
    }
    if bankCurrency != nil, !hasAccount { throw ValidationError("--bank-currency needs --iban or --account.") }
  }

  /// - Parameter stated: the node's present settings. Its wallet stays on its chain unless `--chain` names another.
  func settings(besides stated: ProviderNode.Settings, in marketCurrency: String) throws -> ProviderNode.Settings {
    var settings = try bankSettings(besides: stated, in: marketCurrency)
    settings[PaymentSetting.payout] = usdc
    if usdc != nil { settings[PaymentSetting.chain] = chain ?? stated[PaymentSetting.chain] ?? Self.standardChain }
    settings[PaymentSetting.bitcoin] = bitcoin
    if lightning { settings[PaymentSetting.lightningRate] = bitcoinRate }
    if !lightning || bitcoin != nil { settings[PaymentSetting.bitcoinRate] = bitcoinRate }
    return settings
  }

  private func bankSettings(besides stated: ProviderNode.Settings, in marketCurrency: String) throws
    -> ProviderNode.Settings
  {
    var settings: ProviderNode.Settings = [:]
    guard let details = account ?? iban.map({ "IBAN \($0)" }) else {
      let isForTransfer = stated[PaymentSetting.transferRate] != nil
      settings[isForTransfer ? PaymentSetting.transferRate : PaymentSetting.euroRate] = bankRate
      return settings
    }
    let currency = bankCurrency?.uppercased()
    if let iban, currency == nil || currency == "EUR" {
      settings = [PaymentSetting.iban: iban, PaymentSetting.holder: holder ?? ""]
      settings[PaymentSetting.euroRate] = bankRate
      let hasRate = marketCurrency == "EUR" || bankRate != nil || stated[PaymentSetting.euroRate] != nil
      // Without a rate, the account is also billed in the market's currency, which the banks convert.
      guard !hasRate, currency == nil, stated[PaymentSetting.other] == nil else {
        guard hasRate || currency == nil else { throw CommandFailure("transfers in EUR need --bank-rate") }
        return settings
      }
    }
    let needsRate = currency != nil && currency != marketCurrency
    guard needsRate == (bankRate != nil) else {
      throw CommandFailure("--bank-rate is needed exactly when --bank-currency is not the market's \(marketCurrency)")
    }
    settings[PaymentSetting.transferAccount] = details
    settings[PaymentSetting.transferHolder] = holder
    settings[PaymentSetting.transferCurrency] = needsRate ? currency : ""
    settings[PaymentSetting.transferRate] = bankRate ?? ""
    return settings
  }
}

/// The names of the settings that say how the owner is paid.
enum PaymentSetting {
  static let payout = "wallet.payout"
  static let chain = "wallet.chain"
  static let iban = "pay.bank.iban"
  static let holder = "pay.bank.holder"
  static let euroRate = "pay.bank.rate"
  static let transferAccount = "pay.transfer.account"
  static let transferHolder = "pay.transfer.holder"
  static let transferCurrency = "pay.transfer.currency"
  static let transferRate = "pay.transfer.rate"
  static let bitcoin = "pay.bitcoin.address"
  static let bitcoinRate = "pay.bitcoin.rate"
  static let lightning = "lightning.connection"
  static let lightningRate = "lightning.rate"
  static let other = "pay.other"

  /// Each setting that gives renters a way to pay, with the name of that method.
  static let methods: KeyValuePairs = [
    payout: "USDC", lightning: "Lightning", iban: "bank transfer", transferAccount: "bank transfer", bitcoin: "bitcoin",
    "pay.bitcoin.lightning": "Lightning", "pay.token.address": "token transfer", other: "your own arrangement",
  ]

  /// The names of the methods that the settings state.
  static func methods(in settings: ProviderNode.Settings) -> [String] {
    methods.filter { settings[$0.key] != nil }.map(\.value).distinct()
  }
}
