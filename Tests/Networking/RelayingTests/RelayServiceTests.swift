import Gossip
import Market
import NodeCrypto
import Testing

@testable import Relaying

@Suite("Relaying for others")
struct RelayServiceTests {
  /// A relay that node 2 has dialled.
  private func relay(usage: Int64 = 0, _ configure: (inout RelayLimits) -> Void = { _ in }) -> Driver {
    var driver = Driver(usage: usage, configure)
    driver.connect(2, .inbound)
    return driver
  }

  @Test("only the node that was called can accept a call, and only once")
  func joining() throws {
    var driver = relay()
    let ticket = try driver.call(2, from: 1, driver.trade(1, 2)).get()
    #expect(driver.charge(1, to: ticket) == nil)
    #expect(driver.request(.accept(ticket), from: 3) == [.close(RequestID(2))])
    #expect(driver.request(.accept(ticket), from: 2) == [.join(caller: ticket, callee: RequestID(3))])
    #expect(driver.request(.accept(ticket), from: 2) == [.close(RequestID(4))])
    driver.handle(.closed(ticket))
    #expect(driver.core.circuitCount == 0)
  }

  @Test(
    "a stream needs a live trade that the market has seen, and a link any trade of the last year",
    arguments: [
      (20 * day, TradeFacts.Listing.settled, nil, nil), (-hour, .settled, nil, nil), (hour, .forgotten, nil, nil),
      (hour, .missing, .tradeNotLive, nil), (-3 * hour, .settled, .tradeNotLive, nil),
      (-60 * day, .missing, .tradeNotLive, nil), (-400 * day, .settled, .noTrade, .noTrade),
    ] as [(TimeSpan, TradeFacts.Listing, RelayRefusal?, RelayRefusal?)])
  func admission(endsIn: TimeSpan, listing: TradeFacts.Listing, stream: RelayRefusal?, link: RelayRefusal?) {
    var driver = relay()
    let facts = driver.trade(1, 2, endsIn: endsIn, listing)
    #expect(driver.call(2, from: 1, for: .stream, facts).refusal == stream)
    #expect(driver.call(2, from: 1, for: .link, facts).refusal == link)
  }

  @Test(
    "files can be fetched for as long as a provider keeps them",
    arguments: [
      (-3 * day, TradeFacts.Listing.forgotten, nil), (-7 * day, .forgotten, .tradeNotLive),
      (-hour, .missing, .tradeNotLive),
    ] as [(TimeSpan, TradeFacts.Listing, RelayRefusal?)])
  func keptFiles(endsIn: TimeSpan, listing: TradeFacts.Listing, refusal: RelayRefusal?) {
    var driver = relay()
    let facts = driver.trade(1, 2, endsIn: endsIn, listing)
    #expect(driver.call(2, from: 1, for: .lastSave, facts).refusal == refusal)
  }

  @Test("an invalid receipt, another pair's receipt and a trade with oneself open nothing")
  func strangers() {
    var driver = relay()
    #expect(driver.call(2, from: 1, nil).refusal == .noTrade)
    #expect(driver.call(2, from: 1, driver.trade(3, 2)).refusal == .noTrade)
    #expect(driver.call(2, from: 1, driver.trade(1, 3)).refusal == .noTrade)
    #expect(driver.call(2, from: 2, driver.trade(2, 2)).refusal == .noTrade)
  }

  @Test("released nodes and relayed peers are sent nothing, and cannot be called")
  func uncallable() {
    var driver = relay()
    #expect(driver.connect(3, .inbound, speaksRelay: false).isEmpty)
    #expect(driver.connect(4, .inbound, through: 9).isEmpty)
    for target in 3...5 {
      #expect(driver.call(target, from: 1, driver.trade(1, target)).refusal == .targetNotConnected)
    }
  }

  @Test("circuits are limited per node, per address and in all")
  func circuitLimits() {
    var driver = relay { limits in
      limits.circuits = 5
      limits.circuitsPerNode = 2
    }
    let callers = [(10, 1), (10, 1), (10, 2), (11, 1), (11, 1), (12, 1), (13, 3), (14, 4)]
    let granted = callers.map { caller, origin in
      driver.call(2, from: caller, origin: origin, driver.trade(caller, 2)).refusal != .tooManyCircuits
    }
    #expect(granted == [true, true, false, true, true, false, true, false])
  }

