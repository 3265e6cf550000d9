import Market
import ProviderTerms

/// What a wallet's owner has decided. Amounts are in micro-units of the market's currency.
public struct WalletPolicy: Hashable, Sendable {
  /// The withdrawal notices that a provider can ask for and that a renter accepts, in seconds: one day to a week.
  public static let notices: ClosedRange<Int64> = 86_400...604_800

  /// Where earnings go; nil on a node that takes no deposits.
  public var payout: EVMAddress?
  /// The withdrawal notice that the node asks of its renters, in seconds.
  public var noticeSeconds = Self.notices.lowerBound
  /// How long a deposit stays unused before it is taken back.
  public var idleMilliseconds: TimeSpan = 3_600_000
  /// The smallest deposit, if the wallet and the limits allow as much. It saves a transaction for each small purchase.
  public var minDepositMicros: Int64 = 5_000_000
  /// The most that is locked with one provider.
  public var maxPerProviderMicros: Int64 = 200_000_000
  /// The most that is locked with all providers.
  public var maxLockedMicros: Int64 = 500_000_000
  /// What one unit of the chain's own currency is worth. With 0, gas counts as free.
  public var gasRateMicros: Int64 = 0
  /// The priority fee below which the chain mines nothing, whatever a server suggests, in wei.
  public var leastPriorityFee: Int64 = 0
  /// The most that one transaction may cost.
  public var maxGasMicros: Int64 = 500_000
  /// After so much gas in 24 hours, no more deposits are made.
  public var gasPerDayMicros: Int64 = 5_000_000
  /// How often the chain is read while nothing is expected of it.
  public var pollMilliseconds: TimeSpan = 30_000

  /// The usual limits.
  public init() {}
}
