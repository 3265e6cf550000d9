/// What an owner lets the node spend on relaying for others.
public struct RelayLimits: Hashable, Sendable {
  /// Whether the node relays at all.
  public var isEnabled = true
  /// The maximum number of circuits.
  public var circuits = 1024
  /// The maximum number of circuits that one node may open. The nodes at one address may open twice as many together.
  public var circuitsPerNode = 32
  /// The bandwidth of all circuits together, both directions added.
  public var megabitsPerSecond: Int64 = 100
  /// The traffic of all circuits in a calendar month (UTC), in units of 10^9 bytes.
  public var gigabytesPerMonth: Int64 = 200
  /// How much of that one pair of nodes may use. The nodes at one address may use twice as much together.
  public var percentPerPair: Int64 = 25

  /// The defaults, which suit a small rented server.
  public init() {}

  var bytesPerSecond: Int64 { megabitsPerSecond * 125_000 }

  /// The monthly budget in bytes.
  public var bytesPerMonth: Int64 { gigabytesPerMonth * 1_000_000_000 }
}