  @Test("a flood of requests from one address is refused before any receipt is verified, in bounded memory")
  func flood() {
    var driver = relay()
    let refusals = (100..<200).map { driver.call(2, from: $0, origin: 1, nil).refusal }
    #expect(refusals.count { $0 == .noTrade } == 64)
    #expect(refusals.last == .tooManyRequests)
    for origin in 2..<3000 { _ = driver.call(2, from: 1, origin: origin, nil) }
    #expect(driver.core.service.requestsByOrigin.count == 1024)
  }

  @Test("a call that is not accepted frees its place")
  func silentTarget() throws {
    var driver = relay()
    let ticket = try driver.call(2, from: 1, driver.trade(1, 2)).get()
    #expect(driver.wait(RelayService.answerMilliseconds).contains(.answer(ticket, .targetSilent)))
    #expect(driver.core.circuitCount == 0)
  }

  @Test("a circuit closes two hours after its trade, unless the two have traded again")
  func expiry() throws {
    var driver = relay()
    let extended = try driver.join(2, from: 1, driver.trade(1, 2))
    let ending = try driver.join(2, from: 3, driver.trade(3, 2))
    _ = try driver.join(2, from: 1, driver.trade(1, 2, endsIn: 5 * hour))
    #expect(driver.wait(3 * hour).filter { if case .close = $0 { true } else { false } } == [.close(ending)])
    #expect(driver.wait(4 * hour).contains(.close(extended)))
  }

  @Test("two nodes without a live trade have a daily allowance, which a new circuit does not renew")
  func allowance() throws {
    var driver = relay()
    let old = driver.trade(1, 2, endsIn: -30 * day)
    let circuit = try driver.join(2, from: 1, for: .link, old)
    #expect(driver.charge(Int(PairAllowances.bytesPerDay), to: circuit) != nil)
    #expect(driver.charge(1, to: circuit) == nil)
    #expect(driver.call(2, from: 1, for: .link, old).refusal == .budgetSpent)
    #expect(driver.wait(day).contains(.close(circuit)))
    #expect(driver.call(2, from: 1, for: .link, old).refusal == nil)
  }

  @Test("streams stop shortly before the monthly budget, links at it, and both return next month")
  func budget() throws {
    var driver = relay(usage: 949_999_000) { $0.gigabytesPerMonth = 1 }
    let trade = driver.trade(1, 2, endsIn: 29 * day)
    let stream = try driver.join(2, from: 1, trade)
    let link = try driver.join(2, from: 1, for: .link, trade)
    #expect(driver.charge(1000, to: stream) != nil)
    #expect(driver.charge(1, to: stream) == nil)
    #expect(driver.call(2, from: 1, trade).refusal == .budgetSpent)
    #expect(driver.call(2, from: 1, for: .lastSave, trade).refusal == nil)
    #expect(driver.charge(50_000_000, to: link) != nil)
    #expect(driver.charge(1, to: link) == nil)
    #expect(driver.wait(1000).contains(.send(.available(false), to: node(2))))
    #expect(!driver.wait(-31 * day).contains(.send(.available(true), to: node(2))), "a clock that is set back")
    #expect(driver.wait(51 * day).contains(.send(.available(true), to: node(2))))
    #expect(driver.core.usage.bytes == 0)
  }

  /// The megabytes that a circuit copies before it is cut.
  private func copy(on circuit: RequestID, _ driver: inout Driver) -> Int {
    var chunks = 0
    while driver.charge(100_000, to: circuit) != nil { chunks += 1 }
    return chunks / 10
  }

