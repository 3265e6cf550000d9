import Coordination
import Leases
import Market
import NodeAPI
import NodeCrypto
import ProviderTerms
import Settlement
import WorkerProtocol

/// A lease that this node has sold, with what decides whether its owner is told about it.
struct SoldLease: Sendable {
  /// How long a renter has to sign the last reading before the rest counts as unpaid.
  private static let signingMilliseconds: TimeSpan = 900_000

  let trade: TradeID
  let terms: Terms
  /// Nil when the owner delivers by hand.
  var state: LeaseState?
  /// When it was ended early; nil if it was not.
  var endTime: Timestamp?
  /// The pause that the last reading announces or has begun.
  var pause: Pause?
  /// Whether it extends a lease at whose end the renter's credit had run out.
  var extendsUnfundedLease = false
  /// Whether it was called off before it became usable.
  var isCancelled = false
  /// What the renter has not signed for, in micro-units.
  var unsignedMicros: Int64 = 0
  /// What the profile promised at the trade.
  var promised = LeaseResources()
  var promisedSpeed: MachineSpeed?
  var speedResult: SpeedResult?

  var isOver: Bool { state?.isOver ?? false }
  var end: Timestamp { endTime ?? terms.end }
  var deliveryTime: Timestamp { min(terms.start, end) }

  /// The early ends that either party has signed.
  private var ends: [End] {
    switch state {
    case .ended(let ending), .failed(let ending):
      switch ending {
      case .windowOver: []
      case .agreed(let end), .claimed(let end, _): [end]
      case .disputed(let provider, let renter): [provider, renter]
      }
    case .scheduled, .preparing, .ready, .paused, .withheld, nil: []
    }
  }

  /// Whether either party says that the machine was not delivered as sold.
  var isMachineBlamed: Bool { ends.contains { $0.reason == .notPrepared || $0.reason == .notAsSold } }

  /// Whether the renter could use the machine, and nobody blames it.
  var isDelivered: Bool {
    switch state {
    case .ready, .paused: true
    case .ended: !isMachineBlamed
    case .scheduled, .preparing, .withheld, .failed, nil: false
    }
  }

  /// Whether it never started, or the machine failed later. A cancelled booking is no failure, nor is a step that
  /// had no funds.
  var hasFailed: Bool {
    guard !ends.contains(where: { $0.reason == .interrupted }) else { return false }
    if case .failed = state, !extendsUnfundedLease, !isCancelled { return true }
    return isMachineBlamed
  }

  /// Whether it ended because, or while, the renter did not pay or sign.
  func hasEndedUnpaid(now: Timestamp) -> Bool {
    guard case .ended = state, !ends.contains(where: \.isPathFailure) else { return false }
    let isUnsigned = unsignedMicros > 0 && now - end >= Self.signingMilliseconds
    return isUnsigned || pause?.hasBegun == true || ends.contains { $0.reason == .unpaid }
  }

  var saleNotice: Notice {
    let duration = DurationText.format(terms.end - terms.start)
    let kind = terms.tier == .interruptible ? "interruptible lease" : "lease"
    let message =
      "Sold \(terms.gpus) x \(terms.gpuClass) to \(terms.buyer.short()) for \(duration) from \(terms.start.utcMinute), "
      + "at \(Decimal.format(micros: terms.total.micros)) \(terms.currency) in total (\(kind) \(trade.short()))."
    var notice = self.notice(.sale, message)
    notice.amountMicros = terms.total.micros
    return notice
  }

  var failureNotice: Notice {
    let reason =
      state.flatMap { LeaseRuntime.reason($0, wasPaused: pause?.hasBegun == true) } ?? "the reason is unknown"
    return notice(.leaseFailed, "Lease \(trade.short()) to \(terms.buyer.short()) failed: \(reason.asSentence)")
  }

