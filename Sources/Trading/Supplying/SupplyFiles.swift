import Market
import NodeCore
import NodeCrypto

/// What the supply core keeps over a restart, because no feed says it.
package struct SupplyFiles: Sendable {
  package var standing = StandingRecord()
  package var suspended: [SuspendedOffer] = []
  /// The leases whose remaining hours must not be offered again, each with the end of its window.
  package var relisted: [TradeID: Timestamp] = [:]
  package var placements = Placements()

  package init() {}

  package mutating func replace(_ file: SupplyFile) {
    switch file {
    case .standing(let record): standing = record
    case .suspended(let offers): suspended = offers
    case .relisted(let leases): relisted = leases
    case .placements(let new): placements = new
    }
  }
}

/// The new contents of one file.
package enum SupplyFile: Sendable {
  case standing(StandingRecord)
  case suspended([SuspendedOffer])
  case relisted([TradeID: Timestamp])
  case placements(Placements)
}

/// Which offers the standing offers have placed.
package struct StandingRecord: Equatable, Sendable {
  /// Each with the number of its share.
  package var offers: [OrderID: Int] = [:]
  /// The same for offers under way, by idempotency key. After a crash the store tells which of them were placed.
  package var placing: [Digest: Int] = [:]
  /// After a restore: the milliseconds in which offers may have been placed that are missing here.
  package var lostSpan: Range<Timestamp>?

  package init() {}

  /// Peers return the offers that were placed after a backup, but not whether a standing offer placed them.
  package mutating func noteRestore(lastEntry: Timestamp, now: Timestamp) {
    let start = lostSpan?.lowerBound ?? lastEntry + 1
    lostSpan = start..<max(start, now)
  }
}
