import Market
import MarketData
import NodeCrypto

/// What has become known of a trade.
public struct TradeChange: Sendable {
  public let trade: TradeID
  /// Whether the state changed, or the proposal, a receipt, a settle or a free became known.
  public let isNews: Bool
  /// Whether the trade was not known before.
  public var isFirst = false
}

/// A trade has become market data, or has ceased to be.
public struct PriceChange: Sendable {
  public let trade: TradeID
  /// What no longer counts.
  public let removed: SettledTrade?
  /// Whether the tape had the trade already, from the store or from a receipt.
  public let wasOnTape: Bool
}

/// The trades that have not been forgotten, as a pure function of the feeds. Every change is idempotent, and changes from
/// different feeds commute.
public struct TradeTable: Sendable {
  /// A trade's place in lists. Deadlines never change.
  private struct Place: Comparable {
    let deadline: Timestamp
    let trade: TradeID

    init(_ trade: Trade) {
      deadline = trade.terms.deadline
      self.trade = trade.id
    }

    static func < (left: Place, right: Place) -> Bool { (left.deadline, left.trade) < (right.deadline, right.trade) }
  }

  private var trades: [TradeID: Trade] = [:]
  private var places: SortedIndex<Place> = SortedIndex()
  /// Rejects of trades that are not known yet, by author. Only that of the trade's maker will count.
  private var early: [TradeID: [NodeID: (reason: RejectReason, sequence: UInt64)]] = [:]
  private var byOrder: [OrderID: [TradeID]] = [:]
  /// The trades of each party, and those that it has rejected early. For look-up only.
  private var byParty: [NodeID: Set<TradeID>] = [:]
  private var priceChanges: [PriceChange] = []
  /// The legs of purchases, in their order.
  private var byPurchase: [PurchaseID: [TradeID]] = [:]
  /// Settled trades.
  public private(set) var settledCount = 0
  /// Settled trades by their parties.
  private var settledByParty: [NodeID: Int] = [:]
  /// The settled trades by class and time, disputed ones among them. It keeps them after they are forgotten here.
  public var tape = TradeTape()

  /// No trades.
  public init() {}

  /// The trade named `id`.
  public subscript(id: TradeID) -> Trade? { trades[id] }

  /// The number of trades, whatever their state.
  public var count: Int { trades.count }

  /// All trades, ascending by id. O(n log n).
  public var sorted: [Trade] { trades.keys.sorted().compactMap { trades[$0] } }

  /// The number of settled trades of a node. O(1).
  public func settledCount(of party: NodeID) -> Int { settledByParty[party] ?? 0 }

  /// The latest `limit` trades that `isIncluded` accepts, ascending by deadline, then by id. O(trades after the first).
  ///
  /// - Parameters:
  ///   - cursor: leaves out that trade and all later ones.
  ///   - since: leaves out the trades with earlier deadlines.
  ///   - order: leaves out the trades of all other orders.
  public func latest(
    _ limit: Int = .max, before cursor: Trade? = nil, since: Timestamp = .zero, of order: OrderID? = nil,
    where isIncluded: (Trade) -> Bool
  ) -> [Trade] {
    var candidates = order == nil ? places : SortedIndex()
    for case let trade? in order.map(trades(of:))?.map({ self[$0] }) ?? [] { candidates.insert(Place(trade)) }
    var found: [Trade] = []
    for place in candidates.descending(below: cursor.map(Place.init)) {
      guard found.count < limit, place.deadline >= since else { break }
      if let trade = trades[place.trade], isIncluded(trade) { found.append(trade) }
    }
    return found.reversed()
  }

  /// The trades whose ids are in a range, in no order. O(trades), but it compares only the ids.
  public func trades(in range: ClosedRange<TradeID>) -> [Trade] {
    trades.keys.filter(range.contains).compactMap { trades[$0] }
  }

  /// The trades of an order, in the order in which they became known here. Callers must not show that order.
  public func trades(of order: OrderID) -> [TradeID] { byOrder[order] ?? [] }