  /// Nil unless the renter's speed test has failed.
  var speedNotice: Notice? {
    guard let report = speedResult?.report, report.isFailure else { return nil }
    let cause = report.throttlingText.map { "throttling by \($0)" } ?? "no throttling"
    let message =
      "The renter of lease \(trade.short()) says that the machine \(report.text(promised: promisedSpeed)). "
      + "The driver reported \(cause). After two misses in a day, the machine measures itself again. "
      + "To do that now, run `sudo p2pnode worker --check`."
    return notice(.speed, message)
  }

  var pauseNotice: Notice? {
    guard state == .paused, let pause else { return nil }
    let reason =
      switch pause.reason {
      case .unsigned: "is not signing the meter readings"
      case .credit: "has used up its credit"
      }
    let message =
      "Lease \(trade.short()) is paused because its renter \(terms.buyer.short()) \(reason). Unless that changes, it "
      + "ends at \(min(pause.deadline, terms.end).utcMinute)."
    return notice(.leasePaused, message)
  }

  /// Says that a firm lease overlaps planned maintenance; nil if it does not.
  func conflictNotice(with maintenance: [MaintenanceWindow], now: Timestamp) -> Notice? {
    let startMs = max(terms.start, now)
    let endMs = terms.end
    guard !isOver, terms.tier == .firm,
      let window = maintenance.first(where: { max(startMs, $0.startMs) < min(endMs, $0.endMs) })
    else {
      return nil
    }
    let message =
      "Lease \(trade.short()) runs from \(terms.start.utcMinute) to \(terms.end.utcMinute) and overlaps planned "
      + "maintenance. Move the maintenance, or end the lease with `p2pnode end \(trade.short())`."
    var notice = self.notice(.maintenanceConflict, message)
    notice.revision = "\(window.startMs) \(window.endMs)"
    return notice
  }

  /// Says that the machine no longer has what a booking was promised; nil if it has, or the lease has begun.
  func shortfallNotice(on specification: MachineSpecification) -> Notice? {
    var perGPU = LeaseResources(specification.perGpu)
    perGPU.diskBytes = specification.maximumDiskBytes
    let available = perGPU.multiplied(byGPUs: terms.gpus)
    guard state == .scheduled || state == .preparing, let shortfall = available.shortfall(from: promised) else {
      return nil
    }
    let message =
      "The machine no longer has the resources promised for lease \(trade.short()) (\(shortfall)). Restore them before "
      + "\(terms.start.utcMinute), or the lease will fail and count against your public record."
    return notice(.machineShrank, message)
  }

  private func notice(_ kind: Notice.Kind, _ message: String) -> Notice {
    Notice(kind, subject: trade.hex, message, lease: trade, counterparty: terms.buyer)
  }
}

extension [SoldLease] {
  /// The leases that notices about debts and failure streaks depend on.
  func noteworthy(now: Timestamp) -> [SoldLease] {
    let last = lastDelivered?.trade
    return filter { $0.trade == last || $0.isMachineBlamed || $0.unsignedMicros > 0 || $0.hasEndedUnpaid(now: now) }
  }

  private var lastDelivered: SoldLease? { filter(\.isDelivered).max { $0.deliveryTime < $1.deliveryTime } }

  /// Says that the latest leases have all failed because of the machine. A trial lease cannot find every fault.
  func failureStreakNotice(now: Timestamp) -> Notice? {
    let lastDelivery = lastDelivered?.deliveryTime ?? .zero
    let since = Swift.max(lastDelivery, now - 86_400_000)
    let failed = filter { $0.isMachineBlamed && $0.end > since }
    guard failed.count >= 2 else { return nil }
    let message =
      "The last \(failed.count) leases failed. `p2pnode leases` shows why, and `p2pnode worker --check` tests the "
      + "machine."
    return Notice(.leasesFailing, message)
  }
}

extension Timestamp {
  /// Such as `2026-11-24 14:00 UTC`.
  var utcMinute: String { UTCText.format(self).prefix(16).replacing("T", with: " ") + " UTC" }
}
