import CommandSupport
import NodeAPI
import NodeClient

/// What `provide` prints at its end: whether the machine sells, and what its owner still has to know or do.
struct ProviderSummary {
  /// How long offers get to appear, which includes the rest of the worker's trial lease.
  private static let longestWait = Duration.seconds(120)

  let node: ProviderNode
  let services: any ProviderServices

  func show() async throws {
    let obstacles = try await waitForOffers()
    let settings = try node.statedSettings()
    let headline = obstacles.isEmpty ? "Your GPUs are on sale." : "Everything is set up, but nothing is on sale now."
    let commands = [
      "  Overview      \(node.command("dashboard"))",
      "  Your sales    \(node.command("leases"))",
      "  Stop selling  sudo \(node.command("provide --undo").trimmingPrefix("sudo "))",
    ]
    let paragraphs = [
      ([headline] + obstacles.map(TerminalText.clean)).joined(separator: " "),
      try await payment(settings), credit(settings), services.advice, commands.joined(separator: "\n"),
    ]
    try Terminal.say("\n" + paragraphs.joined(separator: "\n\n"))
  }

  /// - Returns: why nothing is on sale; empty once something is.
  private func waitForOffers() async throws -> [String] {
    let deadline = ContinuousClock.now + Self.longestWait
    return try await node.client.wait(on: [.orders]) { () -> [String]? in
      let standing = try await node.client.call(API.standing)
      if let shed = standing.shed, shed.onlyGpus == nil, shed.machines == nil {
        return ["You have taken all GPUs back. To sell again: \(node.command("shed off"))"]
      }
      let orders = try await node.client.call(API.orders, query: ["state": "open"])
      if orders.contains(where: \.isOpenOffer), !standing.awaitsWorker { return [] }
      if try await node.client.call(API.status).isWaitingForPeer {
        return ["Selling starts when another node connects."]
      }
      guard ContinuousClock.now < deadline else {
        return standing.troubles + ["For details: \(node.command("status"))"]
      }
      return nil
    }
  }

  private func payment(_ settings: ProviderNode.Settings) async throws -> String {
    let methods = PaymentSetting.methods(in: settings)
    guard !methods.isEmpty else {
      let effect =
        StrangerCredit.isNone(in: settings) ? "only the nodes in credit.nodes can rent" : "they use your GPUs on credit"
      return "Renters cannot pay you yet, so \(effect). Run this command again with a payment method."
    }
    let sentence = (["Renters pay you by \(methods.joined(separator: " or "))."] + rateAdvice(settings)).joined(
      separator: " ")
    guard settings[PaymentSetting.payout] != nil else { return sentence }
    let wallet = try await node.client.call(API.wallet)
    guard wallet.settings?.takesDeposits != true, let chain = wallet.chain, let address = wallet.address else {
      return sentence
    }
    let target =
      wallet.awaitsBackup ? "the address that `\(node.command("wallet"))` shows after a backup" : address
    return """
      \(sentence) Your node cannot collect USDC until it can pay gas fees. Send about five dollars' worth of \
      \(chain.gasSymbol) on \(chain.name) to \(target).
      """
  }

  private func rateAdvice(_ settings: ProviderNode.Settings) -> [String] {
    let currency = node.genesis.currency
    var advice: [String] = []
    if settings[PaymentSetting.iban] != nil, settings[PaymentSetting.euroRate] == nil, currency != "EUR" {
      advice.append("Their bills are in \(currency). To bill in euros, run this command again with --bank-rate.")
    }
    if settings[PaymentSetting.bitcoin] != nil, settings[PaymentSetting.bitcoinRate] == nil, currency != "BTC" {
      advice.append("They get no bill in bitcoin until you run this command again with --bitcoin-rate.")
    }
    return advice
  }

  private func credit(_ settings: ProviderNode.Settings) -> String {
    let currency = node.genesis.currency
    let each = settings[StrangerCredit.eachKey] ?? ""
    let together = settings[StrangerCredit.togetherKey] ?? ""
    let isByUse = settings[BillingSetting.name] != EarlyEndDocument.window.rawValue
    let billed = isByUse ? "only for the time used" : "for all of it"
    return """
      A renter who ends a lease early pays \(billed). A stranger can owe you \(each) \(currency) at most, and all \
      strangers together can cost you \(together) \(currency) in 30 days.
      """
  }
}

extension OrderDocument {
  var isOpenOffer: Bool { side == .offer && state == .open }
}
