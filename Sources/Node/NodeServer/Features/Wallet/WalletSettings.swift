import Accounts
import ChainClient
import Channels
import Coordination
import Market
import Payments
import ProviderTerms

/// The settings under `wallet`, checked.
struct WalletSettings: Equatable, SettingsSection {
  /// Which chain the wallet is on, and how it is reached.
  struct Connection: Equatable, Sendable {
    let asset: Asset
    let endpoint: RPCEndpoint
    let fallbacks: [RPCEndpoint]
    let finality: Finality

    var known: KnownChain? { KnownChain(id: asset.chainID) }
    var name: String { KnownChain.name(of: asset.chainID) }
    var tokenSymbol: String { known?.usdc == asset.token ? "USDC" : "tokens" }
    var gasSymbol: String { known?.gasSymbol ?? "ETH" }
  }

  let connection: Connection
  var policy = WalletPolicy()
}

extension WalletSettings {
  /// Reads the settings; nil if they name no chain.
  init?(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    guard let chainID = try layers.value(Self.chain, Self.chainID) else {
      // Otherwise a provider would believe that it is being paid.
      for key in [Self.payout, Self.rpc, Self.fallbacks, Self.token] where layers[key]?.texts.isEmpty == false {
        throw layers.refusal(of: key, because: "it has no effect without \(Self.chain.name)")
      }
      return nil
    }
    let known = KnownChain(id: chainID)
    func required<Value>(_ key: ConfigurationKey, or standard: Value?, _ read: (String) -> Value?)
      throws(ConfigurationError) -> Value
    {
      guard let value = try layers.value(key, read) ?? standard else {
        throw layers.refusal(of: key, because: "it has no default on \(KnownChain.name(of: chainID))")
      }
      return value
    }
    // One token counts as one unit of the market's currency.
    let isInDollars = ["USD", "USDC"].contains(genesis.currency)
    if !isInDollars, try layers.value(Self.token, { $0 }) == nil {
      throw layers.refusal(
        of: Self.token, because: "the market's currency is \(genesis.currency), so USDC cannot be used")
    }
    let token = try required(Self.token, or: known?.usdc) { EVMAddress($0) }
    let publicServers = known?.servers.compactMap(RPCEndpoint.init) ?? []
    let endpoint = try required(Self.rpc, or: publicServers.first, RPCEndpoint.init)
    // An owner who names a server has chosen whom to trust.
    let usesPublicServers = !layers.isSet(Self.rpc) && !layers.isSet(Self.fallbacks)
    let fallbacks =
      usesPublicServers ? Array(publicServers.dropFirst()) : try layers.values(Self.fallbacks, RPCEndpoint.init)
    connection = Connection(
      asset: Asset(chainID: chainID, token: token), endpoint: endpoint, fallbacks: fallbacks,
      finality: try Self.finality(layers))
    policy.leastPriorityFee = known?.leastPriorityFee ?? 0

    policy.payout = try layers.value(Self.payout) { EVMAddress($0) }
    if let payout = policy.payout, let fault = AddressFault(sendingTo: payout, token: token) {
      throw layers.refusal(of: Self.payout, because: fault.description)
    }
    let knownGasRate = known.map { $0.gasRate * Decimal.microsPerUnit }
    policy.gasRateMicros = try required(Self.gasRate, or: knownGasRate, MoneySettings.amount)
    policy.minDepositMicros = try layers.required(Self.minDeposit, MoneySettings.amount)
    policy.maxPerProviderMicros = try layers.required(Self.maxPerProvider, MoneySettings.amount)
    policy.maxLockedMicros = try layers.required(Self.maxLocked, MoneySettings.amount)
    policy.maxGasMicros = try layers.required(Self.maxGas, MoneySettings.amount)
    policy.gasPerDayMicros = try layers.required(Self.gasPerDay, MoneySettings.amount)
    let notices = TimeSpan.second * WalletPolicy.notices.lowerBound...TimeSpan.second * WalletPolicy.notices.upperBound
    policy.noticeSeconds = try layers.duration(Self.notice, in: notices).seconds
    policy.idleMilliseconds = try layers.duration(Self.idle, in: Conditions.spans)
    policy.pollMilliseconds = try layers.duration(Self.poll, in: 1000...600_000)
  }

