import Market
import NodeCrypto

/// Own proposals that their makers have not answered.
struct SentProposals: Sendable {
  /// A proposal without an answer.
  private struct Wait {
    let maker: NodeID
    /// When our order expires. After that nothing else waits for the answer. The reservation stays, since only a
    /// reject or a closure allows a release.
    var expiry: Timestamp
    /// When the maker will count as silent; nil after it has answered or was counted.
    var answerDue: Timestamp?
    var isAnswered = false

    var nextDue: Timestamp { answerDue.map { min($0, expiry) } ?? expiry }
  }

  /// Undecided proposals by maker. For look-up only.
  private(set) var undecided: [NodeID: Set<TradeID>] = [:]
  /// Proposals of orders that have expired since, by maker. Nothing waits for them, but a closure still ends them.
  private(set) var expired: [NodeID: Set<TradeID>] = [:]
  /// The undecided proposals by the order to which they were made, and how many each may have.
  var windows = ProposalWindows()
  /// What is known of the answers, by trade.
  private var waits: [TradeID: Wait] = [:]
  /// Whether the makers have changed since the trader last looked.
  var hasOtherMakers = true

  /// The number of undecided proposals.
  var count: Int { undecided.values.reduce(0) { $0 + $1.count } }

  /// The makers of undecided proposals.
  var makers: Set<NodeID> { Set(undecided.keys) }

  /// When the next answer is overdue or the next own order expires.
  var nextDue: Timestamp? { waits.values.lazy.map(\.nextDue).min() }

  /// When the makers of single trades will count as silent, ascending by trade.
  var answersDue: [(trade: TradeID, due: Timestamp)] {
    waits.compactMap { id, wait in wait.answerDue.map { (id, $0) } }.sorted { $0.0 < $1.0 }
  }

  /// Waits for the maker's answer.
  mutating func awaitAnswer(
    _ id: TradeID, maker: NodeID, makerOrder: OrderID, expiry: Timestamp, answerDue: Timestamp
  ) {
    if undecided[maker] == nil { hasOtherMakers = true }
    undecided[maker, default: []].insert(id)
    windows.insert(id, to: makerOrder)
    waits[id, default: Wait(maker: maker, expiry: expiry, answerDue: answerDue)].expiry = expiry
  }

  /// Notes that the maker has answered. Returns whether this is the first time, and the answer was waited for.
  mutating func noteAnswer(_ id: TradeID) -> Bool {
    guard waits[id]?.isAnswered == false else { return false }
    waits[id]?.isAnswered = true
    waits[id]?.answerDue = nil
    return true
  }

  /// The makers that should have answered by `now`, ascending. Each proposal counts once.
  mutating func takeOverdueMakers(now: Timestamp) -> [NodeID] {
    let overdue = waits.filter { $0.value.answerDue.map { $0 <= now } ?? false }
    for id in overdue.keys { waits[id]?.answerDue = nil }
    return Set(overdue.values.map(\.maker)).sorted()
  }

  /// Stops waiting: the proposal is decided.
  mutating func end(_ id: TradeID, maker: NodeID, makerOrder: OrderID, wasAccepted: Bool) {
    expired[maker]?.remove(id)
    if expired[maker]?.isEmpty == true { expired[maker] = nil }
    guard undecided[maker]?.remove(id) != nil else { return }
    if undecided[maker]?.isEmpty == true {
      undecided[maker] = nil
      hasOtherMakers = true
    }
    windows.remove(id, to: makerOrder, wasAccepted: wasAccepted)
    waits[id] = nil
  }

  /// The undecided proposals of orders that have expired at `now`, ascending.
  func expiring(now: Timestamp) -> [TradeID] { waits.filter { $0.value.expiry <= now }.keys.sorted() }

  /// Stops waiting: our order has expired.
  mutating func expire(_ id: TradeID, maker: NodeID, makerOrder: OrderID) {
    end(id, maker: maker, makerOrder: makerOrder, wasAccepted: false)
    expired[maker, default: []].insert(id)
  }

  /// The proposals that a closure of this maker's feed ends, ascending.
  func unanswered(by maker: NodeID) -> [TradeID] {
    (undecided[maker] ?? []).union(expired[maker] ?? []).sorted()
  }
}
