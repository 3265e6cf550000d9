import MarketData
import NodeCrypto

/// What has become known of a trade.
public struct TradeChange: Sendable {
  /// The trade.
  public let trade: TradeID
  /// Whether the state changed, or the proposal, a receipt, a settle or a free became known.
  public let isNews: Bool
}

/// All trades, as a pure function of the feeds. Every change is idempotent, and changes from different feeds commute.
public struct TradeLedger: Sendable {
  private var trades: [TradeID: Trade] = [:]
  /// Rejects of trades that are not known yet, by author. Only that of the trade's maker will count.
  private var early: [TradeID: [NodeID: (reason: RejectReason, sequence: UInt64)]] = [:]
  private var byOrder: [OrderID: [TradeID]] = [:]
  /// The legs of purchases, in their order.
  private var byPurchase: [PurchaseID: [TradeID]] = [:]
  /// Settled trades.
  public private(set) var settledCount = 0
  /// Settled trades by their parties.
  private var settledByParty: [NodeID: Int] = [:]
  /// The settled trades by class and time, disputed ones among them.
  public private(set) var tape: TradeTape

  /// No trades.
  ///
  /// - Parameter tape: the tape of the ledger that this one replaces.
  public init(after tape: TradeTape = TradeTape()) { self.tape = TradeTape(after: tape.revision) }

  /// The trade named `id`.
  public subscript(id: TradeID) -> Trade? { trades[id] }

  /// The number of trades, whatever their state.
  public var count: Int { trades.count }

  /// All trades, ascending by id. O(n log n).
  public var sorted: [Trade] { trades.keys.sorted().compactMap { trades[$0] } }

  /// The number of settled trades of a node. O(1).
  public func settledCount(of party: NodeID) -> Int { settledByParty[party] ?? 0 }

  /// The latest `limit` trades that `isIncluded` accepts, ascending by deadline, then by id; only those before
  /// `cursor`, if there is one. Deadlines never change. O(n + m log m) for m accepted trades.
  public func latest(_ limit: Int, before cursor: Trade?, where isIncluded: (Trade) -> Bool) -> [Trade] {
    let end = cursor.map { ($0.terms.deadline, $0.id) }
    let keys = trades.values.lazy.filter(isIncluded).map { ($0.terms.deadline, $0.id) }
      .filter { key in end.map { key < $0 } ?? true }
    return keys.sorted(by: <).suffix(limit).compactMap { trades[$0.1] }
  }

  /// The trades of an order, in the order in which they became known here. Callers must not show that order.
  public func trades(of order: OrderID) -> [TradeID] { byOrder[order] ?? [] }

  /// The legs of a purchase, in its order; empty if it is unknown.
  public func legs(of purchase: PurchaseID) -> [TradeID] { byPurchase[purchase] ?? [] }

  /// The taker's feed has a purchase of these legs. Each leg is also proposed as a trade.
  public mutating func note(_ purchase: PurchaseID, legs: [TradeID]) { byPurchase[purchase] = legs }

  /// The taker's feed has a proposal.
  public mutating func propose(_ terms: Signed<Terms>) -> TradeChange {
    change(Blake2b.hash(terms.bytes), terms) { $0.isProposed = true }
  }

  /// The maker has accepted. Its own feed says so, or the taker's feed or a checkpoint.
  public mutating func accept(
    _ terms: Signed<Terms>, _ acceptance: Signed<Acceptance>, isInMakersFeed: Bool = false
  ) -> TradeChange {
    change(acceptance.statement.trade, terms) {
      if isInMakersFeed { $0.acceptedAt = min($0.acceptedAt ?? .max, acceptance.statement.sequence) }
      Self.settle(&$0, acceptance)
    }
  }

  /// The feed of `author` has a reject at `sequence`. Returns nil if the author is not known to be the trade's maker.
  public mutating func reject(
    _ id: TradeID, by author: NodeID, at sequence: UInt64, reason: RejectReason
  ) -> TradeChange? {
    guard let trade = trades[id] else {
      if early[id]?[author] == nil { early[id, default: [:]][author] = (reason, sequence) }
      return nil
    }
    guard trade.terms.maker == author, trade.rejection == nil else { return nil }
    return change(id) { $0.rejection = (reason, sequence) }
  }

  /// The feed of `author` has a receipt, which repeats the maker's acceptance. Returns nil if the author did not
  /// propose the trade before.
  public mutating func receipt(_ acceptance: Signed<Acceptance>, by author: NodeID) -> TradeChange? {
    let id = acceptance.statement.trade
    guard let trade = trades[id], trade.isProposed, trade.terms.taker == author, trade.terms.leg == nil,
      acceptance.statement.time <= trade.terms.deadline
    else { return nil }
    return change(id) {
      Self.settle(&$0, acceptance)
      $0.isAcknowledged = true
    }
  }

