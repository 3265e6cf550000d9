import EVM
import Market
import ProviderTerms
import Records
import Wire

/// What the contract holds for a channel. Amounts are in micro-units.
public struct ChannelState: Hashable, Codable, Sendable {
  /// The renter's notice that it takes money back.
  public struct Withdrawal: Hashable, Codable, Sendable {
    /// How much.
    public let micros: Int64
    /// When notice was given, by the chain's clock.
    @StoredTime public private(set) var time: Timestamp

    public init(micros: Int64, time: Timestamp) {
      self.micros = micros
      self.time = time
    }
  }

  /// All deposits, less what has gone back to the renter. It includes what has been claimed.
  public var balanceMicros: Int64
  /// What the provider has redeemed.
  public var claimedMicros: Int64
  /// The notice that is running.
  public var withdrawal: Withdrawal?

  /// A state; by default that of a channel which was never funded.
  public init(balanceMicros: Int64 = 0, claimedMicros: Int64 = 0, withdrawal: Withdrawal? = nil) {
    self.balanceMicros = balanceMicros
    self.claimedMicros = claimedMicros
    self.withdrawal = withdrawal
  }

  /// Whether nothing is left to claim or to take back.
  public var isEmpty: Bool { balanceMicros <= claimedMicros }

  /// What the channel has paid, given its highest voucher.
  ///
  /// A claim counts even if its voucher has been lost, and a voucher no longer counts once its money has been withdrawn.
  public func spentMicros(voucherMicros: Int64) -> Int64 { max(claimedMicros, min(voucherMicros, balanceMicros)) }
}

/// A transaction in which this node has redeemed a voucher.
public struct VoucherCollection: Hashable, Codable, Sendable {
  /// The transaction's hash.
  public let transaction: Word
  /// By how much it raised the claimed total.
  public let addedMicros: Int64
  /// The claimed total after it.
  public let totalMicros: Int64
  /// When it was signed.
  @StoredTime public private(set) var time: Timestamp
}

/// What a wallet knows of a channel. The ledger stores it, so that balances hold while the chain cannot be reached.
public struct ChannelStatus: Hashable, Sendable {
  /// How long an empty channel is still watched, in case a reorganisation undoes its end.
  private static let afterlifeMilliseconds: TimeSpan = 86_400_000

  public let id: ChannelID
  /// What the contract holds for it.
  public let state: ChannelState
  /// Whether this node has decided to close it. It then covers nothing, and is never funded again.
  public var isRetired: Bool
  /// When the state was last seen to change.
  public let changedAt: Timestamp
  /// This node's claims, the oldest first.
  public var collections: [VoucherCollection]

  /// A channel's status.
  public init(
    id: ChannelID, state: ChannelState, isRetired: Bool, changedAt: Timestamp, claims: [VoucherCollection] = []
  ) {
    self.id = id
    self.state = state
    self.isRetired = isRetired
    self.changedAt = changedAt
    self.collections = claims
  }

  /// Whether the channel has been empty for so long that it need not be watched.
  public func isFinished(now: Timestamp) -> Bool { state.isEmpty && now > changedAt + Self.afterlifeMilliseconds }
}

extension ChannelStatus: WireCoded {
  /// Room for the claims of many years.
  public static var maximumBytes: Int { 4 << 20 }

  /// The status as a message.
  public var wire: WireChannelStatus {
    var wire = WireChannelStatus()
    wire.channel = .init(id.bytes)
    wire.balanceMicros = UInt64(state.balanceMicros)
    wire.claimedMicros = UInt64(state.claimedMicros)
    wire.withdrawalMicros = UInt64(state.withdrawal?.micros ?? 0)
    wire.withdrawalMs = state.withdrawal?.time.wire ?? 0
    wire.isRetired = isRetired
    wire.changedMs = changedAt.wire
    wire.claims = collections.map(\.wire)
    return wire
  }

  /// Reads a status.
  public init(wire: WireChannelStatus) throws(DocumentError) {
    let withdrawalMicros = try Field.number(wire.withdrawalMicros, "withdrawal_micros", Asset.amounts)
    let withdrawalTime = try Field.optionalTime(wire.withdrawalMs, "withdrawal_ms")
    id = try Field.word(wire.channel, "channel")
    state = ChannelState(
      balanceMicros: try Field.number(wire.balanceMicros, "balance_micros", Asset.amounts),
      claimedMicros: try Field.number(wire.claimedMicros, "claimed_micros", Asset.amounts),
      withdrawal: withdrawalTime.map { ChannelState.Withdrawal(micros: withdrawalMicros, time: $0) })
    isRetired = wire.isRetired
    changedAt = try Field.time(wire.changedMs, "changed_ms")
    collections = try wire.claims.map(VoucherCollection.init(wire:))
  }
}

extension VoucherCollection {
  fileprivate var wire: WireChannelClaim {
    var wire = WireChannelClaim()
    wire.transaction = .init(transaction.bytes)
    wire.addedMicros = UInt64(addedMicros)
    wire.totalMicros = UInt64(totalMicros)
    wire.timeMs = time.wire
    return wire
  }

  fileprivate init(wire: WireChannelClaim) throws(DocumentError) {
    transaction = try Field.word(wire.transaction, "transaction")
    addedMicros = try Field.number(wire.addedMicros, "added_micros", Asset.amounts)
    totalMicros = try Field.number(wire.totalMicros, "total_micros", Asset.amounts)
    time = try Field.time(wire.timeMs)
  }
}
