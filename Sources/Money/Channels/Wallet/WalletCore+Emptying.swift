import EVM

/// Sending everything elsewhere: after `wallet withdraw`, or to the wallet of a new key.
extension WalletCore {
  /// The gas that stays while deposits are on their way back, in transactions. Fees may rise meanwhile.
  private static let waitingReserve: Wei = 100
  /// The gas that stays in the end, in transactions. The last transfer has to be paid from it.
  private static let finalReserve: Wei = 2

  /// The transfers that are due.
  func transfers(_ demand: WalletDemand, _ snapshot: ChainSnapshot) -> [WalletAction] {
    guard let destination else { return [] }
    if snapshot.tokenMicros > 0 { return [.transfer(destination, micros: snapshot.tokenMicros)] }
    // Claims have deadlines, so they keep all the gas.
    guard !hasUncollectedChannel, !isSearching else { return [] }
    let transactions = isWaitingForMoney(demand) ? Self.waitingReserve : Self.finalReserve
    let reserve = transactions * typicalCost(feePerGas: marketFees(snapshot).maximum, snapshot)
    return snapshot.gasBalance > 2 * reserve ? [.gasTransfer(destination, snapshot.gasBalance - reserve)] : []
  }

  /// Whether there is nothing left to send, and nothing more will come.
  public func isEmptied(_ demand: WalletDemand) -> Bool {
    guard let snapshot, destination != nil, !hasTransactionInFlight, !isSearching else { return false }
    return !hasUncollectedChannel && !isWaitingForMoney(demand) && transfers(demand, snapshot).isEmpty
  }

  private var hasUncollectedChannel: Bool { memory.channels.contains { $0.isIncoming && $0.state?.isEmpty != true } }

  private func isWaitingForMoney(_ demand: WalletDemand) -> Bool {
    if successor == nil, demand.awaitsHandover { return true }
    let awaitsReturn =
      memory.channels.contains { !$0.isIncoming && $0.returnableMicros(demand) > 0 } || !authorizations.isEmpty
    return awaitsReturn || !memory.unsettled.isEmpty || memory.channels.contains { $0.state == nil }
  }
}