  private static func finality(_ layers: ConfigurationLayers) throws(ConfigurationError) -> Finality {
    let blocks = try layers.number(confirmations)
    let countsBlocksOnly = blocks != nil && layers[confirmAfter]?.layer == .standard
    let wait = countsBlocksOnly ? 0 : try layers.duration(confirmAfter, in: 1000...300_000)
    return Finality(blocks: blocks ?? 1, duration: wait)
  }

  private static func chainID(_ text: String) -> Int64? {
    let id = KnownChain.all.first { $0.name == text }?.id ?? Int64(text)
    return id.flatMap { Asset.chainIDs.contains($0) ? $0 : nil }
  }

  // MARK: Keys

  private static let anAddress = "0x and 40 hexadecimal digits with a correct checksum"

  static let chain = ConfigurationKey.live(
    "wallet.chain", allowed: KnownChain.all.map(\.name).joined(separator: ", ") + ", or a chain id",
    "The chain on which the node pays and gets paid; set it to enable the wallet")
  static let payout = ConfigurationKey.live(
    "wallet.payout", allowed: anAddress,
    "The address that receives your earnings; set it to accept deposits from renters")
  private static let rpc = ConfigurationKey.live(
    "wallet.rpc", allowed: "an http or https URL", "The chain's JSON-RPC server; by default, its public server")
  private static let fallbacks = ConfigurationKey.live(
    "wallet.fallback_rpcs", kind: .list, allowed: "http or https URLs",
    "The servers to use when wallet.rpc fails; if neither is set, PublicNode's")
  private static let confirmAfter = ConfigurationKey.live(
    "wallet.confirm_after", standard: "10s", allowed: "1s to 5m", "How long after its block a transaction is final")
  private static let token = ConfigurationKey.live(
    "wallet.token", allowed: anAddress, "The token's contract address; by default, USDC")
  private static let confirmations = ConfigurationKey.live(
    "wallet.confirmations", in: 1...10_000,
    "The number of blocks after which a transaction is final; it replaces the default of wallet.confirm_after")
  private static let notice = ConfigurationKey.live(
    "wallet.notice", standard: "1d", allowed: "1d to 7d", "How much notice renters must give before they withdraw")
  private static let idle = ConfigurationKey.live(
    "wallet.idle", standard: "1h", allowed: "1s to 30d, such as 1h",
    "How long a deposit can stay unused before the wallet withdraws it")
  private static let poll = ConfigurationKey.live(
    "wallet.poll", standard: "30s", allowed: "1s to 10m", "How often to poll the chain while no transaction is expected"
  )
  private static let minDeposit = amountKey(
    "min_deposit", standard: "5", "The minimum deposit, if the wallet holds that much")
  private static let maxPerProvider = amountKey(
    "max_per_provider", standard: "200", "The maximum amount deposited with one provider")
  private static let maxLocked = amountKey(
    "max_locked", standard: "500", "The maximum amount deposited with all providers together")
  private static let maxGas = amountKey("max_gas", standard: "0.50", "The maximum gas cost of one transaction")
  private static let gasPerDay = amountKey(
    "gas_per_day", standard: "5", "The gas budget for 24 hours; once it is spent, the wallet makes no more deposits")
  private static let gasRate = amountKey(
    "gas_rate", standard: nil, "The value of one unit of the chain's native currency; by default, a rough estimate")

  private static func amountKey(_ name: String, standard: String?, _ summary: String) -> ConfigurationKey {
    .live("wallet.\(name)", standard: standard, allowed: MoneySettings.anAmount, summary)
  }

  static let keys = [
    chain, payout, rpc, fallbacks, token, confirmAfter, confirmations, notice, idle, poll, minDeposit, maxPerProvider,
    maxLocked, maxGas,
    gasPerDay, gasRate,
  ]
}
