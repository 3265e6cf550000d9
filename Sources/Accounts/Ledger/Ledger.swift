import Leases
import Market
import NodeCrypto
import Settlement

/// What a node's documents add up to, by counterparty. A key that has taken over from another has its debts and its credit.
public struct Ledger: Sendable {
  /// This node's key and those before it.
  public let ownKeys: [NodeID]
  /// By the counterparty's present key. For look-up, or to be sorted.
  public private(set) var pages: [NodeID: Page] = [:]
  private var successors: [NodeID: NodeID] = [:]

  /// All that concerns one counterparty.
  public struct Page: Sendable {
    /// The leases that this node has let to it.
    public fileprivate(set) var sold: [TradeID: Charge] = [:]
    /// The leases that this node has rented from it.
    public fileprivate(set) var bought: [TradeID: Charge] = [:]
    /// The payments of which this node is the payee.
    public fileprivate(set) var incoming: [Digest: SignedPayment] = [:]
    /// The payments of which this node is the payer.
    public fileprivate(set) var outgoing: [Digest: SignedPayment] = [:]
  }

  init(ownKeys: [NodeID]) { self.ownKeys = ownKeys }

  /// The key that a counterparty has now.
  public func presentKey(of node: NodeID) -> NodeID { successors[node] ?? node }

  /// The page of a counterparty under any of its keys.
  public subscript(node: NodeID) -> Page { pages[presentKey(of: node)] ?? Page() }

  /// - Returns: the counterparty.
  @discardableResult
  mutating func enter(_ charge: Charge) -> NodeID {
    let isSold = ownKeys.contains(charge.sale.terms.provider)
    let other = presentKey(of: charge.sale.node(isSold ? .renter : .provider))
    let side: WritableKeyPath<Page, _> = isSold ? \.sold : \.bought
    pages[other, default: Page()][keyPath: side][charge.sale.trade] = charge
    return other
  }

  mutating func enter(_ signed: SignedPayment) {
    let isIncoming = ownKeys.contains(signed.payment.payee)
    let other = presentKey(of: isIncoming ? signed.payment.payer : signed.payment.payee)
    let side: WritableKeyPath<Page, _> = isIncoming ? \.incoming : \.outgoing
    pages[other, default: Page()][keyPath: side][signed.payment.key] = signed
  }

  mutating func handOver(from old: NodeID, to new: NodeID) {
    successors = successors.mapValues { $0 == old ? new : $0 }
    successors[old] = new
    guard let page = pages.removeValue(forKey: old) else { return }
    for charge in page.charges { enter(charge) }
    for payment in page.payments { enter(payment) }
  }
}

/// The sums of a page in micro-units, either of what both have signed or of what one has.
public struct Balance: Hashable, Sendable {
  /// Leases that this node has let.
  public let sold: Int64
  /// Leases that it has rented.
  public let bought: Int64
  /// Money that has come.
  public let received: Int64
  /// Money that has gone.
  public let paid: Int64
  /// Corrections in this node's favour, less those in the other's.
  public let corrected: Int64

  /// What the other node owes this one; negative when it is the other way round.
  public var net: Int64 { sold - bought - received + paid + corrected }
}

extension Ledger.Page {
  /// All leases, in any order.
  public var charges: [Charge] { Array(sold.values) + bought.values }
  /// All payments, in any order.
  public var payments: [SignedPayment] { Array(incoming.values) + outgoing.values }

  /// What both have signed.
  public var agreed: Balance { balance(\.agreedMicros, .agreed) }
  /// What only one has signed.
  public var claimed: Balance { balance(\.claimedMicros, .claimed) }

  private func balance(_ micros: (Charge) -> Int64, _ state: SignedPayment.State) -> Balance {
    func sum(_ payments: [Digest: SignedPayment], corrections: Bool) -> Int64 {
      payments.values.sum {
        $0.state == state && ($0.payment.kind == .correction) == corrections ? $0.payment.micros : 0
      }
    }
    return Balance(
      sold: sold.values.sum(micros), bought: bought.values.sum(micros), received: sum(incoming, corrections: false),
      paid: sum(outgoing, corrections: false),
      corrected: sum(outgoing, corrections: true) - sum(incoming, corrections: true))
  }

  /// What counts against the other node's limit. Claims do, or a renter that signs nothing would never reach it.
  public var creditGiven: Int64 { agreed.net + claimed.sold }
  /// What counts against this node's limit with the other.
  public var creditTaken: Int64 { claimed.bought - agreed.net }

  /// How many leases the other node has kept, has broken by its own signature, and has broken by this node's word alone.
  public func conduct(now: Timestamp) -> (kept: Int, broken: Int, accused: Int) {
    let leases = sold.values.map { ($0, $0.blame(of: .renter)) } + bought.values.map { ($0, $0.blame(of: .provider)) }
    let kept = leases.count { charge, blame in
      blame == nil && charge.agreedMicros > 0 && charge.claimedMicros == 0 && (charge.proof.hasEnd || charge.time < now)
    }
    // A provider that never shows up leaves no end, only a receipt without a reading.
    let missing = bought.values.count { $0.time < now && $0.proof == LeaseRecord() && $0.claimedMicros == 0 }
    return (kept, leases.count { $0.1?.isAgreed == true }, leases.count { $0.1?.isAgreed == false } + missing)
  }
}