  /// The trades of a node, in no order.
  public func trades(with party: NodeID) -> some Sequence<Trade> { (byParty[party] ?? []).lazy.compactMap { self[$0] } }

  /// The legs of a purchase, in its order; empty if it is unknown.
  public func legs(of purchase: PurchaseID) -> [TradeID] { byPurchase[purchase] ?? [] }

  /// The taker's feed has a purchase of these legs. Each leg is also proposed as a trade.
  public mutating func note(_ purchase: PurchaseID, legs: [TradeID]) { byPurchase[purchase] = legs }

  /// The taker's feed has a proposal.
  public mutating func propose(_ terms: Signed<Terms>) -> TradeChange? {
    change(Blake2b.hash(terms.bytes), terms) { $0.isProposed = true }
  }

  /// From what an acceptance is known.
  public enum AcceptanceSource: Sendable {
    /// The maker's accept.
    case maker
    /// A checkpoint of the maker's.
    case checkpoint
    /// The taker's confirm, or a checkpoint that restates it.
    case taker
  }

  /// The maker has accepted.
  public mutating func accept(
    _ terms: Signed<Terms>, _ acceptance: Signed<Acceptance>, from source: AcceptanceSource = .checkpoint
  ) -> TradeChange? {
    change(acceptance.statement.trade, terms) {
      if source == .maker { $0.acceptedAt = min($0.acceptedAt ?? .max, acceptance.statement.sequence) }
      if source == .taker {
        $0.acceptanceOfTaker = acceptance.orEarlier($0.acceptanceOfTaker)
      } else {
        $0.acceptanceOfMaker = acceptance.orEarlier($0.acceptanceOfMaker)
      }
    }
  }

  /// A trade is known from its receipt alone, which counts as the word of `party`.
  public mutating func adopt(_ proven: Trade, as party: NodeID) -> TradeChange? {
    change(proven.id, proven.signedTerms) {
      if party == proven.terms.maker {
        $0.acceptanceOfMaker = $0.acceptanceOfMaker ?? proven.acceptanceOfMaker
        $0.confirmationOfMaker = $0.confirmationOfMaker ?? proven.confirmationOfMaker
      } else {
        $0.acceptanceOfTaker = $0.acceptanceOfTaker ?? proven.acceptanceOfTaker
        $0.confirmationOfTaker = $0.confirmationOfTaker ?? proven.confirmationOfTaker
      }
    }
  }

