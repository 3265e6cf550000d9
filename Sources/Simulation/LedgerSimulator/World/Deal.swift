import Leases
import Market
import NodeAPI
import NodeCrypto
import ProviderTerms
import Settlement

/// A trade, and what really became of it.
final class Deal: CustomStringConvertible {
  let sale: Sale
  let provider: Owner
  let renter: Owner
  let soldAt: Timestamp
  /// What ending early cost at the time of the sale.
  let earlyEnd: EarlyEndTerm
  var features: Set<Feature> = []
  /// The GPUs on which its container could compute.
  var computed = Timetable()
  /// When its renter ended it.
  var givenBackAt: Timestamp?
  /// What its renter was told at that time.
  var endingPlan: EndingPlan?
  /// When its provider replaced the key that had sold it, before the end of its window.
  var abandonedAt: Timestamp?
  /// Whether it is a part of a chain that could not be bought.
  var isCancelledPart: Bool = false
  /// The most that its renter's node has named as the cost of ending it.
  var highestEndingMicros: Int64 = 0
  /// Whether its renter has signed a reading that its node would not.
  var isSignedByHand = false
  /// The times in which its renter tried to get in and could not.
  var lockouts: [Period] = []
  /// Whether its provider has let the renter in. A check that crosses the end is in the record too, but opens nothing.
  var wasOpened: Bool = false
  /// When its renter last found no path to it; nil if a stream has got through since.
  var blockedAt: Timestamp?
  /// The times in which such attempts can keep it paused.
  var pathPauses: [Period] = []
  /// How often its container has continued after a pause.
  var resumptions: Int64 = 0

  init(_ sale: Sale, provider: Owner, renter: Owner, soldAt: Timestamp) {
    self.sale = sale
    self.provider = provider
    self.renter = renter
    self.soldAt = soldAt
    earlyEnd = sale.terms.tier == .firm ? provider.settings.policy.earlyEnd : .timeUsed
  }

  var trade: TradeID { sale.trade }
  var terms: Terms { sale.terms }
  var description: String { "lease \(trade.short())" }

  /// What it has computed within its window.
  var delivered: Timetable { computed.part(from: terms.start, to: terms.end) }

  /// The hours that its renter could use or has given back.
  var payable: Timetable {
    guard terms.tier == .firm else { return delivered.removing(lockouts) }
    let givenBack = givenBackAt.map { sale.hours.part(from: $0) } ?? Timetable()
    return delivered.removing(lockouts).union(givenBack)
  }

  /// The most hours that holding it until a moment can cost, by the manual's rule.
  func heldHours(until end: Timestamp) -> Timetable {
    let rules = provider.settings.policy.rules
    // Holding counts from the proposal. The signed terms show its time, however late the sale becomes known.
    let proposedAt = terms.deadline - rules.saleLeadMilliseconds
    let heldMilliseconds = min(end, terms.start) - proposedAt - 10 * .minute
    return sale.hours.part(to: terms.start + max(0, terms.tier == .firm ? heldMilliseconds : 0))
  }

  /// The hours that ran while the renter could not get in.
  var lockedOut: Timetable { delivered.subtracting(payable) }

  /// Those of them from before the renter's last restore.
  var forgottenLockouts: Timetable { lockedOut.part(to: renter.restoredAt ?? .zero) }

  func involves(_ owner: Owner) -> Bool { provider === owner || renter === owner }
  func micros(gpuSeconds: Int64) -> Int64 { terms.price.total(gpus: 1, seconds: gpuSeconds)?.micros ?? 0 }
  func micros(for hours: Timetable) -> Int64 { micros(gpuSeconds: hours.gpuSeconds) }
}
