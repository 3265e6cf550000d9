import EVM
import Market
import ProviderTerms

/// Why an action that is due has not been carried out.
public struct Obstacle: Hashable, Sendable {
  /// The reasons why an action fails.
  public enum Cause: Error, Hashable, Sendable {
    /// Its simulation fails, for example because the token is paused. The text is the server's.
    case reverts(String)
    /// It was mined, and failed.
    case failed
    /// It would cost more than the owner allows.
    case tooExpensive
    /// It would cost more gas than the wallet has.
    case noGas
  }

  /// Why the latest attempt failed.
  public let cause: Cause
  /// When the first attempt failed.
  public let since: Timestamp
  let retryAt: Timestamp
}

/// Turning an action into a transaction: its fees, and replacing one that is stuck.
extension WalletCore {
  /// About what a deposit takes, or a claim with its payout.
  static let typicalGas: Int64 = 150_000
  /// About the size of their calls.
  static let typicalCallBytes = 600
  /// What a signed transaction has besides its call.
  private static let envelopeBytes = 120
  /// How long a transaction may wait before it is replaced by one with higher fees.
  private static let replacementMilliseconds: TimeSpan = 60_000
  private static let weiPerUnit: Wei = 1_000_000_000_000_000_000

  // MARK: Costs

  private var typicalCost: Wei? {
    snapshot.map { typicalCost(feePerGas: max(1, $0.baseFee + $0.priorityFee), $0) }
  }

  func typicalCost(feePerGas: Int64, _ snapshot: ChainSnapshot) -> Wei {
    Wei(Self.typicalGas) * Wei(feePerGas) + dataFee(callBytes: Self.typicalCallBytes, snapshot)
  }

  func dataFee(callBytes: Int, _ snapshot: ChainSnapshot) -> Wei {
    Wei(callBytes + Self.envelopeBytes) * Wei(snapshot.dataFeePerByte)
  }

  /// What a typical transaction costs at the present fees, in micro-units.
  public var typicalCostMicros: Int64 { micros(worth: typicalCost ?? 0) }

  /// For how many typical transactions the wallet has gas; nil until the chain has been read.
  public var affordableTransactions: Int64? {
    guard let snapshot, let typicalCost else { return nil }
    return min(Int64(clamping: snapshot.gasBalance / typicalCost), Asset.amounts.upperBound)
  }

  func micros(worth wei: Wei) -> Int64 {
    let (product, overflows) = wei.multipliedReportingOverflow(by: Wei(policy.gasRateMicros))
    let micros = overflows ? Int64.max : Int64(clamping: product / Self.weiPerUnit)
    return min(micros, Asset.amounts.upperBound / Int64(WalletMemory.keptTransactions))
  }

  /// Fees that stay sufficient if the base fee doubles. Only the actual base fee is charged.
  func marketFees(_ snapshot: ChainSnapshot) -> GasFees {
    GasFees(maximum: max(1, 2 * snapshot.baseFee + snapshot.priorityFee), priority: snapshot.priorityFee)
  }

  private func fees(for call: WalletCall, gas: Int64, _ snapshot: ChainSnapshot, now: Timestamp)
    throws(Obstacle.Cause) -> GasFees
  {
    var fees = marketFees(snapshot)
    if let stuck = pendingTransactions.last(where: { $0.nonce == snapshot.nonce }) {
      // Servers take a replacement only if both fees are at least a tenth higher.
      let isReplacing = now >= stuck.time + Self.replacementMilliseconds
      func raised(_ fee: Int64) -> Int64 { isReplacing ? min(fee + fee / 4 + 1, ChainSnapshot.highestFee) : fee }
      fees.maximum = max(fees.maximum, raised(stuck.fees.maximum))
      fees.priority = max(fees.priority, raised(stuck.fees.priority))
    }

    // Missing a deadline would cost the whole claim, so an urgent one may spend half of it.
    let atStake = call.action.redemptions.filter(\.isUrgent).reduce(0) { $0 + $1.addedMicros }
    let budget = Wei(max(policy.maxGasMicros, atStake / 2)) * Self.weiPerUnit
    let dataFee = dataFee(callBytes: call.call.data.count, snapshot)
    let allowedCost = policy.gasRateMicros == 0 ? Wei.max : budget / Wei(policy.gasRateMicros)
    let allowed = (allowedCost - min(allowedCost, dataFee)) / Wei(gas)
    let affordable = (snapshot.gasBalance - min(snapshot.gasBalance, call.call.value + dataFee)) / Wei(gas)
    let needed = Wei(snapshot.baseFee + snapshot.priorityFee)
    guard affordable >= needed else { throw .noGas }
    guard allowed >= needed else { throw .tooExpensive }
    fees.maximum = min(fees.maximum, Int64(clamping: min(allowed, affordable)))
    fees.priority = min(fees.priority, fees.maximum)
    return fees
  }

