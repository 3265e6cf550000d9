import Accounts
import Hummingbird
import Market
import NodeAPI
import ProviderTerms

/// Setting up and emptying the USDC wallet.
struct WalletRoutes: Sendable {
  let wallet: WalletRuntime
  let payments: AutomaticPayments

  func addRoutes(to routes: inout Routes) {
    routes.add(API.setUpWallet) { request in
      let wanted = try await request.body()
      try await wallet.ledger.configuration.edits.run { try await setUp(wanted) }
      return await payments.document()
    }
    routes.add(API.withdraw) { request in
      let text = try await request.body().address
      try await setDestination(Self.destination(text, from: view()))
      return await payments.document()
    }
    routes.add(API.cancelWithdrawal) { _ in
      _ = try view()
      try await setDestination(nil)
      return await payments.document()
    }
  }

  private func setUp(_ wanted: WalletSetupRequest) async throws {
    // On another chain, the node would stop watching the deposits that it has.
    guard wallet.view == nil || wallet.view?.settings.connection.name == wanted.chain else {
      throw Problem.notNow(
        "The wallet is on another chain", "withdraw its funds, then change wallet.chain in config.yaml")
    }
    guard !wanted.chain.isEmpty, wanted.payout?.isEmpty != true else { throw Problem.badRequest("a value is empty") }
    let source = wallet.ledger.configuration
    var texts: [String: [String]] = [:]
    texts[WalletSettings.chain.name] = wallet.view == nil ? [wanted.chain] : nil
    texts[WalletSettings.payout.name] = wanted.payout.map { [$0] }
    await wallet.apply(try source.save(texts, failure: "The wallet was not set up"))
  }

  private func view() throws(Problem) -> WalletRuntime.View {
    guard let view = wallet.view else {
      throw .notNow("No wallet is configured", "set wallet.chain in config.yaml first")
    }
    return view
  }

  private static func destination(_ text: String, from view: WalletRuntime.View) throws(Problem) -> EVMAddress {
    guard let address = EVMAddress(text) else {
      throw .badRequest(
        "address is \"\(text.excerpt)\"; allowed: 0x and 40 hexadecimal digits with a correct checksum")
    }
    if let fault = AddressFault(sendingTo: address, token: view.wallet.asset.token) {
      throw .badRequest("the money would be lost: \(fault)")
    }
    guard !([view.wallet] + view.former).contains(where: { $0.address == address }) else {
      throw .badRequest("the address belongs to this node's own wallet; use a different one")
    }
    return address
  }

  private func setDestination(_ address: EVMAddress?) async throws(Problem) {
    do {
      try await wallet.withdraw(to: address)
    } catch {
      throw .notNow("Could not write the wallet file", "\(error)")
    }
  }
}
