import EVM
import Market
import ProviderTerms

/// What a wallet keeps across a restart.
///
/// No money depends on it. Without it the wallet finds its deposits on the chain, and the ledger has the vouchers.
public struct WalletMemory: Equatable, Codable, Sendable {
  /// The channels that are watched, the oldest first.
  public internal(set) var channels: [ChannelRecord] = []
  /// The latest transactions, the oldest first. One nonce can have several that are pending.
  public internal(set) var transactions: [TransactionRecord] = []
  /// Where everything is being sent.
  public internal(set) var destination: EVMAddress?
  /// When the owner asked for that.
  @StoredTime var withdrawnAt = Timestamp.zero
  /// The wallet knows what all transactions below this nonce did, or is searching for them.
  var nonce: Int64 = 0
  /// A block in which the wallet had no later transaction.
  var block: Int64 = 0
  /// Its tokens in that block; nil in the files of earlier releases.
  var tokenMicros: Int64?
  /// When the chain was read, to within some minutes; zero if it never was.
  @StoredTime var observedAt = Timestamp.zero
  /// The time of the block that was read when a channel last changed.
  @StoredTime var blockTime = Timestamp.zero
  /// The searches for deposits that are not finished.
  var searches: [DepositSearch] = []
  /// The payout addresses for which the wallet may have claimed something that has not been sent.
  var unsettled: Set<EVMAddress> = []
  /// What selling has cost in transactions that are no longer listed, in one sum for each month.
  var earlierGasCosts: [GasCost]?
  /// What the wallet has paid for the deposits of renters without gas, the oldest first.
  var sponsoredChannels: [SponsoredChannel]?

  public init() {}

  /// Adds one of the wallet's own channels, unless it is known.
  ///
  /// - Returns: its index in ``channels``.
  @discardableResult
  mutating func watchOutgoing(_ channel: Channel, isOpenedHere: Bool, now: Timestamp) -> Int {
    if let known = channels.firstIndex(where: { $0.channel == channel }) { return known }
    channels.append(ChannelRecord(channel, isIncoming: false, isOpenedHere: isOpenedHere, now: now))
    return channels.count - 1
  }
}

/// A channel that a wallet watches.
public struct ChannelRecord: Equatable, Codable, Sendable {
  public let channel: Channel
  /// Whether the wallet is the provider's.
  public let isIncoming: Bool
  /// Whether the wallet remembers opening it. Of any other channel, it cannot know that it was never emptied.
  let isOpenedHere: Bool
  /// What the contract holds for it; nil until it has been read.
  public internal(set) var state: ChannelState?
  /// Whether it is being closed.
  public internal(set) var isRetired = false
  /// When its state was last seen to change.
  @StoredTime var changedAt: Timestamp
  /// Since when nothing has needed it; nil while something does.
  @OptionalStoredTime var idleSince: Timestamp?
  /// When the claimed total was last seen to rise, by the chain's clock.
  @OptionalStoredTime var claimedAt: Timestamp?
  /// When the wallet began to watch it.
  @StoredTime private(set) var watchedSince: Timestamp
  /// The deposit that its provider has been asked to submit, until that is made or has expired.
  var authorization: DepositAuthorization?

  init(_ channel: Channel, isIncoming: Bool, isOpenedHere: Bool = false, now: Timestamp) {
    self.channel = channel
    self.isIncoming = isIncoming
    self.isOpenedHere = isOpenedHere
    changedAt = now
    watchedSince = now
  }

  /// When the renter's withdrawal notice runs out, by the chain's clock; nil without a notice.
  public var withdrawalDeadline: Timestamp? { state?.withdrawal.map { $0.time + channel.terms.noticeMilliseconds } }

  /// What the channel has paid, in micro-units.
  public func spentMicros(_ demand: WalletDemand) -> Int64 {
    state?.spentMicros(voucherMicros: demand.channels[channel.id]?.payableMicros ?? 0) ?? 0
  }

  /// What belongs to the provider, collected or not, in micro-units.
  func earnedMicros(_ demand: WalletDemand) -> Int64 {
    spentMicros(demand) - (demand.channels[channel.id]?.advanceMicros ?? 0)
  }

  /// What still belongs to the renter, including an advance, in micro-units.
  public func returnableMicros(_ demand: WalletDemand) -> Int64 {
    max(0, (state?.balanceMicros ?? 0) - earnedMicros(demand))
  }

  /// What no voucher has spent, in micro-units.
  public func unspentMicros(_ demand: WalletDemand) -> Int64 {
    max(0, (state?.balanceMicros ?? 0) - spentMicros(demand))
  }
}

/// A transaction that a wallet has signed.
public struct TransactionRecord: Equatable, Codable, Sendable {
  /// What has become of a transaction. The raw values are on disk.
  public enum State: String, Codable, Sendable {
    case pending, confirmed, failed
  }

  public let hash: Word
  public let nonce: Int64
  /// What it is about.
  public let subject: WalletAction.Subject
  /// The tokens that it moves.
  public let micros: Int64
  /// When it was signed.
  @StoredTime public private(set) var time: Timestamp
  /// What has become of it.
  public internal(set) var state = State.pending
  let fees: GasFees
  /// What it has cost or is expected to, in micro-units.
  var gasMicros: Int64
  /// The channel into which it deposits.
  let funded: ChannelID?
  /// What it claims of each channel.
  let claims: [ChannelID: VoucherCollection]
}
