import Market
import Settlement

/// What claims on a lease's hours mean for the lease. The accounts decide it, and the lease acts on it.
public struct Encumbrance: Hashable, Sendable {
  /// The hours that are sold to others or pledged. They are neither delivered to the renter nor metered.
  public var withheld = Timetable()
  /// The hours that are on sale. They stay the renter's until they are sold.
  public var consigned = Timetable()
  /// Whether a restored provider may have lost claims on the lease. It starts and bills nothing until it knows.
  public var isIncomplete = false

  /// A lease without claims.
  public init() {}
}

/// How a lease has ended early, as far as it matters to the claims on its hours.
public struct EarlyEnding: Hashable, Sendable {
  /// What decides who pays for the remaining hours.
  public enum Cause: Sendable {
    /// The renter has left, and owes them.
    case left
    /// The renter did not come, and owes those that stay on sale.
    case absent
    /// The provider has not delivered, or has given up.
    case failure
    /// The renter has caused the end, but does not owe them.
    case released
  }

  /// When its machine stopped.
  public let time: Timestamp
  /// Why.
  public let cause: Cause

  /// Whether the renter has walked away from hours that it still has to pay for.
  public var isAbandoned: Bool { cause == .left || cause == .absent }
}

/// A lease runs in stages, one for each number of GPUs that its renter has. The container is replaced between two
/// stages, and `/workspace` stays.
extension Lease {
  /// Whether claims have taken any of its hours, or may.
  var isEncumbered: Bool { !sale.withheld.isEmpty || !consigned.isEmpty }

  /// What is promised for the fewest GPUs with which the machine runs.
  var keptPromise: Promise {
    guard !sale.withheld.isEmpty, let fewest = sale.keptHours.blocks.map(\.gpus).min() else { return promise }
    return promise.reduced(toGPUs: fewest, of: sale.terms.gpus)
  }

  mutating func apply(_ encumbrance: Encumbrance) {
    sale.withheld = encumbrance.withheld.intersection(sale.hours)
    consigned = encumbrance.consigned
    mayLackEndStatements = encumbrance.isIncomplete
  }

  /// Whether its container can pass to an extension without stopping. The worker hands it over at the end of the stage
  /// that it runs, so that has to be the last one.
  func runsInto(_ next: Lease, now: Timestamp) -> Bool {
    let stage = sale.stage(at: now)
    let isLastStage = stage.end == sale.terms.end && (givenStage ?? stage).end == sale.terms.end
    return isLastStage && stage.gpus == sale.terms.gpus && next.sale.stage(at: .zero).gpus == next.sale.terms.gpus
  }

  /// Nil while the lease has not ended early, or its provider is still checking why.
  var earlyEnding: EarlyEnding? {
    guard let endTime, !isUnderReview else { return nil }
    if committedUntil == sale.terms.end { return EarlyEnding(time: endTime, cause: .left) }
    if record.providerEndStatement?.end.reason == .renterAbsent { return EarlyEnding(time: endTime, cause: .absent) }
    return EarlyEnding(time: endTime, cause: hasProviderFailed ? .failure : .released)
  }

  private var hasProviderFailed: Bool { record.admittedFault != nil || notes.stop?.cause == .failure }

  /// The GPU-seconds until a moment that the lease has not billed because of its provider.
  func undeliveredGPUSeconds(until time: Timestamp) -> Int64 {
    let unbilled = sale.gpuSeconds(until: time, beyond: record.reading)
    return hasProviderFailed ? unbilled : min(unbilled, notes.excusedGPUSeconds)
  }

  /// Whether a ready with too few GPUs may be for hours whose sale the renter has not heard of yet.
  func mayBeResold(downTo ready: Ready) -> Bool {
    let missing = sale.stage(at: ready.time).gpus - Int64(ready.gpus.count)
    return missing > 0 && missing <= consigned.gpus(at: max(ready.time, sale.terms.start))
  }

  /// Whether the worker has the lease with another number of GPUs than the renter has now.
  func hasOutdatedStage(now: Timestamp) -> Bool {
    let gpus = sale.stage(at: now).gpus
    switch work {
    // A renter that was let in early keeps its machine until the window begins.
    case .running(let running):
      // A worker that has the wrong number for a whole lease has failed, which is decided elsewhere.
      let hasStages = !sale.withheld.isEmpty || givenStage.map { $0.gpus != gpus } == true
      return hasStages && now >= sale.terms.start && running.count != gpus
    case .asked: return givenStage?.gpus != gpus
    case .nothing, .stopping: return false
    }
  }
}

extension Promise {
  /// What is promised for some of a lease's GPUs.
  func reduced(toGPUs kept: Int64, of gpus: Int32) -> Promise {
    func reduced(_ resources: LeaseResources) -> LeaseResources {
      var part = resources
      for figure in [\LeaseResources.milliCores, \.memoryBytes, \.diskBytes] {
        part[keyPath: figure] = resources[keyPath: figure].map { $0 / Int64(gpus) * kept }
      }
      return part
    }
    return Promise(reduced(resources), superseded: superseded.map(reduced))
  }
}
