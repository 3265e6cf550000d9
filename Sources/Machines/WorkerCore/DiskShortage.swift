import WorkerProtocol

/// How much room a new lease's disk lacks, and what other leases hold.
package struct DiskShortage: Equatable, Sendable {
  package struct Holding: Equatable, Sendable {
    let bytes: Int64
    /// Whether only the files that its renter has listed are left.
    let isReduced: Bool

    package init(bytes: Int64, isReduced: Bool) {
      self.bytes = bytes
      self.isReduced = isReduced
    }
  }

  let missingBytes: Int64
  /// By folder.
  private let holdings: [WorkerLeaseID: Holding]

  package init(missingBytes: Int64, holdings: [WorkerLeaseID: Holding]) {
    self.missingBytes = missingBytes
    self.holdings = holdings
  }

  /// The next lease to give up files; nil if nothing is missing, or if all of them together would not free enough.
  ///
  /// Of the oldest that suffice, it takes the largest, because that may spare the others.
  func victim(amongOldestFirst ids: [WorkerLeaseID]) -> (id: WorkerLeaseID, isReduced: Bool)? {
    guard missingBytes > 0 else { return nil }
    let known = ids.compactMap { id in holdings[id].map { (id: id, holding: $0) } }
    let whole = known.filter { !$0.holding.isReduced }
    let ordered = whole + known.filter(\.holding.isReduced)
    var freedBytes: Int64 = 0
    for (index, candidate) in ordered.enumerated() {
      freedBytes += candidate.holding.bytes
      guard freedBytes >= missingBytes else { continue }
      let largest = ordered[...index].max { $0.holding.bytes < $1.holding.bytes } ?? candidate
      return (largest.id, largest.holding.isReduced)
    }
    return nil
  }
}
