import Market

/// The gas that a provider has spent on one channel of a renter, and what the channel has earned it, in micro-units.
struct SponsoredChannel: Equatable, Codable, Sendable {
  let id: ChannelID
  var gasMicros: Int64 = 0
  var earnedMicros: Int64 = 0
  @StoredTime var time: Timestamp
}

/// The provider's side of paying for renters without gas.
extension WalletCore {
  /// A deposit obliges its provider to a claim, a payout and a refund, which together cost less than two deposits.
  private static let depositsPerChannel: Int64 = 3
  /// Each one takes a request to simulate, and strangers can send any number.
  private static let sponsoredDepositsPerRound = 3

  /// What the next deposit would take of the budget for strangers; nil while the wallet submits none.
  var sponsoringMicros: Int64? {
    // Closing the channels that are open comes first.
    let openChannels = memory.channels.count { $0.isIncoming && $0.state?.isEmpty == false }
    let reserve = Self.comfortableTransactions + Self.depositsPerChannel * Int64(openChannels)
    guard publishedTerms != nil, affordableTransactions ?? 0 >= reserve, typicalCostMicros <= policy.maxGasMicros else {
      return nil
    }
    return Self.depositsPerChannel * typicalCostMicros
  }

  /// The gas that renters' channels have cost beyond what they have earned.
  var unearnedGasMicros: Int64 {
    (memory.sponsoredChannels ?? []).reduce(0) { $0 + max(0, $1.gasMicros - $1.earnedMicros) }
  }

  /// The renters' deposits that are due.
  func sponsoredDeposits(_ demand: WalletDemand, chainTime: Timestamp, now: Timestamp) -> [WalletAction] {
    let open = demand.requestedDeposits.filter { $0.channel.terms == terms && chainTime < $0.expiry }
    let done = Set(memory.transactions.filter { $0.state == .confirmed }.map(\.subject))
    let due = open.map(WalletAction.sponsoredDeposit).filter { action in
      !done.contains(action.subject) && now >= obstacles[action.subject]?.retryAt ?? .zero
    }
    return Array(due.prefix(Self.sponsoredDepositsPerRound))
  }

  /// Counts a transaction that has been mined. One that has failed has cost gas too.
  mutating func noteSponsored(_ record: TransactionRecord) {
    guard record.subject.kind == .sponsoredDeposit, let id = record.funded, record.gasMicros > 0 else { return }
    let others = (memory.sponsoredChannels ?? []).filter { $0.id != id }
    var channel = memory.sponsoredChannels?.first { $0.id == id } ?? SponsoredChannel(id: id, time: record.time)
    channel.gasMicros += Self.depositsPerChannel * record.gasMicros
    channel.time = record.time
    memory.sponsoredChannels = others + [channel]
  }

  /// Sets what the channels have earned against their gas, and forgets those that the budget no longer counts.
  mutating func reviewSponsored(_ demand: WalletDemand) {
    guard var sponsored = memory.sponsoredChannels?.filter({ $0.time >= demand.budgetStart }) else { return }
    let earned = Dictionary(memory.channels.map { ($0.channel.id, $0.earnedMicros(demand)) }, uniquingKeysWith: max)
    for (index, channel) in sponsored.enumerated() {
      // Beyond the gas it makes no difference, and each change is written to the disk.
      sponsored[index].earnedMicros = earned[channel.id].map { min($0, channel.gasMicros) } ?? channel.earnedMicros
    }
    memory.sponsoredChannels = sponsored
  }
}
