import Market
import ProviderTerms

/// What a node knows of a lease, to be shown.
public struct LeaseView: Sendable {
  /// What was sold.
  public let sale: Sale
  /// This node's part.
  public let own: Party
  /// What the parties have signed.
  public let record: LeaseRecord

  /// Until when the renter can fetch `/workspace`, once the lease has ended.
  public let fetchEnd: Timestamp
  /// For how many milliseconds after the end that is.
  public let fetchMilliseconds: TimeSpan
  /// Until when its last reading is waited for.
  public let settlingEnd: Timestamp
  /// Of a renter: why its node does not sign the last reading.
  public let objection: Objection?
  /// When the booking lapses unless it is covered.
  public let coverDeadline: Timestamp?
  /// What ending early costs; nil while a renter has not been told.
  public let earlyEnd: EarlyEndTerm?
  /// When the lease was ended early, as this node accepts it; nil if it was not.
  public let endTime: Timestamp?
  /// Whether the provider is checking a machine that the renter has reported.
  public let isUnderReview: Bool
  /// Of a renter: what the provider's worker last reported; nil when it reports nothing.
  public let progress: ContainerProgress?
  /// What the machine is held to besides its GPUs.
  public let promise: Promise
  private let lease: Lease
  private let rules: LeaseRules

  init(_ lease: Lease, promise: Promise, _ rules: LeaseRules) {
    self.promise = promise
    sale = lease.sale
    own = lease.own
    record = lease.record
    fetchEnd = lease.fetchEnd(rules)
    fetchMilliseconds = lease.fetchMilliseconds(rules)
    settlingEnd = lease.settlingEnd(rules)
    objection = lease.watch.objection
    coverDeadline = lease.coverDeadline
    earlyEnd = lease.notes.earlyEnd
    endTime = lease.endTime
    isUnderReview = lease.isUnderReview
    progress = lease.watch.progress
    self.lease = lease
    self.rules = rules
  }

  /// Whether the lease is over and nothing is left to sign for it.
  public func isFinished(_ rules: LeaseRules, now: Timestamp) -> Bool {
    guard state(now: now).isOver else { return false }
    guard now < settlingEnd else { return true }
    let isShared = !lease.hasUrgentNews
    guard own == .renter else { return lease.notes.isClosed && isShared }
    // The provider's final reading follows the stop within moments.
    let stop = endTime ?? sale.terms.end
    let mayGetReading = (record.reading?.time ?? .zero) < sale.terms.end && now < stop + rules.readingMilliseconds
    return isShared && !mayGetReading
  }

  /// Whether a lease that is over has time without a reading, for which a provider that was away may still send one.
  public func lacksLastReading(now: Timestamp) -> Bool {
    // A cluster meters a lease only up to its machine's last heartbeat.
    let meterLagMilliseconds: TimeSpan = 15_000
    let last = record.reading ?? lease.zeroReading
    let isMetered = record.isAccepted && !last.isPaused
    return isMetered && now < settlingEnd && last.time + meterLagMilliseconds < lease.billingEnd
  }

  /// What it costs if it runs to the end of its window. Time before the renter's check and in pauses is not billed.
  public var finalMicros: Int64 {
    let agreed = record.agreedReading?.reading ?? lease.zeroReading
    return sale.micros(gpuSeconds: agreed.gpuSeconds + sale.gpuSeconds(from: agreed.time, to: sale.terms.end))
  }

  /// Until when its renter pays if it leaves a working machine at a moment; nil if it pays only for the time used.
  public func committedUntil(ifEndedAt time: Timestamp) -> Timestamp? {
    let end = lease.commitment.end(leavingAt: time)
    return end > max(time, sale.terms.start) ? end : nil
  }

  /// What the profile at the trade promised for each GPU.
  public var promisedSpeed: MachineSpeed? { lease.promise.resources.speed }

  /// The speed that the check under way has to test: that of a new machine, or one that its renter has found too low.
  public var speedToTest: MachineSpeed? {
    guard own == .renter else { return record.speedReport?.isFailure == true ? promisedSpeed : nil }
    return rules.speedPolicy == .off || record.isAccepted || lease.extendsAcceptedLease ? nil : promisedSpeed
  }

  /// Of a renter: after how long without use its node ends it.
  public var idleLimitMilliseconds: TimeSpan? { lease.notes.idleLimitMilliseconds }

  /// Of a renter: whether the provider has said that it no longer has the files.
  public var areFilesGone: Bool { lease.areFilesGone }

  /// When the machine started again without its files; nil if it never has.
  public var filesLostAt: Timestamp? { lease.notes.filesLostAt }

  /// What a lease that is not over costs in all if its renter ends it at a moment.
  public func micros(ifEndedAt time: Timestamp) -> Int64 {
    let rest = sale.gpuSeconds(from: max(time, sale.terms.start), to: committedUntil(ifEndedAt: time) ?? .zero)
    let abandoned = lease.commitment.abandonedGPUSeconds(leavingAt: time)
    return sale.micros(gpuSeconds: max(lease.ceiling(at: time) + rest, abandoned))
  }

  /// Of a renter: the most that it can rightly be billed; nil once no more readings are expected.
  public func costCeilingMicros(now: Timestamp) -> Int64? {
    guard state(now: now).isOver, !awaitsEndStatements(now: now) else { return sale.terms.total.micros }
    let awaitsReading = now < settlingEnd || lease.hasUrgentNews || lease.owedRest > 0
    let gpuSeconds = max(lease.ceiling(at: sale.terms.end), lease.commitment.abandonedGPUSeconds)
    return awaitsReading ? sale.micros(gpuSeconds: gpuSeconds) : nil
  }

  /// Whether hours that are resold, pledged or on sale may still be charged.
  public func awaitsEndStatements(now: Timestamp) -> Bool {
    now < sale.terms.end && !(sale.withheld.isEmpty && lease.consigned.isEmpty)
  }

  /// Whether this node was restored, and has not heard from the other since.
  public var isRestored: Bool { lease.origin == .restored }

  /// Whether a restore has lost what ending early costs.
  public var isEarlyEndAssumed: Bool { lease.notes.isEarlyEndAssumed }

  /// How it has ended early; nil if it has not, or while its provider is checking why.
  public var earlyEnding: EarlyEnding? { lease.earlyEnding }

  /// What claims on its hours mean for it.
  public var encumbrance: Encumbrance {
    var encumbrance = Encumbrance()
    encumbrance.withheld = sale.withheld
    encumbrance.consigned = lease.consigned
    encumbrance.isIncomplete = lease.mayLackEndStatements
    return encumbrance
  }

  /// Of a provider: the GPU-seconds until a moment that it has failed to deliver; nil until the last reading is made.
  public func undeliveredGPUSeconds(until time: Timestamp) -> Int64? {
    lease.notes.isClosed ? lease.undeliveredGPUSeconds(until: time) : nil
  }

  /// Whether the container waits for a download that has stalled or has taken too long.
  public func isDownloadOverdue(now: Timestamp) -> Bool { lease.isDownloadOverdue(at: now) }

  /// How far the lease has come.
  public func state(now: Timestamp) -> LeaseState { LeaseState(of: sale, record: record, now: now) }
}
