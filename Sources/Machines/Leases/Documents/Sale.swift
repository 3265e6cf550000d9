import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement

/// A settled trade, with all that the rules of its lease need to know of it.
public struct Sale: Hashable, Sendable {
  /// The trade's id, which is also the lease's.
  public let trade: TradeID
  /// What both parties have signed.
  public let terms: Terms
  /// The memory of one GPU in MiB: what the offer states, otherwise the class's; 0 when it is unknown.
  public let memoryMiB: UInt32
  /// The hours that the renter has resold or pledged. Only a lease's own copy of its sale knows them.
  public internal(set) var withheld = Timetable()

  /// A sale under the terms of a receipt that was verified.
  public init(_ terms: Terms, memoryMiB: UInt32) {
    trade = Blake2b.hash(terms.encoded())
    self.terms = terms
    self.memoryMiB = memoryMiB
  }

  public func node(_ party: Party) -> NodeID { terms.node(party) }

  /// The length of the lease.
  public var duration: TimeSpan { terms.end - terms.start }

  /// Whether its machine can continue in another lease of the same renter: as many GPUs of the same class and tier, right
  /// after it.
  public func canContinue(in next: Sale) -> Bool {
    let hasSameParties = terms.provider == next.terms.provider && terms.buyer == next.terms.buyer
    let hasSameGPUs = terms.gpuClass == next.terms.gpuClass && terms.gpus == next.terms.gpus
    return hasSameParties && hasSameGPUs && terms.tier == next.terms.tier && terms.end == next.terms.start
  }

  /// What the GPUs lack of what the renter has at a moment, for people; nil if they lack nothing.
  public func shortfall(of gpus: [LeasedGPU], at time: Timestamp) -> String? {
    let due = stage(at: time).gpus
    if gpus.count < due { return "\(gpus.count) GPUs; bought: \(due)" }
    guard let least = gpus.map(\.memoryMiB).min(), !isEnough(memoryMiB: least) else { return nil }
    return "a GPU with \(least) MiB; bought: \(memoryMiB) MiB"
  }

  /// Drivers keep a part of a board's memory, so a tenth may be missing, as when a GPU's class is found.
  func isEnough(memoryMiB found: UInt32) -> Bool { UInt64(found) * 10 >= UInt64(memoryMiB) * 9 }

  /// When the machine may be used: in the window, and before it for at most the lease's length.
  var useTimes: Range<Timestamp> { terms.start - duration..<terms.end }

  /// Checks that the machine may be used at a moment.
  func checkUse(_ time: Timestamp) throws(DocumentError) {
    guard useTimes.contains(time) else {
      throw .field(
        "time_ms", value: "\(time)",
        allowed: "\(useTimes.lowerBound) to \(terms.end - 1), the lease and as long before it"
      )
    }
  }

  /// Checks that a statement is about this trade.
  func checkTrade(_ other: TradeID) throws(DocumentError) {
    guard other == trade else { throw .field("trade", value: other.hex, allowed: trade.hex) }
  }

  /// What is wrong with the GPUs that were found on the machine of a ready, for people; nil if nothing is.
  public func fault(of gpus: [LeasedGPU], against ready: Ready, at time: Timestamp) -> String? {
    let isSwapped = isDescribed(by: ready, at: time) && !ready.isOn(gpus)
    return shortfall(of: gpus, at: time) ?? (isSwapped ? "other GPUs than the provider has signed" : nil)
  }
}

extension Sale {
  /// The renter's GPUs times the seconds that begin on the clock between two moments. Pieces add up to the whole, wherever
  /// they are cut.
  public func gpuSeconds(from start: Timestamp, to end: Timestamp) -> Int64 {
    let all = Int128(terms.gpus) * Int128(max(0, end.seconds - start.seconds))
    return Int64(clamping: all) - (withheld.isEmpty ? 0 : withheld.part(from: start, to: end).gpuSeconds)
  }

  /// What a reading costs in micro-units. It is rounded as the receipt's total is, and only once.
  public func micros(for reading: Reading?) -> Int64 { micros(gpuSeconds: reading?.gpuSeconds ?? 0) }

  /// What the lease's GPUs cost between two moments at its price, in micro-units.
  public func micros(from start: Timestamp, to end: Timestamp) -> Int64 {
    micros(gpuSeconds: gpuSeconds(from: start, to: end))
  }

  func micros(gpuSeconds: Int64) -> Int64 { (terms.price.total(gpus: 1, seconds: gpuSeconds) ?? terms.total).micros }
}
