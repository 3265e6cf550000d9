import Market
import NodeAPI
import NodeCrypto
import Purchasing
import SampleDocuments
import TestIdentifiers
import Testing

@Suite("A purchase whose provider is replacing its offer")
struct PurchaseCoreTests {
  private enum Answer {
    case accepts, declines, hasClosedOffer, hasSoldIt
    /// Declines until its next review of its offers.
    case acceptsAfterPause
  }

  private static let hour: TimeSpan = 3_600_000
  private let request = PurchaseRequest(machines: [MachineRequest(gpuClasses: ["h100"], gpus: 1)], durationMs: hour)

  private var noticeMs: TimeSpan?
  private var hasOtherProviders = false

  private var plan: PurchasePlan {
    let piece = QuoteDocument.Piece(
      offer: "", provider: "aa", providerRecord: RecordDocument(), gpuClass: "h100", gpus: 1, startMs: 0,
      endMs: .zero + Self.hour, priceMicros: 1, totalMicros: 1)
    var plan = PurchasePlan(piece, choice: 0, for: request, isUnattended: false, currency: "USD")
    plan.terms.interruptionNoticeMs = noticeMs
    return plan
  }

  private func status(after answer: Answer) -> BidStatus {
    var bid = OrderDocument(
      id: "", side: .bid, state: .cancelled, owner: "", own: true, stale: false, gpuClasses: ["h100"], gpus: 1,
      gpusLeft: 0, startMs: 0, endMs: .zero + Self.hour, durationMs: Self.hour, priceMicros: 1, minimumGpus: 1,
      minimumMs: nil,
      attributes: nil, requirements: nil, placedMs: 0, expiryMs: .zero + Self.hour, calendar: nil)
    bid.undecided = 0
    bid.gpusTraded = 0
    if answer == .accepts { return BidStatus(bid, leases: [LeaseDocument.sample(.ready) { _ in }]) }
    return BidStatus(
      bid, leases: [],
      rejections: [answer == .hasClosedOffer ? .orderClosed : answer == .hasSoldIt ? .noCapacity : .noHold])
  }

  /// Buys from an offer that is in the book from `offeredMs` on.
  private func buy(offeredMs: Timestamp = 0, earlierBids: [Answer] = [], answers: [Answer]) throws -> PurchaseOutcome {
    var core = PurchaseCore(
      PurchaseOrder(request: request, terms: plan.terms), isWithdrawn: false, slotMs: 60_000, proposalMs: 10_000)
    var event = PurchaseCore.Event.requested
    var now: Timestamp = 0
    while true {
      switch core.handle(event, now: now) {
      case .findBid(let attempt):
        event = attempt < earlierBids.count ? .bid(status(after: earlierBids[attempt])) : .noBid
      case .plan(let asked):
        var found = PurchasePlans()
        if now >= offeredMs, hasOtherProviders || asked.avoidedProviders == [] { found.plans = [plan] }
        event = .plans(found)
      case .pause(let milliseconds):
        now += milliseconds
        event = .paused
      case .placeBid(_, _, let attempt):
        let answer = try #require(answers.dropFirst(attempt).first)
        event = .bid(status(after: answer == .acceptsAfterPause && now >= 4000 ? .accepts : answer))
      case .reply(let outcome), .cancel(_, let outcome):
        return outcome
      }
    }
  }

  @Test("it waits a few seconds for the new offer")
  func gap() throws {
    #expect(try buy(offeredMs: 2500, answers: [.accepts]).state == .bought)
    #expect(try buy(offeredMs: 10_000, answers: [.accepts]).state == .failed)
  }

  @Test("a repeated request finds what a fourth bid has bought, although the first now counts as refused")
  func repeated() throws {
    let refused = [Answer](repeating: .declines, count: 3)
    #expect(try buy(earlierBids: refused + [.accepts], answers: []).state == .bought)
    #expect(try buy(earlierBids: refused, answers: []).state == .failed)
  }

  @Test("it gives up after three refusals, although other providers remain")
  mutating func refusals() throws {
    hasOtherProviders = true
    #expect(try buy(answers: [.declines, .declines, .accepts]).state == .bought)
    #expect(try buy(answers: [.declines, .declines, .declines, .accepts]).state == .failed)
  }

  @Test("after a refusal of interruptible hours, it asks again for a few seconds")
  mutating func outdatedOffer() throws {
    noticeMs = 30_000
    #expect(try buy(answers: Array(repeating: .acceptsAfterPause, count: 5)).state == .bought)
    #expect(try buy(answers: Array(repeating: .declines, count: 5) + [.accepts]).state == .failed)
  }

  @Test("it asks once more after a bid for the old offer, but not after a refusal")
  func closedOffer() throws {
    #expect(try buy(answers: [.hasClosedOffer, .accepts]).state == .bought)
    #expect(try buy(answers: [.hasClosedOffer, .hasClosedOffer, .accepts]).state == .failed)
    #expect(try buy(answers: [.declines, .accepts]).reason == "provider aa00000000 has declined")
  }

  @Test("a lost race is told apart from a refusal")
  func race() throws {
    #expect(try buy(answers: [.hasSoldIt]).lostRace == true)
    #expect(try !buy(answers: [.declines]).lostRace)
  }
}
