import Market
import NodeAPI
import NodeCrypto
import Purchasing
import SampleDocuments
import TestIdentifiers
import Testing
import WorkerProtocol

@Suite("Buying a chain")
struct ChainPurchaseTests {
  private static let hour: TimeSpan = 3_600_000

  private enum Answer { case accepts, declines, isSilent, givesNewMachine }

  private struct Run {
    var bids: [OrderRequest] = []
    var cancelled: [TradeID] = []
    var outcome: PurchaseOutcome?
  }

  private var order: PurchaseOrder {
    let pieces = (1...3).map { (part: Int64) in
      QuoteDocument.Piece(
        offer: "\(part)", provider: "aa", providerRecord: RecordDocument(), gpuClass: "h100", gpus: 1,
        startMs: .zero + part * Self.hour, endMs: .zero + (part + 1) * Self.hour, priceMicros: part, totalMicros: part)
    }
    let request = PurchaseRequest(machines: [MachineRequest(gpuClasses: ["h100"], gpus: 1)], durationMs: 3 * Self.hour)
    return PurchaseOrder(request: request, terms: PurchaseTerms(QuoteDocument.Piece(joining: pieces)!, choice: 0))
  }

  private func status(_ answer: Answer, part: Int) -> BidStatus {
    var bid = OrderDocument(
      id: "", side: .bid, state: .cancelled, owner: "", own: true, stale: false, gpuClasses: ["h100"], gpus: 1,
      gpusLeft: 0, startMs: 0, endMs: .zero + 4 * Self.hour, durationMs: Self.hour, priceMicros: 1, minimumGpus: 1,
      minimumMs: nil, attributes: nil, requirements: nil, placedMs: 0, expiryMs: .zero + Self.hour, calendar: nil)
    bid.undecided = answer == .isSilent ? 1 : 0
    bid.gpusTraded = 0
    let lease = LeaseDocument.sample(.scheduled) {
      $0.id = "lease \(part)"
      $0.byHand = answer == .accepts
      guard answer == .givesNewMachine else { return }
      $0.setup = LeaseSetupDocument()
      $0.rental = $0.id
    }
    return BidStatus(bid, leases: [.accepts, .givesNewMachine].contains(answer) ? [lease] : [])
  }

  /// - Parameter placed: how many parts an earlier request has bid for.
  private func buy(_ answers: [Answer], placed: Int = 0, now: Timestamp = 0, isWithdrawn: Bool = false) -> Run {
    var core = PurchaseCore(order, isWithdrawn: isWithdrawn, slotMs: 60_000, proposalMs: 10_000)
    var run = Run()
    var event = PurchaseCore.Event.requested
    while run.outcome == nil {
      switch core.handle(event, now: now) {
      case .findBid(let part): event = part < placed ? .bid(status(answers[part], part: part)) : .noBid
      case .placeBid(let bid, _, let part):
        run.bids.append(bid)
        event = .bid(status(answers[part], part: part))
      case .plan, .pause: event = .paused
      case .cancel(let leases, let outcome): (run.cancelled, run.outcome) = (leases, outcome)
      case .reply(let outcome): run.outcome = outcome
      }
    }
    return run
  }

  @Test("each part is bought at its own price, as an extension of the one before")
  func bought() {
    let run = buy([.accepts, .accepts, .accepts])
    #expect(run.bids.map(\.priceMicros) == [1, 2, 3])
    #expect(run.bids.map(\.extends) == [OrderRequest.newMachine, TradeID("lease 0").hex, TradeID("lease 1").hex])
    #expect(run.outcome?.leases.map(\.id) == ["lease 0"] && run.outcome?.laterLeases?.count == 2)
  }

  @Test("a repeated request buys only the parts that are missing")
  func repeated() {
    #expect(buy([.accepts, .accepts, .accepts], placed: 2).bids.map(\.priceMicros) == [3])
  }

  @Test("a later part that gets a new machine is cancelled with the others, as long as that is free")
  func newMachine() {
    let answers: [Answer] = [.givesNewMachine, .accepts, .givesNewMachine]
    let run = buy(answers)
    #expect(run.outcome?.state == .failed && run.cancelled == ["lease 2", "lease 1", "lease 0"])
    #expect(buy(answers, placed: 3, now: 360_000).outcome?.state == .bought)
  }

  @Test("a part that is declined, withdrawn or not answered in time cancels the others")
  func cancelled() {
    #expect(buy([.accepts, .accepts, .declines]).cancelled == ["lease 1", "lease 0"])
    #expect(buy([.accepts], placed: 1, isWithdrawn: true).cancelled == ["lease 0"])
    #expect(buy([.accepts, .isSilent], placed: 2, now: 60_000).outcome?.state == .waiting)
    #expect(buy([.accepts, .isSilent], placed: 2, now: 360_000).cancelled == ["lease 0"])
  }
}