  /// The feed of `author` has a release. Returns nil if the author did not propose the trade before.
  public mutating func release(_ id: TradeID, by author: NodeID) -> TradeChange? {
    guard let trade = trades[id], trade.isProposed, trade.terms.taker == author, trade.terms.leg == nil else {
      return nil
    }
    return change(id) { $0.isReleased = true }
  }

  // MARK: Legs

  /// From what a confirmation is known.
  public enum ConfirmationSource: Sendable {
    /// The taker's confirm.
    case taker
    /// The maker's settle, which repeats it.
    case maker
    /// A checkpoint of the taker's.
    case checkpoint
  }

  /// The purchase of a leg is confirmed. The confirmation names the acceptance `accepted`.
  public mutating func confirm(
    _ leg: TradeID, _ confirmation: Signed<Confirmation>, accepted: Signed<Acceptance>, from source: ConfirmationSource
  ) -> TradeChange? {
    guard trades[leg]?.terms.leg?.purchase == confirmation.statement.purchase else { return nil }
    return change(leg) {
      if source == .maker { $0.isAcknowledged = true }
      let isRestated = source == .checkpoint
      if let held = $0.confirmation {
        // If there are several confirmations, all nodes keep the same one.
        if isRestated != $0.isConfirmationRestated {
          if isRestated { return }
        } else if held.statement.sequence != confirmation.statement.sequence {
          if held.statement.sequence < confirmation.statement.sequence { return }
        } else if !confirmation.bytes.lexicographicallyPrecedes(held.bytes) {
          return
        }
      }
      $0.isConfirmationRestated = isRestated
      $0.confirmed = (confirmation, accepted)
    }
  }

  /// An entry of the taker's has ended the purchase of a leg without effect.
  public mutating func void(_ leg: TradeID, at sequence: UInt64) -> TradeChange? {
    guard trades[leg]?.terms.leg != nil else { return nil }
    return change(leg) { $0.voidedAt = min($0.voidedAt ?? .max, sequence) }
  }

  /// The maker has freed a leg, because of this entry of the taker's.
  public mutating func free(_ leg: TradeID, by entry: (sequence: UInt64, entry: EntryID)) -> TradeChange? {
    guard let trade = trades[leg], trade.terms.leg != nil, trade.freedBy == nil else { return nil }
    return change(leg) { $0.freedBy = entry }
  }

  private static func settle(_ trade: inout Trade, _ acceptance: Signed<Acceptance>) {
    // If there are several acceptances, all nodes keep the same one: the earliest in the maker's feed, then the smaller
    // bytes.
    if let held = trade.earliest {
      if held.statement.sequence < acceptance.statement.sequence { return }
      if held.statement.sequence == acceptance.statement.sequence,
        !acceptance.bytes.lexicographicallyPrecedes(held.bytes)
      {
        return
      }
    }
    trade.earliest = acceptance
  }

  /// Changes a trade, which may be new.
  private mutating func change(
    _ id: TradeID, _ signed: Signed<Terms>, _ body: (inout Trade) -> Void
  ) -> TradeChange {
    guard trades[id] == nil else { return change(id, body) }
    var trade = Trade(id: id, signedTerms: signed)
    trade.rejection = early.removeValue(forKey: id)?[trade.terms.maker]
    trades[id] = trade
    byOrder[trade.terms.offer, default: []].append(id)
    byOrder[trade.terms.bid, default: []].append(id)
    return change(id, isNew: true, body)
  }

  private mutating func change(
    _ id: TradeID, isNew: Bool = false, _ body: (inout Trade) -> Void
  ) -> TradeChange {
    guard var trade = trades[id] else { preconditionFailure("a change of an unknown trade") }
    let before = trade
    body(&trade)
    trades[id] = trade
    let settled = (trade.state == .settled ? 1 : 0) - (before.state == .settled ? 1 : 0)
    if settled != 0 {
      settledCount += settled
      for party in [trade.terms.provider, trade.terms.buyer] { settledByParty[party, default: 0] += settled }
    }
    tape.replace(before.settlement, by: trade.settlement)
    return TradeChange(
      trade: id,
      isNews: isNew || trade.state != before.state || trade.isProposed != before.isProposed
        || trade.isAcknowledged != before.isAcknowledged || (trade.freedBy == nil) != (before.freedBy == nil))
  }

  /// Forgets a proposed or rejected trade that has ended in entries of the taker's that are not held here. Returns
  /// whether there was one.
  public mutating func forget(undecided id: TradeID) -> Bool {
    guard let trade = trades[id], trade.terms.leg == nil, trade.state == .proposed || trade.state == .rejected else {
      return false
    }
    trades[id] = nil
    byOrder[trade.terms.offer]?.removeAll { $0 == id }
    byOrder[trade.terms.bid]?.removeAll { $0 == id }
    return true
  }
}
