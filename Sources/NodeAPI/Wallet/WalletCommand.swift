/// A parsed line about the wallet.
public enum WalletCommand: Hashable, Sendable {
  /// `wallet`.
  case show
  /// `wallet withdraw ADDRESS`.
  case withdraw(to: String)
  /// `wallet withdraw cancel`.
  case cancelWithdrawal
}

struct WalletDeclaration: CommandDeclaration {
  let name = "wallet"
  let usage = "wallet [withdraw ADDRESS | withdraw cancel]"
  let summary = "Show the wallet's address, balance and deposits, or empty it."
  let details = """
    The wallet pays providers from prepaid deposits, and collects what your
    renters pay. It needs wallet.chain in config.yaml.

      withdraw ADDRESS  sends all tokens and gas there, and deposits as they
                        come back; leases that are bought stay covered
      withdraw cancel   stops that

    Example: wallet
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard !reader.isAtEnd else { return .wallet(.show) }
    _ = try reader.expect("withdraw")
    return .wallet(reader.accept("cancel") ? .cancelWithdrawal : .withdraw(to: try reader.next("an address")))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? ["withdraw"] : arguments.count == 1 ? ["cancel"] : []
  }
}
