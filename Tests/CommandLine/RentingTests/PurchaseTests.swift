import Jobs
import Market
import NodeAPI
import NodeCrypto
import Purchasing
import SampleDocuments
import TestIdentifiers
import Testing

@testable import P2PNode
@testable import Renting

@Suite("What a renter is told, and agrees to")
struct PurchaseTests {
  private let hour: TimeSpan = 3_600_000

  /// Four hours at 2.00, from a provider that gives 5.00 of credit, bills by use and runs leases unattended.
  private func plan(environment: [String: String]? = nil, _ change: (inout QuoteDocument.Piece) -> Void = { _ in })
    -> PurchasePlan
  {
    var piece = QuoteDocument.Piece(
      offer: "", provider: "aa", providerRecord: RecordDocument(), gpuClass: "h100-sxm-80g", gpus: 1, startMs: 0,
      endMs: .zero + 4 * hour, priceMicros: 2_000_000, totalMicros: 8_000_000)
    piece.terms = ProviderTermsDocument(
      requiresCover: false, creditMicros: 5_000_000, earlyEnd: .timeUsed, payments: [])
    piece.terms?.unattendedKeepMs = hour
    change(&piece)
    var request = PurchaseRequest(
      machines: [MachineRequest(gpuClasses: [piece.gpuClass], gpus: 1)], durationMs: 4 * hour)
    request.environment = environment
    return PurchasePlan(piece, choice: 0, for: request, isUnattended: true, currency: "USD")
  }

  @Test("a replica keeps away from the others, then stays near, and otherwise takes the best plan")
  func replicaPlacement() {
    let plans = ["silent", "taken", "far", "cheap", "nearest"].map { (name: NodeID) in plan { $0.provider = name } }
    let roundTrips: [NodeID: TimeSpan] = ["taken": 5, "far": 120, "cheap": 40, "nearest": 5]
    var role = ReplicaRole(service: "chat", version: 1, port: 80)
    func ranking() -> [NodeID] { role.ranking(plans, roundTrips: roundTrips, taken: ["taken"]).map(\.terms.provider) }
    #expect(ranking() == ["cheap", "nearest", "far", "taken"])
    role.maximumRoundTripMs = 30
    #expect(ranking() == ["nearest", "taken"])
  }

  @Test("a plan that starts later states its commitment")
  func commitment() {
    func booked(hoursAhead: Int64, noticeMs: TimeSpan? = nil) -> PurchasePlan {
      plan {
        $0.interruptible = noticeMs.map { InterruptibleDocument(noticeMs: $0) }
        $0.noteCommitment(freeMs: 600_000, nowMs: $0.startMs - hoursAhead * hour - 600_000)
      }
    }
    #expect(booked(hoursAhead: 0).details.contains("only the time used"))
    #expect(booked(hoursAhead: 1).details.contains("held it for: 2.00 USD by its start"))
    #expect(booked(hoursAhead: 9).quote.commitmentMicros == plan().quote.totalMicros)
    #expect(booked(hoursAhead: 1, noticeMs: 30_000).quote.commitmentMicros == nil)
  }

  @Test("a lease runs unattended for as long as it is covered")
  func unattended() {
    #expect(plan().terms.unattendedMs == 5 * hour / 2)
    #expect(plan { $0.terms?.creditMicros = 8_000_000 }.terms.unattendedMs == 4 * hour)
    let attended = plan { $0.terms?.unattendedKeepMs = nil }
    #expect(attended.terms.unattendedMs == 0 && attended.details.contains("Keep your computer awake"))
  }

  @Test("a plan does not blame a provider for terms that the node lacks")
  func unknownTerms() {
    let unsupported = plan { $0.terms?.unattendedKeepMs = nil }
    #expect(unsupported.details.contains("cannot run a lease unattended"))
    let unknown = plan { $0.terms = nil }
    #expect(unknown.details.contains("terms are unknown"))
    #expect(!unknown.details.contains("cannot run a lease unattended"))
  }

  @Test("an ending says how much paid time it forfeits, and which leases can be resold first")
  func resaleBeforeEnding() {
    var first = LeaseDocument.sample(.ready) { $0.owesRest = true }
    first.terms = plan().quote.terms
    let nowMs = first.endMs - 49 * 60_000
    #expect(EndingPlan(for: first, extensions: [], nowMs: nowMs).resalable == nil)
    first.terms?.resaleFeeBasisPoints = 100
    var next = first
    (next.id, next.startMs, next.endMs) = ("cd", first.endMs, first.endMs + 70 * 60_000)
    let ending = EndingPlan(for: first, extensions: [next], nowMs: nowMs)
    #expect(ending.resalable == [first.id, "cd"])
    #expect(ending.warnings.last == "Ending it forfeits 1h59m that you pay for.")
  }

