import Accounts
import EVM
import Hummingbird
import Market
import NodeAPI

/// Showing and emptying the wallet.
struct WalletRoutes: Sendable {
  let wallet: WalletRuntime

  func addRoutes(to routes: inout Routes) {
    routes.add(API.wallet) { _ in await wallet.document() }
    routes.add(API.withdraw) { request in
      let text = try await request.body().address
      try await setDestination(Self.destination(text, from: view()))
      return await wallet.document()
    }
    routes.add(API.cancelWithdrawal) { _ in
      _ = try view()
      try await setDestination(nil)
      return await wallet.document()
    }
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
