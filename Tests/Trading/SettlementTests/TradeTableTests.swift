import Market
import NodeCrypto
import Testing

@testable import Settlement

/// What two feeds can say about one trade.
enum Fact: Hashable, CaseIterable {
  case propose, release, receipt
  case accept, laterAccept, reject, earlyReject, foreignReject, foreignRelease

  /// Whether the taker's feed has it.
  var isTaker: Bool { [.propose, .release, .receipt].contains(self) }
}

extension TradeTable {
  static let terms = makeTerms()
  static let id: TradeID = Blake2b.hash(terms.encoded())
  static let signedTerms = terms.signed(by: buyer, network: networkID)
  static let acceptance = makeAcceptance(of: terms, sequence: 8).signed(by: provider, network: networkID)
  static let laterAcceptance = makeAcceptance(of: terms, sequence: 9).signed(by: provider, network: networkID)

  /// Notes a fact.
  @discardableResult
  mutating func note(_ fact: Fact) -> TradeChange? {
    let terms = Self.terms
    switch fact {
    case .propose: return propose(Self.signedTerms)
    case .accept: return accept(Self.signedTerms, Self.acceptance)
    case .laterAccept: return accept(Self.signedTerms, Self.laterAcceptance)
    case .receipt: return receipt(Self.acceptance, by: terms.taker)
    case .reject: return reject(Self.id, by: terms.maker, at: 10, reason: .noCapacity)
    case .earlyReject: return reject(Self.id, by: terms.maker, at: 7, reason: .orderClosed)
    case .release: return release(Self.id, by: terms.taker)
    case .foreignReject: return reject(Self.id, by: terms.taker, at: 1, reason: .badTerms)
    case .foreignRelease: return release(Self.id, by: terms.maker)
    }
  }

  /// Everything that is known of the trade.
  static func outcome(_ facts: [Fact]) -> String {
    var tradeTable = TradeTable()
    for fact in facts { tradeTable.note(fact) }
    guard let trade = tradeTable[id] else { return "unknown" }
    return "\(trade.state) \(trade.isProposed) \(trade.isAcknowledged) \(trade.isReleased) "
      + "\(String(describing: trade.rejection)) \(trade.receipt.map(\.acceptanceBytes) ?? []) "
      + "\(tradeTable.settledCount)"
  }
}

@Suite("trade ledger")
struct TradeLedgerTests {
  /// Every way to shuffle two sequences into each other.
  private func merges(_ left: [Fact], _ right: [Fact]) -> [[Fact]] {
    guard let first = left.first else { return [right] }
    guard let other = right.first else { return [left] }
    return merges(Array(left.dropFirst()), right).map { [first] + $0 }
      + merges(left, Array(right.dropFirst())).map { [other] + $0 }
  }

  private func permutations(_ facts: [Fact]) -> [[Fact]] {
    guard !facts.isEmpty else { return [[]] }
    return facts.indices.flatMap { index -> [[Fact]] in
      var rest = facts
      let chosen = rest.remove(at: index)
      return permutations(rest).map { [chosen] + $0 }
    }
  }

  /// What a feed may contain: every sequence of distinct facts.
  private func feeds(_ facts: [Fact]) -> [[Fact]] {
    (0..<(1 << facts.count)).flatMap { mask in
      permutations(facts.indices.filter { mask & (1 << $0) != 0 }.map { facts[$0] })
    }
  }

  @Test("whatever the two feeds hold, and however they come in, the trade is the same")
  func commutativity() {
    let takers = feeds([.propose, .release, .receipt])
    let makers =
      feeds([.accept, .reject, .foreignRelease]) + [
        [.earlyReject, .accept], [.accept, .laterAccept], [.laterAccept, .accept], [.earlyReject, .reject],
      ]
    for taker in takers {
      for maker in makers {
        let outcomes = Set(merges(taker, maker).map(TradeTable.outcome))
        #expect(outcomes.count == 1, "\(taker) with \(maker): \(outcomes)")
      }
    }
  }

