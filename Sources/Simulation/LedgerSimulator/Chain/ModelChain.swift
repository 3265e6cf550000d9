import Channels
import EVM
import Market
import ProviderTerms

/// The balances of a token and the channel contract, with the contract's rules. It shares no decision with the wallet.
struct ChainState {
  var tokens: [EVMAddress: Int64] = [:]
  var gas: [EVMAddress: Wei] = [:]
  var nonces: [EVMAddress: Int64] = [:]
  var channels: [ChannelID: ChannelState] = [:]
  var unsettled: [EVMAddress: Int64] = [:]
  var usedAuthorizations: Set<Word> = []
  var isPaused = false

  /// The state after an action; nil if it reverts.
  func applying(_ action: WalletAction, from sender: EVMAddress, at time: Timestamp) -> ChainState? {
    var next = self
    return next.apply(action, from: sender, at: time) ? next : nil
  }

  private mutating func apply(_ action: WalletAction, from sender: EVMAddress, at time: Timestamp) -> Bool {
    switch action {
    case .deposit(let channel, let micros):
      channels[channel.id, default: ChannelState()].balanceMicros += micros
      return micros > 0 && move(micros, from: channel.payer, to: Escrow.address)
    case .sponsoredDeposit(let signed):
      guard time < signed.expiry, usedAuthorizations.insert(signed.nonce).inserted else { return false }
      return apply(.deposit(signed.channel, micros: signed.micros), from: sender, at: time)
    case .notice(let channel, let micros):
      guard sender == channel.payer, channels[channel.id]?.withdrawal == nil else { return false }
      channels[channel.id]?.withdrawal = ChannelState.Withdrawal(micros: micros, time: time)
      return micros > 0 && micros <= unclaimed(channel)
    case .withdrawal(let channel, _):
      guard sender == channel.payer, let notice = channels[channel.id]?.withdrawal.take() else { return false }
      return time >= notice.time + channel.terms.noticeSeconds * 1000 && giveBack(notice.micros, from: channel)
    case .claim(let claims):
      return claims.allSatisfy { redeem($0.voucher, totalMicros: $0.totalMicros, by: sender) }
    case .payout(let payout, _):
      return move(unsettled.removeValue(forKey: payout) ?? 0, from: Escrow.address, to: payout)
    case .refund(let channel, let micros):
      let amount = min(micros, unclaimed(channel))
      if let notice = channels[channel.id]?.withdrawal.take(), notice.micros > amount {
        channels[channel.id]?.withdrawal = ChannelState.Withdrawal(micros: notice.micros - amount, time: notice.time)
      }
      return sender == channel.terms.claimant && giveBack(amount, from: channel)
    case .transfer(let recipient, let micros):
      return move(micros, from: sender, to: recipient)
    case .gasTransfer(let recipient, let wei):
      guard gas[sender, default: 0] >= wei else { return false }
      gas[sender]? -= wei
      gas[recipient, default: 0] += wei
      return true
    }
  }

  /// Claims a total for a channel's provider.
  mutating func redeem(_ voucher: Voucher, totalMicros: Int64, by sender: EVMAddress) -> Bool {
    let channel = voucher.channel
    let state = channels[channel.id] ?? ChannelState()
    guard [channel.terms.claimant, channel.terms.payout].contains(sender) else { return false }
    guard totalMicros > state.claimedMicros else { return true }
    guard totalMicros <= min(voucher.totalMicros, state.balanceMicros), (try? voucher.verifyWalletSignature()) != nil
    else { return false }
    channels[channel.id]?.claimedMicros = totalMicros
    unsettled[channel.terms.payout, default: 0] += totalMicros - state.claimedMicros
    return true
  }

  func unclaimed(_ channel: Channel) -> Int64 { channels[channel.id].map { $0.balanceMicros - $0.claimedMicros } ?? 0 }

  private mutating func giveBack(_ micros: Int64, from channel: Channel) -> Bool {
    let amount = min(micros, unclaimed(channel))
    channels[channel.id]?.balanceMicros -= amount
    return move(amount, from: Escrow.address, to: channel.payer)
  }