  @Test("a pair's transfers stop at its share, which leaves its shell, its link, its last save and all other pairs")
  func shares() throws {
    var driver = relay { $0.gigabytesPerMonth = 4 }
    let trade = driver.trade(1, 2)
    let shell = try driver.join(2, from: 1, trade)
    let link = try driver.join(2, from: 1, for: .link, trade)
    let transfer = try driver.join(2, from: 1, trade)
    #expect(copy(on: transfer, &driver) == 751)
    #expect(
      driver.handle(.closed(transfer)) == [
        .send(.transferCut(with: node(2)), to: node(1)), .send(.transferCut(with: node(1)), to: node(2)),
      ])
    #expect(driver.core.limitedPairCount == 1)
    #expect(copy(on: try driver.join(2, from: 1, trade), &driver) == 0, "trying again gains nothing")
    #expect(copy(on: try driver.join(2, from: 1, for: .lastSave, trade), &driver) == 150)
    #expect(driver.charge(100, to: shell) == 0 && driver.charge(100, to: link) == 0)
    #expect(copy(on: try driver.join(2, from: 3, driver.trade(3, 2)), &driver) == 751)
  }

  @Test("fresh keys at one address get two shares together")
  func sharesByAddress() throws {
    var driver = relay { $0.gigabytesPerMonth = 4 }
    let megabytes = try (10...12).map { caller in
      let ticket = try driver.call(2, from: caller, origin: 1, driver.trade(caller, 2)).get()
      driver.request(.accept(ticket), from: 2)
      return copy(on: ticket, &driver)
    }
    #expect(megabytes == [751, 750, 1])
  }

  @Test("a relay that carries no shells says so, and still introduces nodes that have not traded")
  func introduction() throws {
    var driver = relay(usage: 950_000_000) { $0.gigabytesPerMonth = 1 }
    let terms = RelayTerms(refusal: .budgetSpent, transferBytes: 0, megabitsPerSecond: 100, ipv6: nil)
    #expect(driver.request(.terms(node(2)), from: 1) == [.state(terms, to: RequestID(1))])
    let ticket = try driver.call(2, from: 1, for: .introduction, nil).get()
    #expect(driver.request(.accept(ticket), from: 2) == [.introduce(caller: ticket, callee: RequestID(3))])
    #expect(driver.charge(1, to: ticket) == nil)

    #expect((10..<40).count { driver.call(2, from: $0, for: .introduction, nil).refusal == nil } == 11)
    #expect(driver.call(2, from: 1, for: .introduction, driver.trade(1, 2)).refusal == nil)
  }

  @Test("busy circuits share the bandwidth, and a quiet one does not wait behind them")
  func bandwidth() throws {
    var driver = relay { $0.megabitsPerSecond = 8 }
    let trade = driver.trade(1, 2)
    let quiet = try driver.join(2, from: 1, trade)
    var resumes: [RequestID: Timestamp] = [:]
    for _ in 1...4 { resumes[try driver.join(2, from: 1, trade)] = start }
    while let next = resumes.min(by: { ($0.value, $0.key) < ($1.value, $1.key) }), next.value < start + 60_000 {
      driver.now = next.value
      let pause = driver.charge(64_000, to: next.key)
      resumes[next.key] = driver.now + (try #require(pause))
      #expect(driver.charge(50, to: quiet) == 0)
    }
    #expect((60_000_000...60_500_000).contains(driver.core.usage.bytes))
  }

  @Test("turning relaying off closes the circuits and tells the peers")
  func turnedOff() throws {
    var driver = relay()
    let circuit = try driver.join(2, from: 1, driver.trade(1, 2))
    var limits = RelayLimits()
    limits.isEnabled = false
    #expect(driver.handle(.limits(limits)) == [.close(circuit), .send(.available(false), to: node(2))])
    #expect(driver.call(2, from: 1, driver.trade(1, 2)).refusal == .disabled)
  }

  @Test("a ping is answered when its target replies, and not when another node does")
  func ping() {
    var driver = relay()
    driver.connect(3, .inbound)
    let id = RequestID(1)
    #expect(driver.request(.ping(node(2)), from: 1) == [.send(.echo(id), to: node(2))])
    #expect(driver.receive(.echoReply(id), from: 3).isEmpty)
    #expect(driver.receive(.echoReply(id), from: 2) == [.answer(id, nil)])
  }

  @Test("a dial-back goes to the host that the request comes from, and only a few times")
  func dialBack() {
    var driver = relay()
    let actions = (1...100).flatMap { _ in driver.receive(.check(port: 22), from: 2) }
    let target = NodeAddress(node: node(2), address: PeerAddress(host: address(2).host, port: 22))
    #expect(actions == [RelayAction](repeating: .dialBack(target), count: 16))
    driver.connect(3, .inbound, through: 9)
    #expect(driver.receive(.check(port: 22), from: 3).isEmpty, "its host would be the relay's")
  }
}