  // MARK: Transactions

  /// Whether a transaction may be sent. One that is mined is left to be confirmed.
  func maySend(_ snapshot: ChainSnapshot, now: Timestamp) -> Bool {
    snapshot.minedNonce <= snapshot.nonce && now >= resendAt
  }

  func call(for action: WalletAction, _ snapshot: ChainSnapshot) -> WalletCall {
    let call: EVMCall
    switch action {
    case .deposit(let channel, let micros):
      // Whole days, so that sending the same deposit again gives the same transaction.
      let expiry = snapshot.time.roundedDown(to: .day) + .day * 2
      call = Escrow.deposit(
        micros, into: channel, serial: snapshot.nonce, validBefore: expiry, token: snapshot.tokenDomain, key: key)
    case .sponsoredDeposit(let signed): call = Escrow.deposit(signed)
    case .notice(let channel, let micros): call = Escrow.initiateWithdrawal(micros, from: channel)
    case .withdrawal(let channel, _): call = Escrow.finalizeWithdrawal(from: channel)
    case .claim(let claims): call = Escrow.claim(claims)
    case .payout(let payout, _): call = Escrow.settle(payout: payout, token: asset.token)
    case .refund(let channel, let micros): call = Escrow.refund(micros, from: channel)
    case .transfer(let recipient, let micros): call = Token.transfer(micros, to: recipient, token: asset.token)
    case .gasTransfer(let recipient, let wei): call = EVMCall(to: recipient, value: wei)
    }
    return WalletCall(sender: address, action: action, call: call)
  }

  /// Signs a call that has passed its simulation, and remembers it.
  mutating func sign(_ call: WalletCall, estimatedGas: Int64, _ snapshot: ChainSnapshot, now: Timestamp)
    throws(Obstacle.Cause) -> EVMTransaction
  {
    let gas = estimatedGas + estimatedGas / 4
    let fees = try fees(for: call, gas: gas, snapshot, now: now)
    let transaction = EVMTransaction(
      call.call, chainID: asset.chainID, nonce: snapshot.nonce, gas: gas, fees: fees, key: key)
    let action = call.action
    obstacles[action.subject] = nil
    if pendingTransactions.isEmpty { activeAt = now }
    guard !memory.transactions.contains(where: { $0.hash == transaction.hash }) else { return transaction }

    if case .deposit(let channel, _) = action { memory.watchOutgoing(channel, isOpenedHere: true, now: now) }
    var claims: [ChannelID: VoucherCollection] = [:]
    for claim in action.redemptions {
      let channel = claim.voucher.channel
      memory.unsettled.insert(channel.terms.payout)
      claims[channel.id] = VoucherCollection(
        transaction: transaction.hash, addedMicros: claim.addedMicros, totalMicros: claim.totalMicros, time: now)
    }
    let expectedFee = min(fees.maximum, snapshot.baseFee + fees.priority)
    let expectedCost = Wei(estimatedGas) * Wei(expectedFee) + dataFee(callBytes: call.call.data.count, snapshot)
    let record = TransactionRecord(
      hash: transaction.hash, nonce: transaction.nonce, subject: action.subject, micros: action.micros, time: now,
      fees: fees, gasMicros: micros(worth: expectedCost), funded: action.fundedChannel?.id, claims: claims)
    memory.add(record)
    return transaction
  }

  /// Notes the server's answer to a transaction.
  mutating func noteSubmission(rejection: String?, now: Timestamp) {
    self.rejection = rejection
    resendAt = now + Self.replacementMilliseconds
  }

  /// Sets an action aside, so that it does not hold up the others.
  mutating func block(_ subject: WalletAction.Subject, by cause: Obstacle.Cause, now: Timestamp) {
    // Only a failure on the chain has cost gas.
    let wait: TimeSpan = cause == .failed ? 600_000 : 20_000
    obstacles[subject] = Obstacle(cause: cause, since: obstacles[subject]?.since ?? now, retryAt: now + wait)
  }
}