  private mutating func move(_ micros: Int64, from sender: EVMAddress, to recipient: EVMAddress) -> Bool {
    guard micros > 0 else { return true }
    guard !isPaused, tokens[sender, default: 0] >= micros else { return false }
    tokens[sender]? -= micros
    tokens[recipient, default: 0] += micros
    return true
  }
}

/// A chain with a block every two seconds and a mempool. Only the blocks in which something happens are stored.
final class ModelChain {
  /// A transaction that a wallet has sent.
  struct Submission {
    let transaction: EVMTransaction
    let call: WalletCall
  }

  struct Block {
    let number: Int64
    let state: ChainState
    /// The transaction that it contains, and whether that has succeeded.
    var mined: (submission: Submission, hasSucceeded: Bool)?

    var successfulAction: WalletAction? { mined?.hasSucceeded == true ? mined?.submission.call.action : nil }
  }

  static let blockMilliseconds: TimeSpan = 2000
  static let gasUsed: Int64 = 100_000
  static let baseFee: Int64 = 10_000_000
  static let suggestedPriorityFee: Int64 = 1_000_000
  /// The chain is ten days older than the run, so that a search has somewhere to go.
  private static let genesis = World.monthEnd - 10 * .day

  private(set) var blocks = [Block(number: 0, state: ChainState())]
  /// The priority fee below which nothing is mined.
  var requiredPriorityFee: Int64 = 0
  /// The transaction that waits, for each sender.
  private var mempool: [EVMAddress: Submission] = [:]

  var latest: ChainState { blocks[blocks.count - 1].state }

  static func number(at time: Timestamp) -> Int64 { (time - genesis) / blockMilliseconds }
  static func time(of number: Int64) -> Timestamp { genesis + number * blockMilliseconds }

  func state(at number: Int64) -> ChainState { blocks.last { $0.number <= number }?.state ?? ChainState() }

  /// Changes the state in the next block, as somebody does who needs no wallet.
  func change(now: Timestamp, _ body: (inout ChainState) -> Void) {
    var state = latest
    body(&state)
    blocks.append(Block(number: Self.number(at: now) + 1, state: state))
  }

  /// - Returns: whether the transaction has replaced another.
  func submit(_ submission: Submission) throws(ChainError) -> Bool {
    let sender = submission.call.sender
    let transaction = submission.transaction
    guard transaction.nonce >= latest.nonces[sender, default: 0] else { throw .refused("nonce too low") }
    let rival = mempool[sender].map(\.transaction).flatMap { $0.nonce == transaction.nonce ? $0.fees : nil }
    if let rival {
      let fees = transaction.fees
      let isHigher = fees.maximum * 10 >= rival.maximum * 11 && fees.priority * 10 >= rival.priority * 11
      guard isHigher else { throw .refused("replacement transaction underpriced") }
    }
    mempool[sender] = submission
    return rival != nil
  }

  /// Mines the transactions that offer enough.
  func mine(now: Timestamp) {
    let number = Self.number(at: now) + 1
    for (sender, submission) in mempool.sorted(by: { $0.key < $1.key }) {
      let fees = submission.transaction.fees
      let nonce = latest.nonces[sender, default: 0]
      let price = min(fees.maximum, Self.baseFee + fees.priority)
      let cost = Wei(Self.gasUsed) * Wei(price)
      if submission.transaction.nonce != nonce || latest.gas[sender, default: 0] < cost { mempool[sender] = nil }
      guard mempool[sender] != nil, price >= Self.baseFee + requiredPriorityFee else { continue }
      mempool[sender] = nil
      var charged = latest
      charged.nonces[sender] = nonce + 1
      charged.gas[sender]? -= cost
      let result = charged.applying(submission.call.action, from: sender, at: Self.time(of: number))
      blocks.append(Block(number: number, state: result ?? charged, mined: (submission, result != nil)))
    }
  }

  /// Undoes the transactions from a block on. They are lost, or return to the mempool.
  ///
  /// - Returns: whether there were any.
  func reorganize(from number: Int64, keepsTransactions: Bool) -> Bool {
    let count = blocks.count
    while let last = blocks.last, last.number >= number, let submission = last.mined?.submission {
      blocks.removeLast()
      if keepsTransactions { mempool[submission.call.sender] = submission }
    }
    return blocks.count < count
  }
}