  @Test("a wallet's plan is unattended by default, also at a provider that has not greeted")
  func advance() {
    var piece = plan().quote
    piece.deposit = DepositDocument(noticeMs: hour)
    piece.deposit?.returnsAdvances = false
    #expect(PurchaseRequest(machines: [], durationMs: hour).allowsUnattended)
    #expect(!plan { $0 = piece }.details.contains("outdated"))
  }

  @Test("a provider that would decline is passed over, with its reason")
  func obstacle() {
    #expect(plan().obstacle == nil)
    #expect(plan { $0.terms?.requiresCover = true }.obstacle?.contains("advance") == true)
  }

  @Test("a registry password gets a warning")
  func password() {
    let login = ["REGISTRY_USERNAME": "name", "REGISTRY_PASSWORD": "secret"]
    #expect(plan(environment: login).details.contains("will see your registry password"))
    #expect(!plan().details.contains("password"))
  }

  @Test("confirmed terms allow a newer plan only if it is at least as good")
  func allows() {
    var confirmed = plan().terms
    confirmed.lockedMicros = 3_000_000
    func isAllowed(_ change: (inout PurchaseTerms) -> Void) -> Bool {
      var newer = confirmed
      change(&newer)
      return confirmed.allows(newer, now: 0, slotMs: 60_000)
    }
    #expect(isAllowed { $0.totalMicros -= 1 })
    #expect(isAllowed { $0.startMs += 60_000 })
    #expect(isAllowed { ($0.provider, $0.lockedMicros) = ("bb", 0) })
    let worse: [(inout PurchaseTerms) -> Void] = [
      { $0.totalMicros += 1 }, { $0.lockedMicros += 1 }, { $0.provider = "bb" }, { $0.startMs += hour },
      { $0.durationMs -= 1 }, { $0.earlyEnd = .window }, { $0.unattendedMs = 0 }, { $0.gpuClass = "v100-16g" },
    ]
    #expect(worse.map(isAllowed) == worse.map { _ in false })
  }

  @Test("a shell is warned twice before its rental ends, and again before the end of an extension")
  func endWarning() {
    var rental = RentalDocument(of: LeaseDocument.sample(.ready), nowMs: 0)
    var warning = EndWarning { "p2pnode \($0)" }
    let texts = [40, 5, 4, 1, 1].map { warning.take(for: rental, nowMs: rental.endMs - $0 * 60_000) }
    #expect(texts.map { $0 != nil } == [false, true, false, true, false])
    #expect(texts[1]?.hasSuffix("p2pnode extend abab by 1h") == true)
    rental.endMs += hour
    #expect(warning.take(for: rental, nowMs: rental.current.endMs - 1000) == nil)
    #expect(warning.take(for: rental, nowMs: rental.endMs - 300_000) != nil)
  }

  @Test("a shell is warned each time that its rental is about to end as idle")
  func idleWarning() {
    var rental = RentalDocument(of: LeaseDocument.sample(.ready), nowMs: 0)
    var warning = EndWarning { $0 }
    let nowMs = rental.startMs
    let texts = [nowMs + 60_000, nowMs + 60_000, nil, nowMs + 120_000].map { idleEndMs in
      rental.current.idleEndMs = idleEndMs
      return warning.take(for: rental, nowMs: nowMs)
    }
    #expect(texts.map { $0 != nil } == [true, false, false, true])
    #expect(texts[0]?.contains("is idle, and ends in 1m") == true)
  }

  @Test("a shell is warned once of an interruption")
  func interruptionWarning() {
    let lease = LeaseDocument.sample(.ready) {
      ($0.interruptionNoticeMs, $0.interruptionMs) = (60_000, $0.startMs + 60_000)
    }
    let rental = RentalDocument(of: lease, nowMs: lease.startMs)
    var warning = EndWarning { $0 }
    #expect(warning.take(for: rental, nowMs: lease.startMs)?.contains("stop in 1m") == true)
    #expect(warning.take(for: rental, nowMs: lease.startMs + 2000) == nil)
  }

  @Test("a plan shows the saving, the notice and the history, or a firm lease's wait")
  func interruptible() {
    let cheap = plan {
      $0.interruptible = InterruptibleDocument(noticeMs: 120_000)
      $0.interruptible?.firmPriceMicros = 5_000_000
      $0.interruptible?.interruptions = 3
      $0.interruptible?.rentedMs = 40 * hour
    }
    for fact in ["2m of notice", "save 60%", "3 interruptions in 40h"] { #expect(cheap.details.contains(fact)) }
    #expect(plan { $0.waitMs = 90_000 }.details.contains("up to 1m30s late"))
    #expect(plan { $0.waitMs = 4 * hour }.obstacle?.contains("rent them for longer") == true)
    #expect(!plan().terms.allows(cheap.terms, now: 0, slotMs: 60_000))
  }
}