  /// The feed of `author` has a reject at `sequence`. Returns nil if the author is not known to be the trade's maker.
  public mutating func reject(
    _ id: TradeID, by author: NodeID, at sequence: UInt64, reason: RejectReason
  ) -> TradeChange? {
    guard let trade = trades[id] else {
      if early[id]?[author] == nil { early[id, default: [:]][author] = (reason, sequence) }
      byParty[author, default: []].insert(id)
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
      $0.acceptanceOfTaker = acceptance.orEarlier($0.acceptanceOfTaker)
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
    let stated = LegConfirmation(confirmation, acceptance: accepted, isRestated: source == .checkpoint)
    return change(leg) {
      if source == .maker {
        $0.isAcknowledged = true
        $0.confirmationOfMaker = stated.or($0.confirmationOfMaker)
      } else {
        $0.confirmationOfTaker = stated.or($0.confirmationOfTaker)
      }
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

  /// Changes a trade, which may be new. Terms of a later version are left out, so that nothing shows a part of them.
  private mutating func change(
    _ id: TradeID, _ signed: Signed<Terms>, _ body: (inout Trade) -> Void
  ) -> TradeChange? {
    guard signed.statement.extensions.isEmpty else { return nil }
    guard trades[id] == nil else { return change(id, body) }
    var trade = Trade(id: id, signedTerms: signed)
    trade.rejection = takeEarlyRejects(of: id)[trade.terms.maker]
    byParty[trade.terms.provider, default: []].insert(id)
    byParty[trade.terms.buyer, default: []].insert(id)
    trades[id] = trade
    places.insert(Place(trade))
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
    let state = trade.state
    let stateBefore = before.state
    if state == .settled || stateBefore == .settled {
      if state != stateBefore { countSettled(trade.terms, by: state == .settled ? 1 : -1) }
      replacePrice(of: id, before.settlement, by: trade.settlement)
    }
    return TradeChange(
      trade: id,
      isNews: isNew || state != stateBefore || trade.isProposed != before.isProposed
        || trade.isAcknowledged != before.isAcknowledged || (trade.freedBy == nil) != (before.freedBy == nil),
      isFirst: isNew)
  }

  private mutating func countSettled(_ terms: Terms, by difference: Int) {
    settledCount += difference
    for party in [terms.provider, terms.buyer] {
      let count = settledByParty[party, default: 0] + difference
      settledByParty[party] = count == 0 ? nil : count
    }
  }

  private mutating func replacePrice(of id: TradeID, _ old: SettledTrade?, by new: SettledTrade?) {
    guard old != new else { return }
    priceChanges.append(PriceChange(trade: id, removed: old, wasOnTape: new.map(tape.contains) ?? false))
    tape.replace(old, by: new)
  }

  /// The changes of market data since the last call, in their order.
  public mutating func takePriceChanges() -> [PriceChange] { exchange(&priceChanges, with: []) }

  // MARK: Forgetting

  /// Forgets a proposed or rejected trade that has ended in entries of the taker's that are not held here. Returns
  /// whether there was one.
  public mutating func forget(undecided id: TradeID) -> Bool {
    guard let trade = trades[id], trade.terms.leg == nil, trade.state == .proposed || trade.state == .rejected else {
      return false
    }
    forget(id)
    return true
  }

  /// Forgets a trade and its early rejects. The tape keeps its price. O(trades of its two orders).
  public mutating func forget(_ id: TradeID) {
    _ = takeEarlyRejects(of: id)
    guard let trade = trades.removeValue(forKey: id) else { return }
    places.remove(Place(trade))
    let terms = trade.terms
    if trade.state == .settled { countSettled(terms, by: -1) }
    for party in [terms.provider, terms.buyer] { unlist(id, of: party) }
    for order in [terms.offer, terms.bid] {
      byOrder[order]?.removeAll { $0 == id }
      if byOrder[order]?.isEmpty == true { byOrder[order] = nil }
    }
    guard let purchase = terms.leg?.purchase, legs(of: purchase).allSatisfy({ trades[$0] == nil }) else { return }
    byPurchase[purchase] = nil
  }

  /// Undoes all that the feed of `author` has said. What the other parties' feeds say stands.
  ///
  /// - Returns: the trades that this concerns, ascending.
  public mutating func retract(by author: NodeID) -> [TradeID] {
    let ids = byParty[author]?.sorted() ?? []
    for id in ids {
      guard trades[id] != nil else {
        early[id]?[author] = nil
        if early[id]?.isEmpty == true { early[id] = nil }
        unlist(id, of: author)
        continue
      }
      _ = change(id) { $0.retract(by: author) }
      guard let rest = trades[id], !rest.isStated else { continue }
      forget(id)
      if let (reason, sequence) = rest.rejection { _ = reject(id, by: rest.terms.maker, at: sequence, reason: reason) }
    }
    return ids
  }

  private mutating func takeEarlyRejects(of id: TradeID) -> [NodeID: (reason: RejectReason, sequence: UInt64)] {
    guard let rejects = early.removeValue(forKey: id) else { return [:] }
    for author in rejects.keys { unlist(id, of: author) }
    return rejects
  }

  private mutating func unlist(_ id: TradeID, of party: NodeID) {
    byParty[party]?.remove(id)
    if byParty[party]?.isEmpty == true { byParty[party] = nil }
  }
}
