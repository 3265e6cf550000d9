extension LeaseDocument {
  /// Derives ``isCancelled`` from the way in which the lease has ended.
  package mutating func markIfCancelled() {
    if state == .failed, ending?.isDeliberate == true { isCancelled = true }
  }
}

extension LeaseDocument.Ending {
  /// Whether a party has used its right to end the lease, so that nothing has gone wrong.
  package var isDeliberate: Bool {
    let isWithdrawn = reason == .givenUp && by == .renter && fault == .renter
    return isWithdrawn || reason == .interrupted
  }
}
