import Market

struct SpendingSettings: SettingsSection, Hashable {
  static let maxPerMonth = ConfigurationKey.live(
    "max_spend_per_month", allowed: "an amount, such as 500",
    "The most that the node spends on leases and payment fees in a calendar month")
  static let confirmAbove = ConfigurationKey.live(
    "confirm_above", standard: "100", allowed: "an amount, such as 500",
    "The total above which a terminal shows an order's ticket and asks")
  static let keys = [maxPerMonth, confirmAbove]

  /// Nil without a limit.
  let monthlyMicros: Int64?
  let confirmAboveMicros: Int64

  init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    monthlyMicros = try layers.value(Self.maxPerMonth, MoneySettings.amount)
    confirmAboveMicros = try layers.required(Self.confirmAbove, MoneySettings.amount)
  }
}
