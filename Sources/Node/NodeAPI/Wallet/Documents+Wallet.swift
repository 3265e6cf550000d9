import Market

/// The node's wallet, as returned by `GET /v1/wallet`. When it is off, all optional fields are nil.
public struct WalletDocument: Codable, Hashable, Sendable {
  /// What the wallet is doing.
  public enum State: String, OpenEnum {
    /// No chain is set.
    case off
    /// The chain has not been read since the node started.
    case connecting
    /// It pays and collects.
    case ready
    /// It also searches the chain for deposits that it made before a restore.
    case searching
    /// It is sending everything to `withdrawalAddress`.
    case withdrawing
    /// A newer node has sent a state that this version does not know.
    case unknown
  }

  /// What the wallet is doing. `off`: no chain is set. `connecting`: the chain has not been read since the node
  /// started. `ready`: it pays and collects. `searching`: it also searches the chain for deposits that it made before a
  /// restore. `withdrawing`: it is sending everything to `withdrawal_address`.
  public var state: State
  /// The chain that the wallet is on.
  public var chain: ChainDocument?
  /// The address to send tokens and gas to.
  public var address: String?
  /// `true` while the wallet is empty and the node has no backup. Only the node's key can move the money, so people are
  /// not shown the address until then.
  @OmittedIfFalse public var awaitsBackup: Bool = false
  /// The address as a link that a wallet app opens.
  public var link: String?
  /// The rows of the link's QR code without a margin, `1` for dark.
  public var code: [String]?
  /// The tokens that are not locked. Nil until the chain has been read.
  public var balanceMicros: Int64?
  /// The unspent part of this node's deposits.
  public var lockedMicros: Int64 = 0
  /// The balance in the chain's own currency, as a decimal number. Nil until the chain has been read.
  public var gas: String?
  /// About how many transactions the gas pays for at the current fees.
  public var gasTransactions: Int64?
  /// Where everything is being sent. Nil without a withdrawal.
  public var withdrawalAddress: String?
  /// The wallets of replaced keys that are still moving their money to this one.
  public var formerAddresses: [String] = []
  /// The channels that hold money or did so within the last day, the newest first.
  public var channels: [ChannelDocument] = []
  /// The latest transactions, the newest first.
  public var transactions: [TransactionDocument] = []
  /// The owner's settings.
  public var settings: WalletSettingsDocument?
  /// The Lightning wallet; nil if none is connected.
  public var lightning: LightningDocument?
  /// Problems that need the owner's attention, in one or two sentences each.
  public var problems: [String] = []

  /// A wallet about which nothing else is known.
  public init(state: State) { self.state = state }
}

/// A chain, and the token that is used on it.
public struct ChainDocument: Codable, Hashable, Sendable {
  /// A name such as `base`, or `chain 31337`.
  public var name: String
  /// The chain's id.
  public var id: Int64
  /// The address of the token's contract.
  public var token: String
  /// What the token is called, such as `USDC`.
  public var tokenSymbol: String
  /// The currency in which gas is paid, such as `ETH`.
  public var gasSymbol: String
  /// When the chain was last read.
  public var observedMs: Timestamp?

  public init(name: String, id: Int64, token: String, tokenSymbol: String, gasSymbol: String) {
    self.name = name
    self.id = id
    self.token = token
    self.tokenSymbol = tokenSymbol
    self.gasSymbol = gasSymbol
  }
}

/// A payment channel from a renter to a provider.
public struct ChannelDocument: Codable, Hashable, Sendable {
  /// This node's part in a channel.
  public enum Role: String, OpenEnum {
    case renter, provider, unknown
  }

  /// Where a channel is in its life.
  public enum State: String, OpenEnum {
    /// The deposit is not confirmed, or the provider has not acknowledged it.
    case opening
    /// It pays for leases.
    case open
    /// The unspent part is on its way back to the renter.
    case closing
    /// Nothing unspent is left.
    case closed
    /// A newer node has sent a state that this version does not know.
    case unknown
  }

  /// The channel's id in the contract.
  public var id: String
  /// This node's role in the channel.
  public var role: Role
  /// The other node. After a restore it may be only the first 24 digits of its id.
  public var node: String
  /// `opening`: the deposit is not confirmed, or the provider has not acknowledged it. `open`: the channel pays for
  /// leases. `closing`: the unspent part is on its way back to the renter. `closed`: nothing unspent is left.
  public var state: State
  /// What has been deposited, less what has been returned.
  public var depositMicros: Int64 = 0
  /// The part of the deposit that vouchers have paid to the provider.
  public var spentMicros: Int64 = 0
  /// The part of `spent_micros` that the provider has claimed on the chain.
  public var claimedMicros: Int64 = 0
  /// When the withdrawal notice runs out. Nil without a notice.
  public var returnsMs: Timestamp?

  /// A channel without money.
  public init(id: String, role: Role, node: String, state: State) {
    self.id = id
    self.role = role
    self.node = node
    self.state = state
  }
}

/// A transaction that the wallet has signed.
public struct TransactionDocument: Codable, Hashable, Sendable {
  /// What a transaction does.
  public enum Kind: String, Codable, Sendable {
    /// Opens or tops up a channel.
    case deposit
    /// Submits the deposit of a renter that has no gas.
    case sponsoredDeposit = "sponsored_deposit"
    /// Gives notice that the unspent part of a deposit is withdrawn.
    case notice
    /// Takes that part back after the notice.
    case withdrawal
    /// Redeems vouchers.
    case claim
    /// Sends what was claimed to the payout address.
    case payout
    /// Returns the unspent part of a renter's deposit.
    case refund
    /// Sends tokens to another address.
    case transfer
    /// Sends gas to another address.
    case gasTransfer = "gas_transfer"
  }

