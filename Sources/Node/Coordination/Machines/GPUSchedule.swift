import Accounts
import Leases
import Market
import NodeAPI
import NodeCrypto
import Settlement

/// Which of a provider's sold leases stand between its owner and the GPUs that it wants back.
package struct GPUSchedule: Sendable {
  package struct Booking: Sendable {
    package let trade: TradeID
    package let gpuClass: String
    let gpus: Int
    let times: Range<Timestamp>
    let isFirm: Bool
    /// The GPUs that it has or inherits; empty until the worker has chosen them.
    let ids: [String]
  }

  private let bookings: [Booking]
  private let idsByClass: [String: [String]]
  private let wanted: Set<String>

  /// - Parameter wanted: the ids of the owner's GPUs; nil for all.
  init(_ bookings: [Booking], idsByClass: [String: [String]], wanted: Set<String>?) {
    self.bookings = bookings.sorted { $0.times.lowerBound < $1.times.lowerBound }
    self.idsByClass = idsByClass
    self.wanted = wanted ?? Set(idsByClass.values.joined()).union(bookings.flatMap(\.ids))
  }

  package init(_ ledger: LedgerCore, own: NodeID, machine: WorkerMachine, wanted: Set<String>?, now: Timestamp) {
    let sold = ledger.liveSales.filter { $0.terms.provider == own }
    self.init(
      sold.compactMap { Booking($0, in: ledger, now: now) }, idsByClass: machine.idsByClass, wanted: wanted)
  }

  /// The leases that have one of the owner's GPUs.
  package var holders: Set<TradeID> { Set(bookings.filter { !wanted.isDisjoint(with: $0.ids) }.map(\.trade)) }

  /// How many of the owner's GPUs each firm lease has at a moment. No GPU counts twice, whatever a renter's setups say.
  package func ownersGPUsInUse(at time: Timestamp) -> [TradeID: Int64] {
    let running = bookings.filter { $0.isFirm && $0.times.contains(time) }
    let holders = wanted.compactMap { id in running.first { $0.ids.contains(id) }?.trade }
    return Dictionary(holders.map { ($0, 1) }, uniquingKeysWith: +)
  }

  /// How many of the owner's GPUs of a class firm leases have at a moment.
  private func firmlyHeldGPUs(of gpuClass: String, at time: Timestamp) -> Int {
    firmBookings(of: gpuClass, at: time).flatMap(\.ids).count(where: wanted.contains)
  }

  /// The GPUs from which a lease that starts is served. A firm sale is kept even if that takes one of the owner's.
  package func candidates(for trade: TradeID, of gpuClass: String) -> [String] {
    let needsAll = bookings.contains { $0.trade == trade && needsOwnersGPU($0) }
    return needsAll ? idsByClass[gpuClass] ?? [] : spareGPUs(of: gpuClass)
  }

  /// When the owner's GPUs are free, and when a booking needs them again.
  package func outlook(now: Timestamp) -> ShedOutlookDocument {
    var outlook = ShedOutlookDocument()
    var free = now
    for booking in bookings where needsOwnersGPU(booking) {
      guard booking.times.lowerBound <= free else {
        outlook.nextLeaseMs = booking.times.lowerBound
        break
      }
      free = max(free, booking.times.upperBound)
      // An extension is bought as any free GPU of the class, but keeps its container.
      if booking.isFirm, spareGPUs(of: booking.gpuClass).count >= booking.gpus { outlook.mayBeExtended = true }
    }
    outlook.freeMs = free > now ? free : nil
    return outlook
  }

  /// Those of the owner's GPUs that no lease can use before a moment, ascending.
  package func unusedGPUs(until end: Timestamp) -> [String] {
    let earlier = bookings.filter { $0.times.lowerBound < end && needsOwnersGPU($0) }
    let needed = earlier.flatMap { $0.ids.isEmpty ? idsByClass[$0.gpuClass] ?? [] : $0.ids }
    return wanted.subtracting(needed).sorted()
  }

  private func needsOwnersGPU(_ booking: Booking) -> Bool {
    guard booking.ids.isEmpty else { return !wanted.isDisjoint(with: booking.ids) }
    guard booking.isFirm else { return false }
    let spareCount = spareGPUs(of: booking.gpuClass).count
    guard booking.gpus <= spareCount else { return true }
    let start = booking.times.lowerBound
    let demand = firmBookings(of: booking.gpuClass, at: start).map(\.gpus).reduce(0, +)
    return demand - firmlyHeldGPUs(of: booking.gpuClass, at: start) > spareCount
  }

  private func spareGPUs(of gpuClass: String) -> [String] {
    (idsByClass[gpuClass] ?? []).filter { !wanted.contains($0) }
  }

  private func firmBookings(of gpuClass: String, at time: Timestamp) -> [Booking] {
    bookings.filter { $0.isFirm && $0.gpuClass == gpuClass && $0.times.contains(time) }
  }
}

extension GPUSchedule.Booking {
  /// Nil if the lease is over. An interruptible one counts as getting its notice now.
  fileprivate init?(_ sale: Sale, in ledger: LedgerCore, now: Timestamp) {
    let terms = sale.terms
    let leases = ledger.leases
    let lease = leases.lease(sale.trade)
    let noticeEnd = lease?.record.noticePeriod?.until ?? terms.notice.map { now + $0.duration }
    // A renter may be let in early.
    let hasEntered = lease?.record.ready != nil && lease?.record.setup?.setup.continues == nil
    let start = hasEntered ? now : max(now, terms.start)
    let end = min(terms.end, noticeEnd ?? terms.end)
    guard start < end, lease?.state(now: now).isOver != true else { return nil }
    let latestFirst = ledger.sales(inRentalOf: sale).reversed().drop { $0.trade != sale.trade }
    let readies = latestFirst.lazy.compactMap { leases.lease($0.trade)?.record.ready }
    self.init(
      trade: sale.trade, gpuClass: terms.gpuClass, gpus: Int(terms.gpus), times: start..<end,
      isFirm: terms.tier == .firm,
      ids: readies.first?.ready.gpus.map(\.id) ?? [])
  }
}
