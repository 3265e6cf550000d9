import EVM
import Market

/// The renter's side of doing without gas: it signs its deposits, and asks for its refunds.
extension WalletCore {
  /// How long a provider has to submit a deposit. Until then, the tokens are reserved for it.
  static let authorizationMilliseconds: TimeSpan = 300_000
  /// A notice and a withdrawal.
  private static let transactionsToWithdraw: Int64 = 2
  static let largestOddMicros: Int64 = 250

  /// Whether providers have to submit the wallet's deposits.
  public var needsSponsor: Bool { affordableTransactions ?? .max < Self.transactionsPerChannel }

  /// The deposits that may still be made.
  var authorizations: [DepositAuthorization] { memory.channels.compactMap(\.authorization) }

  /// Signs the first deposit that is due. The next one is planned without its tokens, in the next round.
  mutating func authorizeDeposit(_ demand: WalletDemand, _ snapshot: ChainSnapshot, now: Timestamp) {
    // A transaction from when there was gas may be a deposit too.
    guard needsSponsor, !hasTransactionInFlight, let due = dueDeposits(demand, now: now).first else { return }
    let index = memory.watchOutgoing(due.channel, isOpenedHere: true, now: now)
    let balance = memory.channels[index].state?.balanceMicros ?? 0
    let odd = Self.oddMicros(for: due.channel, holding: balance)
    let micros = due.micros - odd >= max(1, due.shortfallMicros) ? due.micros - odd : due.micros
    let expiry = max(now, snapshot.headTime) + Self.authorizationMilliseconds
    memory.channels[index].authorization = DepositAuthorization(
      micros, into: due.channel, holding: balance, expiry: expiry, token: snapshot.tokenDomain, key: key)
    activeAt = now
  }

  /// After a restore, only a change of the balance shows such a deposit. An odd amount keeps a round sum that the owner
  /// has sent to the wallet from cancelling it out.
  private static func oddMicros(for channel: Channel, holding balance: Int64) -> Int64 {
    let hash = Word(hashing: channel.id.bytes + Word(balance).bytes)
    return 1 + Int64(hash.bytes[0]) % largestOddMicros
  }

  /// Forgets the deposits that have been made, or no longer can be.
  mutating func reviewAuthorizations(_ snapshot: ChainSnapshot) {
    for (index, record) in memory.channels.enumerated() {
      guard let signed = record.authorization, let state = snapshot.channels[record.channel.id] else { continue }
      guard state.balanceMicros > signed.balanceMicros || snapshot.time >= signed.expiry else { continue }
      memory.channels[index].authorization = nil
    }
  }

  /// The channels whose providers are asked for a refund, since the wallet cannot afford to withdraw.
  func refundRequests(_ demand: WalletDemand, chainTime: Timestamp) -> [Channel] {
    guard affordableTransactions ?? .max < Self.transactionsToWithdraw else { return [] }
    return withdrawals(demand, chainTime: chainTime).compactMap { action in
      if case .notice(let channel, _) = action { channel } else { nil }
    }
  }
}
