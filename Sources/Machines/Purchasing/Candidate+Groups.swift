import Market
import NodeAPI
import NodeCrypto

/// Machines that can be in one group.
private struct Kind: Hashable {
  let provider: NodeID
  let gpuClass: String
  let choice: Int
  let noticeMs: TimeSpan?
}

extension [Candidate] {
  /// The ways to get several machines at once from one provider: for each provider and kind of machine, the soonest.
  ///
  /// Each offer of a cluster is one machine. A group is represented by its most expensive offer, so that a bid at that price
  /// reaches all of them.
  func groups(of count: Int, now: Timestamp) -> [Candidate] {
    guard count > 1 else { return self }
    let kinds = Dictionary(grouping: self) {
      Kind(provider: $0.offer.owner, gpuClass: $0.offer.gpuClasses[0], choice: $0.choice, noticeMs: $0.offer.noticeMs)
    }
    return kinds.values.compactMap { $0.soonestGroup(of: count, now: now) }.sorted { $0.offer.id < $1.offer.id }
  }

  private func soonestGroup(of count: Int, now: Timestamp) -> Candidate? {
    for waitMs in Set(map(\.machine.waitMs)).sorted() {
      func freeMs(_ one: Candidate) -> TimeSpan { one.machine.waitMs + one.machine.freeMs - waitMs }
      let free = filter { $0.machine.waitMs <= waitMs && freeMs($0) >= $0.machine.stepMs }
      let cheapest = free.sorted { $0.offer.priceMicros < $1.offer.priceMicros }.prefix(count)
      guard cheapest.count == count, var group = cheapest.last else { continue }
      group.groupStartMs = now + waitMs
      group.machine.hourlyMicros *= Int64(count)
      group.machine.waitMs = waitMs
      group.machine.freeMs = cheapest.map(freeMs).min() ?? 0
      group.machine.stepMs = cheapest.map(\.machine.stepMs).max() ?? group.machine.stepMs
      return group
    }
    return nil
  }
}
