import CommandSupport
import Commands
import Market

/// Asks a new provider how they want to be paid.
struct PaymentQuestion {
  private enum Choice: String, CaseIterable {
    case usdc = "1"
    case bank = "2"
    case bitcoin = "3"
    case later = "4"
    case lightning = "5"

    var label: String {
      switch self {
      case .usdc: "USDC, collected automatically while a lease runs"
      case .bank: "Bank transfer, which you confirm by hand"
      case .bitcoin: "Bitcoin, which you confirm by hand"
      case .lightning: "Bitcoin over Lightning, collected automatically by a wallet that you have"
      case .later: "Decide later"
      }
    }
  }

  let node: ProviderNode
  let dialog: SetupDialog

  /// The currencies of European countries that have IBANs and not the euro.
  private static let currencies = [
    "GB": "GBP", "CH": "CHF", "SE": "SEK", "NO": "NOK", "DK": "DKK", "PL": "PLN", "CZ": "CZK", "HU": "HUF", "RO": "RON",
  ]

  private var currency: String { node.genesis.currency }

  /// Asks for the currencies and rates without which the options would give no bill.
  func completing(_ given: PaymentOptions) async throws -> PaymentOptions {
    var options = given
    guard !dialog.acceptsDefaults else { return options }
    if options.holder != nil, options.bankRate == nil {
      let usual = options.iban.map { Self.currencies[$0.prefix(2).uppercased()] ?? "EUR" } ?? currency
      let code =
        if let typed = options.bankCurrency { typed.uppercased() } else { try await askForCurrency(suggesting: usual) }
      options.bankCurrency = code
      if code != currency { options.bankRate = try await askForRate(of: code) }
    }
    if options.bitcoin != nil, options.bitcoinRate == nil, currency != "BTC" {
      options.bitcoinRate = try await askForRate(of: "BTC")
    }
    return options
  }

  private func askForCurrency(suggesting usual: String) async throws -> String {
    try await dialog.ask("The account's currency", suggestion: usual) { $0.uppercased() }
  }

  private func askForRate(of code: String) async throws -> String {
    try await dialog.ask("What 1 \(code) is worth in \(currency) on your bills") { answer in
      Decimal.format(micros: try TypedPrices.micros(answer, named: "the rate", currency: currency))
    }
  }

  /// The settings for the answer, which the node is known to accept.
  ///
  /// - Returns: also the connection string of a Lightning wallet, which the running node has to try and encrypt.
  func settings(besides stated: ProviderNode.Settings) async throws -> (ProviderNode.Settings, connection: String?) {
    guard !dialog.acceptsDefaults else { return ([:], nil) }
    let menu = Choice.allCases.map { "  \($0.rawValue)  \($0.label)" }
    while true {
      dialog.say((["How do you want to be paid?"] + menu).joined(separator: "\n"))
      let choice = try await dialog.ask("Your choice") { answer in
        guard let choice = Choice(rawValue: answer) else {
          throw CommandFailure("the choice", is: answer, allowed: "1 to \(Choice.allCases.count)")
        }
        return choice
      }
      let options = try await completing(options(for: choice))
      do {
        let settings = try options.settings(besides: stated, in: currency)
        try node.check(settings)
        let connection = options.lightning ? try ConnectionPrompt.read() : nil
        dialog.say("")
        return (settings, connection)
      } catch {
        dialog.say("\(error)\n")
      }
    }
  }

  private func options(for choice: Choice) async throws -> PaymentOptions {
    var options = try PaymentOptions.parse([])
    switch choice {
    case .usdc:
      options.usdc = try await dialog.ask("The address that receives your USDC (0x…)") { $0 }
    case .bank:
      let details = try await dialog.ask("Your IBAN, or your routing and account numbers") { $0 }
      let isIBAN = details.wholeMatch(of: /[A-Za-z]{2}[0-9]{2}[A-Za-z0-9 ]+/) != nil
      options.iban = isIBAN ? details : nil
      options.account = isIBAN ? nil : details
      options.holder = try await dialog.ask("Account holder") { $0 }
    case .bitcoin:
      options.bitcoin = try await dialog.ask("Bitcoin address") { $0 }
    case .lightning: options.lightning = true
    case .later: break
    }
    return options
  }
}
