import Market

struct SpendingSettings: SettingsSection, Hashable {
  static let maxPerMonth = ConfigurationKey.live(
    "max_spend_per_month", allowed: "an amount, such as 500",
    "The most that the node spends on leases and payment fees in a calendar month")
  static let keys = [maxPerMonth]

  /// Nil without a limit.
  let monthlyMicros: Int64?

  init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    monthlyMicros = try layers.value(Self.maxPerMonth, MoneySettings.amount)
  }
}
