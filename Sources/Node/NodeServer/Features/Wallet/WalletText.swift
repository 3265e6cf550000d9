import Channels
import Coordination
import Market
import NodeCrypto
import ProviderTerms

/// A wallet's problems in sentences that say what to do.
struct WalletText {
  let connection: WalletSettings.Connection
  /// The market's currency.
  let currency: String
  /// The wallet that the sentences are about.
  let wallet: EVMAddress

  func sentence(_ refusal: DepositRefusal) -> String {
    switch refusal {
    case .otherAsset: "The provider does not accept deposits on \(connection.name)."
    case .longNotice: "The provider's withdrawal notice is longer than a week."
    case .notConnected: "The wallet cannot read \(connection.name) at the moment; see `p2pnode wallet`."
    case .withdrawing: "The wallet is being emptied. To stop that, run `p2pnode wallet withdraw cancel`."
    case .balance(let micros):
      "The wallet does not have the \(money(micros)) for the deposit. Send \(connection.tokenSymbol) on \(place)."
    case .providerLimit(let micros): "A deposit of \(money(micros)) would exceed wallet.max_per_provider."
    case .totalLimit(let micros): "A deposit of \(money(micros)) would exceed wallet.max_locked."
    case .gas: "The wallet has too little gas for a deposit, and this provider does not pay it. \(gasAdvice)"
    case .gasBudget: "The wallet has spent wallet.gas_per_day in the last 24 hours."
    case .blocked(let cause): "The deposit cannot be made: \(reason(cause))"
    }
  }

  func notice(_ problem: WalletProblem) -> Notice {
    switch problem {
    case .outage(let error):
      return Notice(.walletChain, "The wallet cannot use \(connection.name): \(reason(error)). Check wallet.rpc.")
    case .searchFailing(let error):
      let message =
        "The wallet cannot search \(connection.name) for earlier deposits: \(reason(error)). Set wallet.rpc to a "
        + "server that keeps old states or answers eth_getLogs."
      return Notice(.walletChain, subject: "search", message)
    case .lowGas(let transactions):
      let message =
        "The wallet has gas for about \(transactions) more transactions. Without gas, it cannot collect earnings or "
        + "withdraw anything. \(gasAdvice)"
      return Notice(.walletGas, subject: wallet.description, message)
    case .blocked(let kind, let cause):
      return Notice(.walletBlocked, subject: "\(kind)", "The wallet's \(name(kind)) is overdue: \(reason(cause))")
    case .stuck(let kind, let rejection):
      let reason = rejection.map { "The server says: \($0)." } ?? "The wallet raises its fee up to wallet.max_gas."
      return Notice(.walletBlocked, subject: "stuck", "The wallet's \(name(kind)) is not being mined. \(reason)")
    case .uncovered(let provider, let refusal):
      let message = "The debt to \(provider.short()) is not being paid. \(sentence(refusal))"
      return Notice(.walletBlocked, subject: provider.hex, message, counterparty: provider)
    }
  }

  private func reason(_ error: ChainError) -> String {
    let server = connection.endpoint
    return switch error {
    case .unreachable(let reason): "\(server) is not responding properly (\(reason))"
    case .refused(let reason): "\(server) rejected a request (\(reason))"
    case .lagging: "\(server) is behind the chain, or this machine's clock is ahead"
    case .rateLimited: "\(server) refuses requests for their rate, however slowly they are sent"
    case .wrongChain(let id): "\(server) is on \(KnownChain.name(of: id))"
    case .unsuitable(let reason): reason
    }
  }

  private func reason(_ cause: Obstacle.Cause) -> String {
    switch cause {
    case .reverts(let reason):
      "the chain rejects it (\(reason)). The token may be paused, or an address may be blocked."
    case .failed: "it failed on the chain and will be retried."
    case .tooExpensive: "it would cost more than wallet.max_gas."
    case .noGas: "there is not enough gas. \(gasAdvice)"
    }
  }

  private func name(_ kind: WalletAction.Kind) -> String {
    switch kind {
    case .notice: "withdrawal notice"
    case .gasTransfer: "gas transfer"
    case .sponsoredDeposit: "deposit for a renter"
    case .deposit, .withdrawal, .claim, .payout, .refund, .transfer: kind.rawValue
    }
  }

  private var place: String { "\(connection.name) to \(wallet)" }
  private var gasAdvice: String { "Send some \(connection.gasSymbol) on \(place)." }

  private func money(_ micros: Int64) -> String { "\(Decimal.format(micros: micros)) \(currency)" }
}
