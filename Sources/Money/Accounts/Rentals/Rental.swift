import Leases
import Market
import NodeCrypto
import Settlement

/// A lease and its extensions, which are one machine with one name, one end and one bill.
///
/// An extension stays in its rental even if it fails or is cancelled, because it may still cost money.
public struct Rental: Sendable {
  /// One of its leases, at the moment for which the rental was derived.
  public struct Part: Sendable {
    /// What was sold.
    public let sale: Sale
    /// Nil if the node has forgotten the lease, or if its provider delivers it by hand.
    public let lease: LeaseView?
    /// When it ends or has ended.
    public let end: Timestamp
    /// Whether it is still to run, or runs.
    public let isOpen: Bool
    /// Whether it is over without its machine ever having been usable.
    public let hasFailed: Bool
    /// Whether it is over, and its files can still be fetched under its own name.
    public let keepsFiles: Bool

    /// The lease's id.
    public var trade: TradeID { sale.trade }
  }

  /// Its leases, in the order of their starts. There is at least one.
  public let parts: [Part]
  /// What all of them cost.
  public let bill: RentalBill
  private let currentIndex: Int

  init(parts: [Part], bill: RentalBill) {
    self.parts = parts
    self.bill = bill
    currentIndex = parts.firstIndex(where: \.isOpen) ?? parts.lastIndex { !$0.hasFailed } ?? 0
  }

  /// The lease that gives the rental its id, its name and its owner.
  public var first: Part { parts[0] }
  /// The lease that has the machine, will have it next, or had it last.
  public var current: Part { parts[currentIndex] }
  /// The open leases after the current one.
  public var upcoming: [Part] { parts[(currentIndex + 1)...].filter(\.isOpen) }

  /// When the machine stops or has stopped.
  public var end: Timestamp {
    let leases = unbrokenLeases
    let interruptions = leases.filter(\.isOpen).compactMap { $0.lease?.record.noticePeriod?.until }
    return interruptions.reduce(leases[leases.count - 1].end, min)
  }

  /// The first open lease that follows an early end or a failed extension, and so starts with an empty machine.
  public var restart: Part? {
    let unbroken = unbrokenLeases
    let former = parts[..<currentIndex].last { !$0.hasFailed }
    let isAfterBreak = former.map { $0.end < current.sale.terms.start } ?? false
    if isAfterBreak, current.isOpen, current.lease?.record.isAccepted != true { return current }
    return upcoming.dropFirst(unbroken.count - 1).first
  }

  /// The extension that should have followed the machine's last lease, but has failed.
  public var failedExtension: Part? {
    let last = unbrokenLeases[unbrokenLeases.count - 1]
    return parts.last { $0.hasFailed && $0.sale.terms.start == last.sale.terms.end }
  }

  /// An earlier lease whose files did not pass to the current one, while they can be fetched.
  public var strandedFiles: Part? { parts[..<currentIndex].last(where: \.keepsFiles) }

  /// The lease that a login under a lease's name reaches. Files that have not passed on stay within reach.
  public func lease(reachedAs trade: TradeID) -> Part {
    parts[..<currentIndex].drop { $0.trade != trade }.first(where: \.keepsFiles) ?? current
  }

  /// The current lease, and those to which its machine passes without a break.
  private var unbrokenLeases: [Part] {
    var leases = [current]
    for next in upcoming where next.sale.terms.start == leases[leases.count - 1].end { leases.append(next) }
    return leases
  }
}

/// What a rental costs its renter and earns its provider, in micro-units with tax.
public struct RentalBill: Hashable, Sendable {
  /// What the account with the other party has been charged.
  public internal(set) var billedMicros: Int64 = 0
  /// The part of that which the renter has not signed for.
  public internal(set) var claimedMicros: Int64 = 0
  /// The GPU time that both parties have signed for.
  public internal(set) var gpuSeconds: Int64 = 0
  /// Of a renter: what it costs if it goes no further.
  public internal(set) var costMicros: Int64 = 0
  /// What it costs if all open leases run to their ends.
  public internal(set) var maximumMicros: Int64 = 0
  /// Whether no more is expected to be billed.
  public internal(set) var isFinal: Bool = true
}
