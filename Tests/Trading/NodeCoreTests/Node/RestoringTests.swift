import Gossip
import Market
import NodeCore
import NodeCrypto
import Simulator
import Testing

/// A single core, without a network around it.
@Suite("restoring")
struct RestoringTests {
  let genesis: Genesis
  var core: NodeCore
  var effects: [NodeEffect] = []

  init() throws {
    genesis = try TestMarket.genesis(openOrders: 3)
    core = NodeCore(
      NodeConfiguration(
        genesis: genesis, identity: identity(1), agent: "", listenPort: 0, advertisedHost: nil, bootstrap: [], seed: 1),
      now: epoch)
    core.finishRestore(now: epoch, into: &effects)
  }

  private mutating func place(_ body: OrderBody, at time: Timestamp) -> [SignedEntry] {
    effects = []
    core.handle(.command(1, .place(body)), now: time, into: &effects)
    return persisted
  }

  private var persisted: [SignedEntry] {
    effects.compactMap { if case .persist(let entry, _) = $0 { entry } else { nil } }
  }

  private var refusals: [CommandRefusal] {
    effects.compactMap { if case .reply(_, .failure(let refusal)) = $0 { refusal } else { nil } }
  }

  @Test("one own entry is under way at a time; what comes up meanwhile goes into the next one together")
  mutating func groupCommit() throws {
    #expect(place(genesis.offer(8, at: 2.00), at: epoch).count == 1)
    #expect(place(genesis.offer(8, at: 2.10), at: epoch).isEmpty)
    #expect(place(genesis.offer(8, at: 2.20), at: epoch + 1).isEmpty)
    effects = []
    core.handle(.durable(sequence: 1), now: epoch + 2, into: &effects)
    let next = try #require(persisted.first)
    let operations = try OperationCodec(genesis: genesis).operations(of: next)
    #expect(operations.count == 2 && next.time == epoch + 2)
  }

  @Test("an order too many is refused, until one of the open ones is cancelled or has expired")
  mutating func orderLimit() throws {
    for round in 0..<3 {
      let entry = place(genesis.offer(8, at: 2.00, expiry: 60 + Int64(round)), at: epoch)
      #expect(entry.count == 1)
      core.handle(.durable(sequence: UInt64(round + 1)), now: epoch, into: &effects)
    }
    #expect(place(genesis.offer(8, at: 2.00), at: epoch + 59_999).isEmpty)
    #expect(refusals == [.tooManyOrders(maximum: 3)])
    #expect(place(genesis.offer(8, at: 2.00), at: epoch + 60_000).count == 1)
  }

  @Test("an order that breaks a rule is refused with the value and what is allowed")
  mutating func badOrder() throws {
    #expect(place(genesis.offer(0, at: 2.00), at: epoch).isEmpty)
    #expect(refusals.map(\.description) == ["gpus is 0; allowed: 1 to 64"])
    #expect(place(genesis.offer(1, at: 2.00, from: -100, until: -50, expiry: 100), at: epoch).isEmpty)
    #expect(refusals.first?.description.contains("in the future") == true)
  }

  @Test("a stored feed with a gap or another network's entries is damaged from there on")
  mutating func damage() throws {
    var feed = HandwrittenFeed(identity: identity(2), genesis: genesis)
    for _ in 0..<3 { feed.append([], at: epoch) }
    #expect(core.restore(feed.entries[0]) == nil)
    #expect(core.restore(feed.entries[0]) == nil, "again changes nothing")
    #expect(core.restore(feed.entries[2])?.description.contains("from 2 on are missing") == true)
    var other = HandwrittenFeed(identity: identity(3), genesis: try TestMarket.genesis(name: "other"))
    other.append([], at: epoch)
    #expect(core.restore(other.entries[0]) != nil)
    core.finishRestore(now: epoch, into: &effects)
    #expect(core.feeds.entryCount == 1)
  }
}
