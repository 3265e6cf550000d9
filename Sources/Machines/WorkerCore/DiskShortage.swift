/// How much room a new lease's disk lacks, and what other leases hold.
package struct DiskShortage: Equatable, Sendable {
  package enum Contents: Sendable {
    case plain
    /// Its renter has listed the files that matter most.
    case reducible
    /// Only those are left.
    case reduced
  }

  package struct Holding: Equatable, Sendable {
    let bytes: Int64
    let contents: Contents

    package init(bytes: Int64, contents: Contents) {
      self.bytes = bytes
      self.contents = contents
    }
  }

  private let missingBytes: Int64
  /// By folder.
  private let holdings: [String: Holding]

  package init(missingBytes: Int64, holdings: [String: Holding]) {
    self.missingBytes = missingBytes
    self.holdings = holdings
  }

  /// The next lease to give up files; nil if all of them together would not free enough.
  ///
  /// Of the oldest that suffice, it takes the largest, because that may spare the others.
  func victim(amongOldestFirst ids: [String]) -> (id: String, contents: Contents)? {
    let known = ids.compactMap { id in holdings[id].map { (id: id, holding: $0) } }
    let whole = known.filter { $0.holding.contents != .reduced }
    let ordered = whole + known.filter { $0.holding.contents == .reduced }
    var freedBytes: Int64 = 0
    for (index, candidate) in ordered.enumerated() {
      freedBytes += candidate.holding.bytes
      guard freedBytes >= missingBytes else { continue }
      let largest = ordered[...index].max { $0.holding.bytes < $1.holding.bytes } ?? candidate
      return (largest.id, largest.holding.contents)
    }
    return nil
  }
}
