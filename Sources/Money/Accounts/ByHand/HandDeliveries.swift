import Leases
import Market
import NodeCrypto
import Records
import Settlement

/// What the ledger keeps about trades that no worker delivers.
struct HandDeliveries: Sendable {
  /// Where a trade ends that another one could continue.
  private struct Joint: Hashable {
    let provider: NodeID
    let buyer: NodeID
    let gpuClass: String
    let gpus: Int32
    let time: Timestamp

    init(_ terms: Terms, at time: Timestamp) {
      provider = terms.provider
      buyer = terms.buyer
      gpuClass = terms.gpuClass
      gpus = terms.gpus
      self.time = time
    }
  }

  /// Our offers that sell on the hours of each purchase.
  var sublets: Multimap<TradeID, OrderID> = Multimap()
  private var unbilled: [TradeID: Sale] = [:]
  private var billingTimes: Schedule<TradeID> = Schedule()
  private var joints: [Joint: Sale] = [:]

  var nextBillingTime: Timestamp? { billingTimes.next }

  mutating func bill(_ sale: Sale, at time: Timestamp) {
    unbilled[sale.trade] = sale
    billingTimes.set(sale.trade, to: time)
  }

  mutating func takeDueSales(now: Timestamp) -> [Sale] {
    billingTimes.takeDue(now: now).sorted().compactMap { unbilled.removeValue(forKey: $0) }
  }

  /// Notes a trade, and returns the one from an adjacent offer that it continues.
  mutating func link(_ sale: Sale) -> Sale? {
    joints[Joint(sale.terms, at: sale.terms.end)] = sale
    let joint = Joint(sale.terms, at: sale.terms.start)
    guard let former = joints[joint], former.terms.offer != sale.terms.offer else { return nil }
    return joints.removeValue(forKey: joint)
  }

  mutating func unlink(_ sale: Sale) {
    let joint = Joint(sale.terms, at: sale.terms.end)
    if joints[joint]?.trade == sale.trade { joints[joint] = nil }
  }
}
