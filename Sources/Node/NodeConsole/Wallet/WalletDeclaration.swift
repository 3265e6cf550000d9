import NodeAPI

struct WalletDeclaration: CommandDeclaration {
  let name = "wallet"
  let usage = "wallet [connect [rate RATE] | disconnect | resolve … | withdraw …]"
  let summary = "Show your wallets, connect one, or withdraw funds."
  let details = """
    Shows the wallets that pay your providers and collect from your renters
    automatically: their balances, deposits and latest payments. To turn on the
    USDC wallet, set wallet.chain in config.yaml.

      connect           connect your Lightning wallet; asks for its Nostr Wallet
                        Connect string, or reads that from standard input
      connect rate RATE the same, and set lightning.rate
      disconnect        forget the Lightning connection
      resolve HASH paid|failed
                        decide a Lightning payment whose outcome the wallet does
                        not report; check in your wallet app that it is over
      withdraw ADDRESS  send all tokens and gas to ADDRESS, including deposits as
                        they are returned; leases you have bought stay covered
      withdraw cancel   stop withdrawing

    Example: wallet
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard !reader.isAtEnd else { return .call(API.wallet) { $0.wallet($1) } }
    if reader.accept("disconnect") {
      return .call(API.disconnectLightning) { "The Lightning wallet is disconnected.\n\($0.wallet($1))" }
    }
    if reader.accept("connect") {
      return .money(.connectLightning(rate: reader.accept("rate") ? try reader.next("a rate") : nil))
    }
    if try reader.expect("resolve", "withdraw") == "resolve" {
      let hash = try reader.next("a payment hash")
      let resolution = LightningResolution(outcome: try reader.choice("an outcome"))
      let result =
        resolution.outcome == .paid
        ? "The payment counts as made. It stays pending until its payee confirms it."
        : "The payment counts as failed. Your node pays again if the amount is still due."
      return .call(API.resolveLightningPayment, hash, body: resolution) { "\(result)\n\($0.wallet($1))" }
    }
    if reader.accept("cancel") { return .call(API.cancelWithdrawal) { $0.wallet($1) } }
    return .money(.withdraw(to: try reader.next("an address")))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    switch (arguments.first, arguments.count) {
    case (nil, _): ["connect", "disconnect", "resolve", "withdraw"]
    case ("resolve", 2): LightningResolution.Outcome.allCases.map(\.rawValue)
    case ("withdraw", 1): ["cancel"]
    default: []
    }
  }
}
