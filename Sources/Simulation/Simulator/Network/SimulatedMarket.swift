import Market

/// Genesis files for simulations.
public enum SimulatedMarket {
  /// The field that a file has instead of its classes if it takes them from the catalogue.
  static let nonce = #""nonce": "00112233445566778899aabbccddeeff""#

  /// A genesis with at least two GPU classes. Spans are in milliseconds unless named otherwise.
  public static func genesis(
    format: GenesisFormat = .v3, slotSeconds: Int64 = 10, tick: Int64 = 5000, skew: Int64 = 2000,
    proposal: Int64 = 6000, retry: Int64 = 5000, checkpointEntries: Int64 = GenesisLimits.defaultCheckpointEntries
  ) -> Genesis {
    let classes = """
      "gpu_classes": [
         {"id": "h100-sxm-80g", "vendor": "NVIDIA", "model": "H100", "interface": "SXM", "vram_mib": 81559,
          "board_power_watts": 700},
         {"id": "a100-sxm-80g", "vendor": "NVIDIA", "model": "A100", "interface": "SXM", "vram_mib": 81920,
          "board_power_watts": 400}]
      """
    let text = """
      {"format": "\(format.rawValue)", "name": "simulation", "currency": "USD", "slot_seconds": \(slotSeconds),
       \(format.hasCatalogue ? nonce : classes),
       "limits": {"skew_ms": \(skew), "tick_ms": \(tick), "proposal_ms": \(proposal), "retry_ms": \(retry),
         "operations_per_entry": 256, "entry_bytes": 32000, "entries_per_second": 1000,
         "entry_burst": 5000, "open_orders_per_author": 200, "newcomer_trades": 3, "newcomer_gpus": 256,
         "gpus_per_order": 64, "lot_gpus": 1, "price_micros": 1000000000, "price_tick_micros": 1,
         "horizon_ms": 2592000000,
         "checkpoint_entries": \(checkpointEntries)},
       "bootstrap": []}
      """
    do {
      return try Genesis(file: Array(text.utf8))
    } catch {
      preconditionFailure("the simulated market: \(error)")
    }
  }
}

extension SimulatedMarket {
  /// The market for which plans are drawn.
  static let swarm = genesis()

  /// The format that a seed plays: the third for two seeds in three.
  ///
  /// It has a generator of its own, so a seed draws the same parties and faults when its format is set by hand.
  public static func format(ofSeed seed: UInt64) -> GenesisFormat {
    var chance = SplitMix64(seed: seed ^ 0x666F_726D_6174)
    return switch chance.next() % 6 {
    case 0: .v1
    case 1: .v2
    default: .v3
    }
  }
}

extension GenesisFormat {
  /// Its number, as `--format` takes it.
  public var number: Int {
    switch self {
    case .v1: 1
    case .v2: 2
    case .v3: 3
    }
  }
}
