import Market

/// Genesis files for simulations.
public enum SimulatedMarket {
  static let nonce = #""nonce": "00112233445566778899aabbccddeeff""#

  /// A genesis with at least two GPU classes. Spans are in milliseconds unless named otherwise.
  public static func genesis(
    slotSeconds: Int64 = 10, tick: TimeSpan = 5000, skew: TimeSpan = 2000,
    proposal: TimeSpan = 6000, retry: TimeSpan = 5000, checkpointEntries: Int64 = GenesisLimits.defaultCheckpointEntries
  ) -> Genesis {
    let text = """
      {"format": "p2pnode-network-v3", "name": "simulation", "currency": "USD", "slot_seconds": \(slotSeconds),
       \(nonce),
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
}
