/// How large the reference market is, and for how long it is watched.
struct MarketScale: Hashable, Sendable {
  /// Providers with a standing offer each.
  var providers = 2_000
  /// Running leases, each with a renter of its own.
  var leases = 5_000
  /// The members who left and their trades, in the shorter history.
  var members = 15_000
  var trades = 50_000
  /// How many times as long the longer history is.
  var growth = 10
  /// The new keys that a flood begins with. As many again follow every 80 s.
  var floodKeys = 20_000
  /// The real nodes of the simulated overlay, and for how long their traffic is counted.
  var simulatedNodes = 32
  var simulatedMinutes = 24
  /// For how long the idle node is watched. In 30 s heartbeats come in three batches, and each peer compares once.
  var idleSeconds = 30
  /// For how long nothing must change before a node counts as steady.
  var steadySeconds = 5
  /// How long a node may take to become steady, to catch up, or to make the right plan.
  var limitSeconds = 600
  /// The sizes of `market/unusable`, `market/race` and `market/server`.
  var unusableOffers: Int = 300
  var racingRenters: Int = 50
  var serverMembers: Int = 1_000

  /// The sizes that the targets are for.
  static let full = MarketScale()

  /// Small enough for every build of continuous integration.
  static let quick = MarketScale(
    providers: 20, leases: 50, members: 150, trades: 500, floodKeys: 200, simulatedNodes: 4,
    simulatedMinutes: 1, idleSeconds: 1, steadySeconds: 1, limitSeconds: 60, unusableOffers: 30, racingRenters: 5,
    serverMembers: 150)

  /// The names in `--market`, with the least value of each.
  private static var fields: [(name: String, path: WritableKeyPath<MarketScale, Int>, minimum: Int)] {
    [
      ("nodes", \.simulatedNodes, 2), ("minutes", \.simulatedMinutes, 1),
      ("providers", \.providers, 2), ("leases", \.leases, 0), ("members", \.members, 10), ("trades", \.trades, 0),
      ("growth", \.growth, 2), ("flood", \.floodKeys, 0),
      ("idle", \.idleSeconds, 1), ("steady", \.steadySeconds, 1), ("limit", \.limitSeconds, 1),
      ("unusable", \.unusableOffers, 3), ("racers", \.racingRenters, 2), ("homes", \.serverMembers, 2),
    ]
  }

  private static let maximum = 1_000_000
  /// A provider has at most 64 GPUs, and one of them stays free.
  private static let maximumLeasesPerProvider = 63
  /// The trades of a member who left must fit into one offer.
  private static let maximumTradesPerMember = 1_000

  /// Changes the sizes that `list` names, as in `providers=200,leases=500`.
  mutating func apply(_ list: String) throws(OptionsError) {
    for item in list.split(separator: ",") {
      let parts = item.split(separator: "=")
      guard parts.count == 2, let field = Self.fields.first(where: { $0.name == parts[0] }) else {
        let names = Self.fields.map(\.name).joined(separator: ", ")
        throw OptionsError(option: "--market", value: String(item), allowed: "NAME=N, with the names \(names)")
      }
      guard let number = Int(parts[1]), (field.minimum...Self.maximum).contains(number) else {
        let allowed = "a whole number from \(field.minimum) to \(Self.maximum)"
        throw OptionsError(option: "--market", value: String(item), allowed: allowed)
      }
      self[keyPath: field.path] = number
    }
    guard leases <= providers * Self.maximumLeasesPerProvider, trades <= members * Self.maximumTradesPerMember else {
      let allowed =
        "at most \(Self.maximumLeasesPerProvider) leases per provider "
        + "and \(Self.maximumTradesPerMember) trades per member"
      throw OptionsError(option: "--market", value: list, allowed: allowed)
    }
  }
}
