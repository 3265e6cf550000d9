import NodeAPI

/// The wallet as text.
extension DocumentText {
  static let shownTransactions = 10

  /// What `wallet` shows.
  public func wallet(_ wallet: WalletDocument) -> String {
    let problems = wallet.problems.map { style($0, .yellow) }
    guard wallet.chain != nil || wallet.lightning != nil else {
      let advice = "No wallet is set up. To pay and be paid in USDC, add this to config.yaml:"
      let settings = ["  wallet:", "    chain: base", "    payout: ADDRESS  # providers only: where your earnings go"]
      let lightning = "To use bitcoin over Lightning, run: p2pnode wallet connect"
      return ([advice] + settings + [lightning] + problems).joined(separator: "\n")
    }
    let sections = depositSections(wallet) + (wallet.lightning.map(lightningSections) ?? []) + [problems]
    return sections.filter { !$0.isEmpty }.map { $0.joined(separator: "\n") }.joined(separator: "\n\n")
  }

  private func depositSections(_ wallet: WalletDocument) -> [[String]] {
    guard let chain = wallet.chain, let address = wallet.address else { return [] }
    guard !wallet.awaitsBackup else {
      let advice = "Only your node's key can move its money, so make a backup on another disk: p2pnode backup FILE"
      return [
        [TerminalText.clean("Your wallet on \(chain.name) is ready, and shows its address after a backup."), advice]
      ]
    }
    let funding =
      "Fund it with \(chain.tokenSymbol), on \(chain.name) only. You need a little \(chain.gasSymbol) for gas to sell, "
      + "to send money elsewhere, and to take a deposit back from a provider that has disappeared."
    let summary = (summaryRows(wallet, chain, address: address) + [funding]).map(TerminalText.clean)
    return [
      wallet.state == .withdrawing ? Array(summary.dropLast()) : code(wallet.code ?? []) + summary,
      channelTable(wallet.channels), wallet.transactions.prefix(Self.shownTransactions).map(transaction),
    ]
  }

  private func summaryRows(_ wallet: WalletDocument, _ chain: ChainDocument, address: String) -> [String] {
    var rows = ["address   \(address) on \(chain.name)"]
    rows.append("balance   \(wallet.balanceMicros.map(money) ?? "unknown: the chain has not been read")")
    rows.append("locked    \(money(wallet.lockedMicros))")
    if let gas = wallet.gas, let transactions = wallet.gasTransactions {
      rows.append("gas       \(gas) \(chain.gasSymbol), enough for about \(transactions) transactions")
    }
    if let settings = wallet.settings, let payout = settings.payout {
      rows.append("payout    \(payout)" + (settings.takesDeposits ? "" : "; no new deposits are taken at the moment"))
    }
    if let destination = wallet.withdrawalAddress {
      let lacksGas = wallet.gasTransactions == 0
      let waiting = "Nothing can be sent to \(destination) until the wallet has some \(chain.gasSymbol) for gas."
      rows.append(lacksGas ? waiting : "Everything is being sent to \(destination).")
    }
    if wallet.state == .searching { rows.append("Searching the chain for earlier deposits.") }
    return rows + wallet.formerAddresses.map { "The wallet of a replaced key, \($0), is moving its money here." }
  }

  private func channelTable(_ channels: [ChannelDocument]) -> [String] {
    guard !channels.isEmpty else { return [] }
    let figures = ["DEPOSIT", "SPENT", "COLLECTED", "LOCKED"].map { TextTable.Column($0, .decimal) }
    var table = TextTable(
      [.init("CHANNEL"), .init("STATE")] + figures + [.init("BACK BY")], spare: ["COLLECTED", "SPENT"])
    for channel in channels {
      let direction = channel.role == .renter ? "to" : "from"
      let amounts = [
        channel.depositMicros, channel.spentMicros, channel.claimedMicros, channel.depositMicros - channel.spentMicros,
      ]
      var cells: [TextTable.Cell] = [.init("\(direction) \(Self.short(channel.node))"), .init(channel.state.rawValue)]
      cells += amounts.map { cell($0) }
      cells.append(.init(channel.returnsMs.map { time.short($0) } ?? ""))
      table.append(cells)
    }
    return [render(table)]
  }

  /// A transaction in two lines, with its link or hash.
  func transaction(_ transaction: TransactionDocument) -> String {
    let amount = transaction.kind == .gasTransfer ? "" : " of \(money(transaction.amountMicros))"
    let kind = transaction.kind == .claim ? "collection" : transaction.kind.rawValue.replacing("_", with: " ")
    let state = style(transaction.state.rawValue, transaction.state == .confirmed ? .green : .yellow)
    let reference = style(transaction.link ?? transaction.hash, .dim)
    return "\(time.short(transaction.timeMs))  \(kind)\(amount)  \(state)\n  \(reference)"
  }
}
