/// The batches of a run, as they follow from the options.
enum TorturePlan {
  /// Cycles on one market. A market grows with each cycle, and its nodes take longer to start.
  static func batchCycles(_ kind: TortureKind) -> Int {
    switch kind {
    case .kill, .lost, .torn, .eio: 25
    case .lease: LeaseFault.allCases.count
    case .page, .backup: 10
    case .full, .readOnly, .clock, .upgrade: 6
    }
  }

  /// The batches of a run, kind by kind.
  ///
  /// - Parameters:
  ///   - kills: cycles of ``TortureKind/kill``; the other kinds have cycles in proportion.
  ///   - seed: the seed from which each batch gets its own.
  static func batches(kinds: [TortureKind], kills: Int, seed: UInt64) -> [Batch.Plan] {
    var plans: [Batch.Plan] = []
    for kind in kinds {
      let cycles = kind.cycles(kills: kills)
      for first in stride(from: 0, to: cycles, by: batchCycles(kind)) {
        plans.append(
          Batch.Plan(
            kind: kind, cycles: min(batchCycles(kind), cycles - first), first: first, seed: seed &+ UInt64(plans.count))
        )
      }
    }
    return plans
  }
}
