import Lightning
import LightningClient
import Market

/// The settings under `lightning`, checked.
struct LightningSettings: Equatable, SettingsSection {
  let connection: SealedConnection
  /// Nil for the standard one.
  let rateSource: RateSource?
  var policy = LightningPolicy()
}

extension LightningSettings {
  /// Reads the settings; nil if no wallet is connected.
  init?(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    rateSource = try layers.value(Self.rate, RateSource.init)
    policy.aheadMilliseconds = try layers.duration(Self.ahead, in: 1000...86_400_000)
    policy.maxPerDaySatoshis = try layers.number(Self.maxPerDay) ?? policy.maxPerDaySatoshis
    policy.toleranceBasisPoints = try layers.required(Self.tolerance) { text in
      Decimal.basisPoints(percent: text).flatMap { (0...5000).contains($0) ? $0 : nil }
    }
    guard let text = try layers.value(Self.connection, { $0 }) else { return nil }
    // The usual error would repeat the value, which may be the secret itself.
    guard let sealed = SealedConnection(text: text) else {
      throw .value(name: Self.connection.name, location: nil, value: "(not shown)", allowed: Self.connection.allowed)
    }
    connection = sealed
  }

  static let connection = ConfigurationKey.live(
    "lightning.connection", allowed: "the encrypted value that `p2pnode wallet connect` writes",
    "The connection to your Lightning wallet; without it, the node contacts no relay and no rate server")
  static let rate = ConfigurationKey.live(
    "lightning.rate", allowed: "an amount, or an https URL followed by # and the path of the rate in its JSON",
    "The value of one bitcoin in the market's currency; by default, Coinbase's spot price")
  private static let tolerance = ConfigurationKey.live(
    "lightning.tolerance", standard: "3%", allowed: "0% to 50%", "How far a provider's rate may be below yours")
  private static let ahead = ConfigurationKey.live(
    "lightning.ahead", standard: "10m", allowed: "1s to 1d, such as 10m",
    "How much rented time to pay in advance; at least four readings are paid")
  private static let maxPerDay = ConfigurationKey.live(
    "lightning.max_per_day", kind: .number(0...100_000_000_000), standard: "100000", allowed: "a number of satoshis",
    "The most satoshis that the node pays for leases in 24 hours, and the most that it refunds")

  static let keys = [connection, rate, tolerance, ahead, maxPerDay]
}
