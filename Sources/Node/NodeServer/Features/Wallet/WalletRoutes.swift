import Accounts
import EVM
import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto

/// The wallet, and the deposits that bids need.
extension APIServer {
  func addWalletRoutes(_ api: RouterGroup<BasicRequestContext>, _ wallet: WalletRuntime) {
    api.get("wallet") { _, _ in try await json(wallet.document()) }
    api.post("wallet/withdraw") { request, _ in
      let text = try await document(WithdrawalRequest.self, of: request).address
      try await setDestination(Self.destination(text, from: Self.view(of: wallet)), of: wallet)
      return try await json(wallet.document())
    }
    api.post("wallet/withdraw/cancel") { _, _ in
      _ = try Self.view(of: wallet)
      try await setDestination(nil, of: wallet)
      return try await json(wallet.document())
    }
  }

  private static func view(of wallet: WalletRuntime) throws(Problem) -> WalletRuntime.View {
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

  private func setDestination(_ address: EVMAddress?, of wallet: WalletRuntime) async throws(Problem) {
    do {
      try await wallet.withdraw(to: address)
    } catch {
      throw .notNow("Could not write the wallet file", "\(error)")
    }
  }

  /// Makes the deposits that a bid needs.
  ///
  /// - Returns: the warnings for the order, and whether time has passed.
  func prepay(for command: OrderCommand) async throws(Problem) -> (warnings: [String], hasWaited: Bool) {
    guard case .place(.bid(let bid), let isApart, _) = command, let wallet, wallet.view != nil else {
      return ([], false)
    }
    if let refusal = await runtime.read({ core, now in core.refusal(ofTrying: command, now: now) }) {
      throw Problem(refusal)
    }
    switch await wallet.prepay(for: bid, isApart: isApart) {
    case .notNeeded: return ([], false)
    case .made: return ([], true)
    case .refused(let reason): return (["The best offer needs a deposit. \(reason)"], false)
    case .pending(let provider):
      let waiting = "The deposit with \(provider.short()) is not confirmed yet"
      guard command.isImmediate else { return (["\(waiting). The bid can buy from it afterwards."], true) }
      throw Problem(
        status: .serviceUnavailable, kind: "deposit", title: waiting,
        detail: "nothing was bought; try again in a moment")
    }
  }
}

extension OrderCommand {
  fileprivate var isImmediate: Bool {
    if case .place(let body, _, _) = self { body.timeInForce.isImmediate } else { false }
  }
}
