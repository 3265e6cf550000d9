import Market
import Relaying

struct RelaySettings: SettingsSection, Equatable {
  private static let enabledKey = ConfigurationKey.live(
    "relay.enabled", kind: .flag, allowed: "true or false",
    "Whether the node relays for nodes behind NAT that trade with each other; by default, only a server, a provider "
      + "and a node whose port you have chosen or opened does")
  private static let circuitsKey = number(
    "circuits", 1...2048, standard: Int64(RelayLimits().circuits), "The maximum number of relayed connections")
  private static let circuitsPerNodeKey = number(
    "circuits_per_node", 1...2048, standard: Int64(RelayLimits().circuitsPerNode),
    "The maximum number of relayed connections per node; the limit per address is twice this")
  private static let bandwidthKey = number(
    "mbit_per_second", 1...1_000_000, standard: RelayLimits().megabitsPerSecond,
    "The total bandwidth of all relayed connections, in Mbit/s")
  private static let budgetKey = number(
    "gb_per_month", 1...1_000_000, standard: RelayLimits().gigabytesPerMonth,
    "The maximum relayed traffic per calendar month, in GB")
  private static let shareKey = number(
    "percent_per_pair", 1...100, standard: RelayLimits().percentPerPair,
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

  private static func number(
    _ name: String, _ range: ClosedRange<Int64>, standard: Int64, _ summary: String
  ) -> ConfigurationKey {
    .live(
      "relay.\(name)", kind: .number(range), standard: "\(standard)",
      allowed: "\(range.lowerBound) to \(range.upperBound)", summary)
  }
}