  @Test("every fact counts once, however often it is noted")
  func idempotence() {
    for facts in feeds([.propose, .accept, .receipt, .reject, .release]) {
      let twice = facts.flatMap { [$0, $0] }
      #expect(TradeTable.outcome(twice) == TradeTable.outcome(facts), "\(facts)")
      guard facts.first == .propose else { continue }
      #expect(TradeTable.outcome(facts + facts) == TradeTable.outcome(facts), "\(facts)")
    }
  }

  @Test(
    "the state follows from what is known",
    arguments: [
      ([.propose], TradeState.proposed), ([.propose, .reject], .rejected), ([.propose, .reject, .release], .released),
      ([.propose, .release], .released), ([.propose, .accept], .settled), ([.propose, .release, .accept], .settled),
      ([.propose, .receipt], .settled), ([.accept], .settled), ([.propose, .accept, .reject], .settled),
      ([.propose, .earlyReject, .accept], .rejected), ([.propose, .earlyReject, .release, .accept], .released),
      ([.propose, .receipt, .earlyReject], .rejected), ([.propose, .foreignReject], .proposed),
      ([.propose, .foreignRelease], .proposed),
    ] as [([Fact], TradeState)])
  func states(facts: [Fact], state: TradeState) {
    var tradeTable = TradeTable()
    for fact in facts { tradeTable.note(fact) }
    #expect(tradeTable[TradeTable.id]?.state == state)
    #expect((tradeTable[TradeTable.id]?.receipt != nil) == (state == .settled))
    #expect(tradeTable.settledCount == (state == .settled ? 1 : 0))
    #expect(tradeTable.tape.count == tradeTable.settledCount)
  }

  @Test("the tape has a settled trade at the time of the acceptance that counts, in whatever order both come")
  func tape() {
    for facts in [[Fact.accept, .laterAccept], [.laterAccept, .accept]] {
      var tradeTable = TradeTable()
      for fact in facts { tradeTable.note(fact) }
      let taped = tradeTable.tape.trades(of: TradeTable.terms.gpuClass, from: .zero, until: .maximum)
      #expect(taped.map(\.id) == [TradeTable.id])
      #expect(taped.map(\.gpuSeconds) == [240])
      #expect(taped.map(\.time) == [tradeTable[TradeTable.id]?.acceptance?.statement.time])
    }
    var tradeTable = TradeTable()
    for fact in [Fact.accept, .earlyReject] { tradeTable.note(fact) }
    #expect(tradeTable.tape.count == 0)
  }

  @Test("a release or a receipt before its author's proposal, and a receipt of a late acceptance, have no effect")
  func outOfPlace() {
    var tradeTable = TradeTable()
    let release = tradeTable.note(.release)
    let receipt = tradeTable.note(.receipt)
    #expect(release == nil && receipt == nil)
    tradeTable.note(.propose)
    let terms = TradeTable.terms
    let late = makeAcceptance(of: terms, time: terms.deadline + 1)
    let change = tradeTable.receipt(late.signed(by: provider, network: networkID), by: terms.taker)
    #expect(change == nil)
    #expect(tradeTable[TradeTable.id]?.state == .proposed)
  }

  @Test("a proposal that becomes known after its accept is reported")
  func news() {
    var tradeTable = TradeTable()
    let accept = tradeTable.note(.accept)
    #expect(accept?.isNews == true)
    let propose = tradeTable.note(.propose)
    #expect(propose?.isNews == true)
    let again = tradeTable.note(.propose)
    #expect(again?.isNews == false)
    let receipt = tradeTable.note(.receipt)
    #expect(receipt?.isNews == true)
  }

  @Test("trades are found by either order, and listed by id")
  func lists() {
    var tradeTable = TradeTable()
    for number in 1...5 as ClosedRange<UInt64> {
      let terms = makeTerms { $0.makerSequence = number }
      _ = tradeTable.propose(terms.signed(by: buyer, network: networkID))
    }
    #expect(tradeTable.count == 5)
    #expect(tradeTable.trades(of: TradeTable.terms.offer).count == 5)
    #expect(Set(tradeTable.trades(of: TradeTable.terms.bid)) == Set(tradeTable.sorted.map(\.id)))
    #expect(tradeTable.sorted.map(\.id) == tradeTable.sorted.map(\.id).sorted())
  }
}
