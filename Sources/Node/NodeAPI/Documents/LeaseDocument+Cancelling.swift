extension LeaseDocument {
  /// Derives ``isCancelled`` from the way in which the lease has ended.
  package mutating func markIfCancelled() {
    let isWithdrawn = isGivenBack == true && ending?.by == .renter
    if state == .failed, isWithdrawn || ending?.reason == .interrupted { isCancelled = true }
  }
}
