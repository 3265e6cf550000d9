import NodeAPI

struct WalletDeclaration: CommandDeclaration {
  let name = "wallet"
  let usage = "wallet [withdraw ADDRESS | withdraw cancel]"
  let summary = "Show your wallet, or withdraw its funds."
  let details = """
    Shows the wallet's address, balance and deposits. The wallet pays providers
    from prepaid deposits, and collects payments from your renters. To turn it on,
    set wallet.chain in config.yaml.

      withdraw ADDRESS  send all tokens and gas to ADDRESS, including deposits as
                        they are returned; leases you have bought stay covered
      withdraw cancel   stop withdrawing

    Example: wallet
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard !reader.isAtEnd else { return .call(API.wallet) { $0.wallet($1) } }
    _ = try reader.expect("withdraw")
    if reader.accept("cancel") { return .call(API.cancelWithdrawal) { $0.wallet($1) } }
    return .money(.withdraw(to: try reader.next("an address")))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? ["withdraw"] : arguments.count == 1 ? ["cancel"] : []
  }
}
