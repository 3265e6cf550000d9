import Market

struct RestSettings: SettingsSection, Equatable {
  private static let key: ConfigurationKey = .live(
    "rest_after", standard: "5m", allowed: "1s to 30d, such as 5m, or off",
    "How long a renter's node has nothing to do before it stops using the network")
  private static let allowed: ClosedRange<TimeSpan> = .second ... .day * 30
  static let keys: [ConfigurationKey] = [key]

  /// Nil if the node never rests.
  let idleMilliseconds: TimeSpan?

  init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    // YAML reads a bare `off` as false.
    let isOff = try layers.required(Self.key) { ["off", "false"].contains($0.lowercased()) }
    idleMilliseconds = isOff ? nil : try layers.duration(Self.key, in: Self.allowed)
  }
}
