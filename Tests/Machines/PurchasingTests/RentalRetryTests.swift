import Market
import NodeAPI
import NodeCrypto
import Purchasing
import SampleDocuments
import TestIdentifiers
import Testing

@Suite("A rental that does not work out")
struct RentalRetryTests {
  @Test("lost races never rule a provider out, but three refusals do")
  func attempts() {
    var attempts = RentalAttempts(PurchaseRequest(machines: [], durationMs: 1))
    var lost = PurchaseOutcome(.failed)
    lost.lostRace = true
    let pauses = (0..<60).map { _ in attempts.noteFailure(lost, at: "aa", elapsedMs: 100).upperBound }
    #expect(pauses[0] < pauses[1] && pauses.last == 10_000)
    for _ in 0..<3 {
      #expect(attempts.request.avoidedProviders == nil)
      _ = attempts.noteFailure(PurchaseOutcome(.failed), at: "aa", elapsedMs: 100)
    }
    #expect(attempts.request.avoidedProviders == [NodeID("aa").hex])
  }

  @Test("a provider that has just started gets some seconds before it is ruled out")
  func tooEarly() {
    var attempts = RentalAttempts(PurchaseRequest(machines: [], durationMs: 1))
    var early = PurchaseOutcome(.failed)
    early.wasTooEarly = true
    let pauses = (0..<3).map { _ in attempts.noteFailure(early, at: "aa", elapsedMs: 100).lowerBound }
    #expect(pauses == [5000, 5000, 0] && attempts.request.avoidedProviders == [NodeID("aa").hex])
  }

  @Test("a lease is given up two minutes after it was due, not counting delays that are the renter's")
  func overdue() {
    let preparing = LeaseDocument.sample(.preparing) { lease in
      lease.readyMs = nil
      lease.devices = []
    }
    var unpaid = preparing
    unpaid.coverDeadlineMs = .never
    var watch = DeliveryWatch(startMs: 60_000, waitMs: 30_000)
    let steps: [(LeaseDocument, Timestamp)] = [
      (preparing, 209_000), (unpaid, 500_000), (preparing, 619_000), (preparing, 620_000),
    ]
    let verdicts = steps.map { watch.hasFailed($0, now: $1) }
    #expect(verdicts == [false, false, false, true])
  }
}
