import Gossip
import Market
import NodeCore
import NodeCrypto
import Simulator
import Testing
import Wire

let minute: TimeSpan = 60_000
let day = 24 * 60 * minute

extension VirtualNetwork {
  /// The start of the present slot, in seconds from the virtual clock's start.
  var seconds: Int64 { (time - Self.epoch) / 10_000 * 10 }

  /// An offer for the next ten minutes.
  func offerNow(at dollars: Double) -> OrderBody {
    genesis.offer(8, at: dollars, from: seconds + 60, until: seconds + 660)
  }

  /// A bid for one minute of those.
  func bidNow(at dollars: Double) -> OrderBody { genesis.bid(1, at: dollars, from: seconds + 60, until: seconds + 660) }

  /// Makes one trade, and leaves nothing open.
  @discardableResult
  func trade(_ provider: VirtualNode, _ renter: VirtualNode, at dollars: Double = 2) throws -> TradeID {
    try waitUntilCaughtUp([provider, renter])
    let offer = try place(offerNow(at: dollars), on: provider)
    let bid = try place(bidNow(at: dollars), on: renter)
    run(for: 30_000) { renter.settled.contains { $0.terms.bid == bid } }
    let trade = try #require(renter.settled.first { $0.terms.bid == bid }, "\(disquiet.prefix(2000))")
    try cancel(offer, on: provider)
    run(for: 1000)
    return trade.id
  }

  func waitUntilCaughtUp(_ nodes: [VirtualNode], sourceLocation: SourceLocation = #_sourceLocation) throws {
    let isReady = run(for: minute) { nodes.allSatisfy { $0.ask { $0.catchUp == nil && $0.state == .running } } }
    try #require(isReady, "\(nodes.map { $0.core?.catchUp }) \(disquiet.prefix(2000))", sourceLocation: sourceLocation)
  }

  /// Lets a long time pass. The running nodes are off meanwhile, since their pings would take hours to simulate.
  func skip(_ span: TimeSpan) throws {
    let running = nodes.filter(\.isListening)
    run(for: 1000)
    for node in running { node.crash(commitSurvives: true) }
    run(for: span)
    for node in running { node.start() }
    try waitUntilCaughtUp(running)
    // They ask each other for the feeds that have ended meanwhile, which loads those for a minute.
    run(for: 90_000)
  }

  /// A member who rents once, stays until its feed is closed, and leaves.
  @discardableResult
  func visit(_ provider: VirtualNode, at dollars: Double = 2) throws -> VirtualNode {
    let visitor = addNode()
    try trade(provider, visitor, at: dollars)
    run(for: 22 * minute)
    visitor.crash(commitSurvives: true)
    return visitor
  }

  /// The feeds of keys that each have one entry.
  func throwawayFeeds(_ numbers: Range<Int>, at time: Timestamp, operations: [Operation] = []) -> [HandwrittenFeed] {
    numbers.map { number in
      var feed = HandwrittenFeed(identity: Self.identity(1_000_000 + number), genesis: genesis)
      feed.append(operations, at: time)
      return feed
    }
  }
}

extension Puppet {
  /// Pushes the entries of many feeds, as fast as a peer's budget allows.
  func pushSlowly(_ entries: [SignedEntry], over link: ConnectionID) {
    for start in stride(from: 0, to: entries.count, by: 50) {
      push(Array(entries[start...].prefix(50)), over: link)
      network.run(for: 300)
    }
  }

  /// Answers the latest comparison with claims to feeds of which it will deliver what it holds.
  func answerComparison(claiming heads: [(author: NodeID, sequence: UInt8)], over link: ConnectionID) throws {
    let asked = try #require(received.last { $0.message == .compare($0.compare) && !$0.compare.reply })
    var answer = WireCompare()
    answer.salt = asked.compare.salt
    answer.reply = true
    if !heads.isEmpty {
      var parts: [UInt8] = [0xC0, UInt8(2 * heads.count)]
      for head in heads { parts += [1] + head.author.bytes + [head.sequence] }
      answer.parts = .init(parts)
    }
    send(.compare(answer), over: link)
  }
}
