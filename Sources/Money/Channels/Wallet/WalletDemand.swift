import EVM
import Market
import NodeCrypto
import ProviderTerms
import WalletKeys

/// What a wallet tells the ledger after it has read the chain.
public struct WalletReport: Sendable {
  /// The wallet's key, with which the ledger signs vouchers.
  public let key: WalletKey
  /// What the wallet holds.
  public let asset: Asset
  /// The terms on which new deposits are accepted; nil if none are.
  public let terms: ChannelTerms?
  /// Until when deposits count as cover without another look at the chain.
  public let coverValidUntil: Timestamp
  /// The channels as they were just read; nil if the chain could not be read.
  public let channels: [(channel: Channel, status: ChannelStatus)]?
  /// What getting paid has cost.
  public var gasCosts: [GasCost] = []
  /// The deposits that providers are asked to submit.
  public var authorizations: [DepositAuthorization] = []
  /// The channels that providers are asked to refund.
  public var requestedRefunds: [Channel] = []
  /// What submitting a renter's deposit would take of the budget for strangers; nil if the wallet submits none.
  public var sponsoringMicros: Int64?
  /// What such deposits have taken of it.
  public var unearnedGasMicros: Int64 = 0
  /// Whether it holds tokens, and has no gas to send them anywhere.
  public var hasImmovableTokens = false
  /// Whether it belongs to a replaced key, and has more to send to its successor.
  public var isHandingOver = false

  /// The wallet's address.
  public var address: EVMAddress { EVMAddress(of: key) }
}

/// What the ledger needs of the node's wallets.
public struct WalletDemand: Sendable {
  /// The node's present key.
  public var node: NodeID
  /// When the node was last restored; zero if it never was.
  public var restoredAt = Timestamp.zero
  /// What is owed to providers or about to be, in ascending order of the providers.
  public var rentals: [ProviderDues] = []
  /// The channels that have to be watched.
  public var channels: [ChannelID: ChannelUse] = [:]
  /// The deposits of renters for which this node pays the gas, in the order in which they were asked for.
  public var requestedDeposits: [DepositAuthorization] = []
  /// What strangers have cost before this time no longer counts against their budget.
  public var budgetStart = Timestamp.zero
  /// Whether the wallet of a replaced key has more to send to the present one.
  public var awaitsHandover = false

  public init(node: NodeID) { self.node = node }

  /// Adds hours that the node is about to buy.
  public mutating func add(_ purchase: DepositedHours) {
    if !rentals.contains(where: { $0.provider == purchase.provider }) {
      rentals.append(ProviderDues(provider: purchase.provider, keys: [purchase.provider]))
      rentals.sort { $0.provider < $1.provider }
    }
    for index in rentals.indices where rentals[index].provider == purchase.provider {
      rentals[index].terms = purchase.terms
      rentals[index].isUnplanned = false
      rentals[index].providerPaysGas = purchase.providerPaysGas
      if purchase.requiresCover {
        rentals[index].purchaseMicros += purchase.micros
      } else {
        rentals[index].bookedMicros += purchase.micros
      }
    }
  }
}

/// Hours that a node is about to buy from a provider that takes deposits.
public struct DepositedHours: Hashable, Sendable {
  /// The provider's present key.
  public let provider: NodeID
  /// The terms in its profile.
  public let terms: ChannelTerms
  /// What the hours cost.
  public let micros: Int64
  /// Whether the provider sells them only if all of that is covered.
  public let requiresCover: Bool
  /// Whether the provider would submit the deposit.
  public let providerPaysGas: Bool

  /// A purchase.
  public init(provider: NodeID, terms: ChannelTerms, micros: Int64, requiresCover: Bool, providerPaysGas: Bool = false)
  {
    self.provider = provider
    self.terms = terms
    self.micros = min(micros, Asset.amounts.upperBound)
    self.requiresCover = requiresCover
    self.providerPaysGas = providerPaysGas
  }
}

/// What a node has to pay one provider, in micro-units.
public struct ProviderDues: Sendable {
  /// What a debt is for.
  public enum Purpose: Sendable {
    /// Leases, of which there may soon be more.
    case rent
    /// The price of a share, a loan or a repayment, which has to be paid in full to take effect.
    case price
    /// The proceeds of claims, which can wait until they are worth the gas.
    case payout
  }

  /// The provider's present key.
  public let provider: NodeID
  public let keys: Set<NodeID>
  /// The terms in its profile; nil if it takes no deposits.
  public var terms: ChannelTerms?
  /// What its debt is for.
  public var purpose = Purpose.rent
  /// Whether the latest purchase was made while the provider took no deposits, so that its plan showed none.
  public var isUnplanned: Bool = false
  /// Whether the provider is connected.
  public var isConnected = false
  /// Whether it would submit a deposit.
  public var providerPaysGas = false
  /// The debt that a new deposit may pay; negative if the node has paid ahead.
  public var owedMicros: Int64 = 0
  /// What the provider has billed and this node has not signed. The provider counts it against the cover.
  public var claimedMicros: Int64 = 0
  /// What the leases that are bought will still cost.
  public var bookedMicros: Int64 = 0
  /// What has to be covered in full before a purchase can be made.
  public var purchaseMicros: Int64 = 0

  public init(provider: NodeID, keys: Set<NodeID>) {
    self.provider = provider
    self.keys = keys
  }

  var hasHoursAhead: Bool { bookedMicros + purchaseMicros > 0 }

  /// What the unspent deposits have to add up to.
  public var requiredMicros: Int64 { owedMicros + (hasHoursAhead ? claimedMicros : 0) + bookedMicros + purchaseMicros }
}

/// What the ledger knows of a channel.
public struct ChannelUse: Sendable {
  /// The channel's highest voucher.
  public let voucher: Voucher
  /// The other node's present key.
  public let node: NodeID
  /// Whether this node is the provider.
  public let isIncoming: Bool
  /// The highest balance for which the provider has signed a receipt.
  public var acknowledgedMicros: Int64 = 0
  /// Whether the ledger has stopped relying on the channel.
  public var isRetired = false
  /// Whether a lease between the two nodes is unfinished, or may be.
  public var hasOpenLease = false
  /// Whether a renter without gas has asked for its money back.
  public var isRefundRequested = false
  /// Whether the renter owes this node anything.
  public var isRenterInDebt = false
  /// The part of the voucher that is neither earned nor collected.
  public var advanceMicros: Int64 = 0
  /// Of a restored renter: what vouchers that it has lost may have paid on top of this one.
  public var possibleDebtMicros: Int64 = 0

  public init(voucher: Voucher, node: NodeID, isIncoming: Bool) {
    self.voucher = voucher
    self.node = node
    self.isIncoming = isIncoming
  }

  /// Whether the renter has announced more than the provider has acknowledged.
  public var isAwaited: Bool { voucher.depositMicros > acknowledgedMicros }

  /// The total that counts as paid, including an advance.
  public var payableMicros: Int64 { isIncoming ? min(voucher.totalMicros, acknowledgedMicros) : voucher.totalMicros }
}
