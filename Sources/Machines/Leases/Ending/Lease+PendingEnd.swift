import Market

/// A provider that bills by use charges in full for a lease that is ended before it has started, and nothing for one that
/// is ended as it starts. So a renter's node holds back the end of a rental for now, and of an extension.
extension Lease {
  /// When the provider's clock has passed the start too. A lease that is ready earlier ends at that moment.
  func pendingEndTime(_ rules: LeaseRules) -> Timestamp { sale.terms.start + rules.saleLeadMilliseconds }

  /// Whether an end that its owner asks for now is held back.
  func endWaitsForStart(_ rules: LeaseRules, now: Timestamp) -> Bool {
    guard own == .renter, !record.hasEnd, !record.isAccepted, now < pendingEndTime(rules) else { return false }
    guard notes.pendingEnd == nil else { return true }
    let isForNow = sale.terms.start - now <= rules.immediateMilliseconds
    let isExtension = record.setup?.setup.continues != nil
    let savesPrice = owesRest(leavingAt: .zero) && !owesRest(leavingAt: sale.terms.start)
    return savesPrice && (isForNow || isExtension) && !isEncumbered
  }

  /// An unattended extension is free to cancel. Making it one frees its hours at once, which waiting would not.
  var canCancelAsUnattended: Bool {
    guard maySign(on: .record) else { return false }
    let isOffered = promise.keptMilliseconds > 0 && notes.earlyEnd == .timeUsed
    return own == .renter && isOffered && extendsAcceptedLease && record.ready == nil && !record.hasEnd
  }

  mutating func requestEnd(_ note: String, _ signer: LeaseSigner, _ rules: LeaseRules, now: Timestamp) {
    guard endWaitsForStart(rules, now: now) else { return giveUp(note, signer, now: now) }
    notes.pendingEnd = note
  }

  mutating func concludePendingEnd(_ signer: LeaseSigner, _ rules: LeaseRules, now: Timestamp) {
    guard let note = notes.pendingEnd, !endWaitsForStart(rules, now: now) else { return }
    notes.pendingEnd = nil
    giveUp(note, signer, now: now)
  }

  /// The most GPU-seconds that the whole lease comes to if its renter asks to end it now.
  func gpuSeconds(ifEndedAt now: Timestamp, _ rules: LeaseRules) -> Int64 {
    guard !endWaitsForStart(rules, now: now) else {
      // Only an extension is metered before the renter's check.
      let isExtension = record.setup?.setup.continues != nil
      return isExtension ? sale.gpuSeconds(from: sale.terms.start, to: pendingEndTime(rules)) : 0
    }
    let rest = sale.gpuSeconds(from: max(now, sale.terms.start), to: sale.terms.end)
    return ceiling(at: now) + (owesRest(leavingAt: now) ? rest : 0)
  }
}