  /// What has become of a transaction.
  public enum State: String, OpenEnum {
    case pending, confirmed, failed, unknown
  }

  /// The transaction's hash.
  public var hash: String
  /// `deposit` opens or tops up a channel, and `sponsored_deposit` does so for a renter that has no gas. `notice`
  /// announces that the unspent part of a deposit is withdrawn, and `withdrawal` takes it back after the notice.
  /// `claim` redeems vouchers, and `payout` sends what was claimed to the payout address. `refund` returns the unspent
  /// part of a renter's deposit. `transfer` sends tokens to another address, and `gas_transfer` sends gas.
  public var kind: Kind
  /// The transaction's state.
  public var state: State
  /// When it was signed.
  public var timeMs: Timestamp
  /// The tokens that it moves; 0 for a transfer of gas.
  public var amountMicros: Int64
  /// Its page in the chain's explorer. Nil for a chain without one.
  public var link: String?

  /// A transaction without a link.
  public init(hash: String, kind: Kind, state: State, timeMs: Timestamp, amountMicros: Int64) {
    self.hash = hash
    self.kind = kind
    self.state = state
    self.timeMs = timeMs
    self.amountMicros = amountMicros
  }
}

/// The settings that decide what a wallet pays and accepts. Amounts are in micro-units of the market's currency.
public struct WalletSettingsDocument: Codable, Hashable, Sendable {
  /// `wallet.payout`: where earnings go. Nil on a node that only rents.
  public var payout: String?
  /// Whether the node currently accepts deposits. It needs a payout address and gas.
  public var takesDeposits = false
  /// `wallet.notice`: how long a renter's withdrawal takes if this node does not refund it sooner.
  public var noticeMs: TimeSpan = 0
  /// `credit.stranger`: what a stranger may owe without a deposit.
  public var strangerCreditMicros: Int64 = 0
  /// `wallet.min_deposit`: the smallest deposit that the wallet makes if it has that much.
  public var minDepositMicros: Int64 = 0
  /// `wallet.max_per_provider`: the most that is locked with one provider.
  public var maxPerProviderMicros: Int64 = 0
  /// `wallet.max_locked`: the most that is locked with all providers.
  public var maxLockedMicros: Int64 = 0
  /// `wallet.max_gas`: the most that one transaction may cost.
  public var maxGasMicros: Int64 = 0
  /// `wallet.gas_per_day`: after so much gas in 24 hours, the wallet makes no more deposits.
  public var gasPerDayMicros: Int64 = 0
  /// `wallet.idle`: how long a deposit stays unused before it is taken back.
  public var idleMs: TimeSpan = 0

  /// Settings that are all zero.
  public init() {}
}

/// What the wallet would lock with a provider for a purchase, or pay it in advance: `deposit` in a piece of a quote.
public struct DepositDocument: Codable, Hashable, Sendable {
  /// What would be added to the channel; 0 if it already holds enough, or if there is a problem.
  public var amountMicros: Int64 = 0
  /// The most that the wallet locks for the purchase. It is more than the amount while the wallet is short of funds.
  public var maximumMicros: Int64?
  /// How much the wallet's balance and limits let it add to the channel now.
  public var availableMicros: Int64?
  /// About what the transaction costs, in the market's currency.
  public var gasMicros: Int64 = 0
  /// How long it takes at most to get unspent money back.
  public var noticeMs: TimeSpan
  /// Why the wallet cannot make the deposit. Nil if it can.
  public var problem: String?
  /// Whether the unused part of an advance is returned. That is always so for a deposit.
  public var returnsAdvances: Bool?
  /// Whether the provider submits the deposit, because the wallet has no gas. If that provider disappears, withdrawing
  /// the deposit needs gas.
  public var providerPaysGas: Bool?
  /// Set if the money is a Lightning prepayment instead of a deposit. The maximum is then what rests on trust.
  public var lightning: LightningPrepaymentDocument?

  public init(noticeMs: TimeSpan) { self.noticeMs = noticeMs }
}

/// The body of `POST /v1/wallet/withdraw`.
public struct WithdrawalRequest: Codable, Hashable, Sendable {
  /// The address that receives all tokens and gas.
  public var address: String

  public init(address: String) { self.address = address }
}

/// The settings that turn the wallet on.
public struct WalletSetupRequest: Codable, Hashable, Sendable {
  /// The setting `wallet.chain`.
  public var chain: String
  /// The setting `wallet.payout`. Omit it to leave it as it is.
  public var payout: String?
}

extension API {
  /// Saves the wallet's chain and payout address, and applies them.
  public static let setUpWallet = APIRoute<WalletSetupRequest, WalletDocument>(.put, "wallet", repetition: .restartable)
  /// The wallet's balances, channels and transactions.
  public static let wallet = APIRoute<NoBody, WalletDocument>(.get, "wallet")
  /// Starts moving the wallet's funds to an address.
  public static let withdraw = APIRoute<WithdrawalRequest, WalletDocument>(
    .post, "wallet/withdraw", repetition: .atMostOnce)
  /// Stops a withdrawal.
  public static let cancelWithdrawal = APIRoute<NoBody, WalletDocument>(
    .post, "wallet/withdraw/cancel", repetition: .restartable)
}
