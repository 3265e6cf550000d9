import Market

/// What GPUs cost elsewhere, which no order or trade in this market can change.
///
/// Each is the median of a class's asking prices in `Testnet/data/gpu-offers.csv`. Those are on-demand prices of a
/// marketplace of independent hosts, from the public SkyPilot catalog (`catalogs/v8/vast/vms.csv`).
enum ReferencePrices {
  private static let currency = "USD"

  /// Micro-dollars per GPU-hour, by class.
  static let micros: [String: Int64] = [
    "a100-pcie-80g": 870_000,
    "a100-sxm-40g": 760_000,
    "a40-48g": 667_500,
    "b200-sxm-180g": 4_705_000,
    "h100-nvl-94g": 2_172_500,
    "h100-sxm-80g": 1_870_000,
    "h200-sxm-141g": 2_618_750,
    "l40s-48g": 600_000,
    "rtx3060-12g": 270_000,
    "rtx3060ti-8g": 100_000,
    "rtx3070-8g": 480_000,
    "rtx3080-10g": 92_500,
    "rtx3090-24g": 166_250,
    "rtx4060ti-16g": 130_000,
    "rtx4070tis-16g": 180_000,
    "rtx4090-24g": 371_250,
    "rtx4090-48g": 400_000,
    "rtx5090-32g": 467_500,
    "rtx6000ada-48g": 370_000,
    "rtxa2000-6g": 665_650,
    "rtxa6000-48g": 425_000,
    "rtxpro6000s-96g": 1_130_000,
    "v100-16g": 106_200,
  ]

  /// Nil for a class without one, and in a market with another currency: the node knows no exchange rates.
  static func price(of gpuClass: String, currency: String) -> Price? {
    currency == Self.currency ? micros[gpuClass].map(Price.init) : nil
  }
}
