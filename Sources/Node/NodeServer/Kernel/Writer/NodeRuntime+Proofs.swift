import Gossip
import NodeCore

extension NodeRuntime {
  /// Makes a proof of fraud with entries from the store.
  func collect(_ found: FraudCase) {
    keepEntries()
    let (ranges, maximum) = (found.stored, genesis.limits.entryBytes)
    writer.afterCommits { [weak self] store in
      let stored = ranges.flatMap { range in
        (try? store.entries(
          of: range.author, from: range.from, through: range.through, maximumBytes: FraudProof.maximumBytes)) ?? []
      }
      let entries = stored.compactMap { try? SignedEntry(stored: $0, maximumBytes: maximum) }
      guard let self, let proof = found.proof(with: entries) else { return }
      // Data on a disk can be damaged, so the signatures are verified before anybody is accused.
      self.pool.check(proof) { [weak self] verdict in
        if verdict == .valid { self?.post(.proofFound(proof)) }
      }
    }
  }
}
