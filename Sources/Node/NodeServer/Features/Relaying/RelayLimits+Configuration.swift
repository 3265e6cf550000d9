import Market
import Relaying

extension RelayLimits: SettingsSection {
  private static let enabledKey = ConfigurationKey.live(
    "relay.enabled", kind: .flag, standard: "true", allowed: "true or false",
    "Whether the node relays for nodes behind NAT that trade with each other")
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

  init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    self.init()
    if let value = try layers.flag(Self.enabledKey) { isEnabled = value }
    if let value = try layers.number(Self.circuitsKey) { circuits = Int(value) }
    if let value = try layers.number(Self.circuitsPerNodeKey) { circuitsPerNode = Int(value) }
    if let value = try layers.number(Self.bandwidthKey) { megabitsPerSecond = value }
    if let value = try layers.number(Self.budgetKey) { gigabytesPerMonth = value }
    if let value = try layers.number(Self.shareKey) { percentPerPair = value }
  }

  private static func number(
    _ name: String, _ range: ClosedRange<Int64>, standard: Int64, _ summary: String
  ) -> ConfigurationKey {
    .live(
      "relay.\(name)", kind: .number(range), standard: "\(standard)",
      allowed: "\(range.lowerBound) to \(range.upperBound)", summary)
  }
}
