import Market
import Relaying

struct RelaySettings: SettingsSection, Equatable {
  private static let enabledKey = ConfigurationKey.live(
    "relay.enabled", kind: .flag, allowed: "true or false",
    "Whether the node relays for nodes behind NAT that trade with each other; by default, only a server, a provider "
      + "and a node whose port you have chosen or opened does")
  private static let circuitsKey = ConfigurationKey.live(
    "relay.circuits", in: 1...2048, standard: Int64(RelayLimits().circuits), "The maximum number of relayed connections"
  )
  private static let circuitsPerNodeKey = ConfigurationKey.live(
    "relay.circuits_per_node", in: 1...2048, standard: Int64(RelayLimits().circuitsPerNode),
    "The maximum number of relayed connections per node; the limit per address is twice this")
  private static let bandwidthKey = ConfigurationKey.live(
    "relay.mbit_per_second", in: 1...1_000_000, standard: RelayLimits().megabitsPerSecond,
    "The total bandwidth of all relayed connections, in Mbit/s")
  private static let budgetKey = ConfigurationKey.live(
    "relay.gb_per_month", in: 1...1_000_000, standard: RelayLimits().gigabytesPerMonth,
    "The maximum relayed traffic per calendar month, in GB")
  private static let shareKey = ConfigurationKey.live(
    "relay.percent_per_pair", in: 1...100, standard: RelayLimits().percentPerPair,
    "How much of the monthly traffic one pair of nodes may use, in percent; the limit per address is twice this")

  static let keys = [enabledKey, circuitsKey, circuitsPerNodeKey, bandwidthKey, budgetKey, shareKey]

  private var stated: RelayLimits = RelayLimits()
  /// Nil leaves it to the node's role.
  private let isEnabled: Bool?

  init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    isEnabled = try layers.flag(Self.enabledKey)
    if let value = try layers.number(Self.circuitsKey) { stated.circuits = Int(value) }
    if let value = try layers.number(Self.circuitsPerNodeKey) { stated.circuitsPerNode = Int(value) }
    if let value = try layers.number(Self.bandwidthKey) { stated.megabitsPerSecond = value }
    if let value = try layers.number(Self.budgetKey) { stated.gigabytesPerMonth = value }
    if let value = try layers.number(Self.shareKey) { stated.percentPerPair = value }
  }

  func limits(isEnabledByDefault: Bool) -> RelayLimits {
    var limits = stated
    limits.isEnabled = isEnabled ?? isEnabledByDefault
    return limits
  }
}
