import Market
import NodeAPI
import NodeCrypto
import Purchasing
import TestIdentifiers
import Testing

@Suite("The search for a machine")
struct SearchCoreTests {
  private static let hour: TimeSpan = 3_600_000
  private let request = PurchaseRequest(machines: [MachineRequest(gpuClasses: ["h100"], gpus: 1)], durationMs: hour)

  /// Provider n sells one GPU at n micro-units, so they rank by their numbers.
  private var providerCount = 40
  private var absent: Set<Int> = []
  /// Those whose plans have an obstacle.
  private var refusing: Set<Int> = []
  private var rivalCount = 0
  private var spendableMicros = Int64.max

  private struct Run {
    var plans = PurchasePlans()
    var limits: [Int] = []
    var quoted: [Int] = []
  }

  private static func node(_ number: Int) -> NodeID { NodeID(word0: 0, word1: 0, word2: 0, word3: UInt64(number)) }

  private func offer(_ number: Int) -> OrderDocument {
    let owner = Self.node(number)
    return OrderDocument(
      id: OrderID(retagging: owner), side: .offer, state: .open, owner: owner, own: false, stale: false,
      gpuClasses: ["h100"], gpus: 1,
      gpusLeft: 1, startMs: 0, endMs: .zero + 12 * Self.hour, durationMs: nil, priceMicros: Int64(1_000_000 + number),
      minimumGpus: 1, minimumMs: nil, attributes: nil, requirements: nil, placedMs: 0, expiryMs: .zero + 12 * Self.hour,
      calendar: nil)
  }

  private func number(of candidate: Candidate) -> Int { Int(candidate.offer.priceMicros - 1_000_000) }

  private func quote(_ candidate: Candidate) -> Candidate? {
    let offer = candidate.offer
    let piece = QuoteDocument.Piece(
      offer: offer.id, provider: offer.owner, providerRecord: RecordDocument(), gpuClass: "h100", gpus: 1, startMs: 0,
      endMs: .zero + Self.hour, priceMicros: offer.priceMicros, totalMicros: offer.priceMicros)
    var plan = PurchasePlan(piece, choice: 0, for: request, isUnattended: false, currency: "USD")
    plan.obstacle = refusing.union(absent).contains(number(of: candidate)) ? "It refuses." : nil
    return candidate.quoted(plan, now: 0)
  }

  private func search() -> Run {
    var bounds = SearchBounds(currency: "USD", slotMs: 60_000, firstCallWidth: 8, fullCallWidth: 512)
    bounds.spendableMicros = spendableMicros
    var core = SearchCore(for: request, within: bounds)
    var facts = SearchFacts(nowMs: 0)
    facts.rivalCount = rivalCount
    var event = SearchCore.Event.requested
    var run = Run()
    while true {
      switch core.handle(event, facts) {
      case .readOffers(let limit, let skipped):
        run.limits.append(limit)
        event = .offers((1...providerCount).filter { !skipped.contains(Self.node($0)) }.prefix(limit).map(offer))
      case .fetchProfiles: event = .profilesFetched
      case .callRoll(let called, _):
        facts.unusableProviders.formUnion(Set(absent.map(Self.node)).intersection(called))
        event = .rollCalled
      case .quote(let candidates):
        run.quoted += candidates.map(number)
        event = .quoted(candidates.compactMap(quote))
      case .done(let plans):
        run.plans = plans.shortlisted
        return run
      }
    }
  }

  @Test("it quotes only the best three if all is well")
  func best() {
    let run = search()
    #expect(run.quoted == [1, 2, 3] && run.plans.plans.count == 3 && run.plans.reason == nil)
  }

  @Test("it quotes no provider that is away")
  mutating func away() {
    absent = [1, 3]
    let run = search()
    #expect(run.quoted == [2, 4, 5] && run.plans.unusableProviders == 2)
  }

  @Test("if all providers are away, their plans say so")
  mutating func allAway() {
    absent = Set(1...providerCount)
    let run = search()
    #expect(run.quoted == [1, 2, 3] && run.plans.plans.isEmpty && run.plans.reason == "It refuses.")
  }

  @Test("it leaves the best offers to the rivals that are ahead, unless nothing else is usable")
  mutating func rivals() {
    rivalCount = 2
    #expect(search().quoted == [3, 4, 5])
    refusing = Set(3...providerCount)
    #expect(search().plans.plans.map(\.quote.provider) == [1, 2].map { Self.node($0) })
  }

  @Test("it reads more offers when the first thousand are of no use")
  mutating func widening() {
    providerCount = 1100
    absent = Set(1...1000)
    let run = search()
    #expect(run.limits == [1000, 4000] && run.quoted == [1001, 1002, 1003])
  }

  @Test("it stops early when even the cheapest plan exceeds the monthly limit")
  mutating func spendingLimit() {
    refusing = Set(1...providerCount)
    #expect(search().quoted.count == providerCount)
    spendableMicros = 1
    #expect(search().quoted.count == 24)
  }
}
