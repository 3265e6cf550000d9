import Market

/// A restored node cannot tell "there was none" from "I have no record". So it signs almost nothing for a lease until
/// the other party has shown what it holds. Each lease waits by itself, because a sleeping renter is normal.
extension Lease {
  /// Why a node signs a document.
  enum Ground {
    /// It follows from the record, or from what that lacks.
    case record
    /// The worker has metered time, or reported on the container.
    case worker
    /// The provider takes interruptible hours back.
    case interruption
    /// An owner has asked for it: now, or in advance by a signed setup.
    case request
    /// The provider has replaced its key, so no comparison will come.
    case abandonment
  }

  private static let groundsBeforeComparison: Set<Ground> = [.worker, .interruption, .request, .abandonment]

  /// Whether a restored node has yet to hear what it has lost.
  var awaitsComparison: Bool { origin == .restored || mayLackEndStatements }

  /// The gate that every signature passes.
  func maySign(on ground: Ground) -> Bool { !awaitsComparison || Self.groundsBeforeComparison.contains(ground) }

  /// The ground for a ready. The renter has accepted an unattended extension in advance.
  var groundOfReady: Ground { record.isUnattendedExtension ? .request : .record }

  mutating func noteComparison(now: Timestamp) {
    guard origin == .restored else { return }
    origin = .stored
    notes.comparedAt = now
  }

  /// A renter's profile of the provider from before the sale has the term that its backup lacks.
  mutating func adopt(_ promised: Promise) {
    promise = promised
    guard own == .renter, notes.isEarlyEndAssumed, let term = promised.earlyEnd else { return }
    notes.earlyEnd = term
    notes.isEarlyEndAssumed = false
  }
}
