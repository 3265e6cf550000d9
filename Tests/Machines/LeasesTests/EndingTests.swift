import Market
import ProviderTerms
import Records
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("Ending a lease early")
struct EndingTests {
  /// A lease that has run for ten minutes.
  private func running(earlyEnd: EarlyEndTerm = .wholeWindow) throws -> Pair {
    var pair = try Pair(earlyEnd: earlyEnd)
    pair.step = 7 * second
    pair.run(to: 10)
    return pair
  }

  private func reportAndEnd(_ pair: inout Pair) {
    pair.post(.setUp(Setup(trade: pair.sale.trade, revision: 1, keys: [], problem: "slow")), to: 1)
    pair.post(.givenUp(pair.sale.trade, note: ""), to: 1)
  }

  /// Gives the provider an end that the renter has made up.
  private func send(_ end: SignedEnd, to pair: inout Pair) {
    pair.isConnected = false
    pair.post(
      .received(LeaseMessage(trade: pair.sale.trade, record: LeaseRecord(nil, end)), from: renter.nodeID), to: 0)
  }

  @Test(
    "a renter that ends a lease owes what the provider's term says; a provider that ends it is owed the time used",
    arguments: [(1, .wholeWindow, 60), (1, .timeUsed, 10), (0, .wholeWindow, 10)] as [(Int, EarlyEndTerm, Int64)])
  func term(side: Int, term: EarlyEndTerm, minutes: Int64) throws {
    var pair = try running(earlyEnd: term)
    pair.post(.givenUp(pair.sale.trade, note: ""), to: side)
    #expect(pair.agreedMinutes == [minutes, minutes])
    pair.run(to: 61)
    #expect(pair.agreedMinutes == [minutes, minutes] && pair.desks[0].disk.unconfirmedReading == nil)
  }

  @Test("a renter that bought by the time used does not sign for the whole window")
  func changedTerm() throws {
    var pair = try running(earlyEnd: .timeUsed)
    pair.post(.givenUp(pair.sale.trade, note: ""), to: 1)
    _ = pair.claim(minutes: 60, at: 60)
    #expect(pair.agreedMinutes == [10, 10] && pair.objection == .tooMuch)
  }

  @Test("a booking that is given back before its start costs the whole window under either term")
  func beforeStart() {
    let sale = makeSale()
    var desk = Desk(.provider, at: start - 60 * minute)
    var notes = LeaseNotes()
    notes.earlyEnd = .timeUsed
    let end = LeaseMessage(trade: sale.trade, record: LeaseRecord(nil, sale.end(by: .renter, at: desk.now)))
    _ = desk.post(.workerConnected(running: [:]), .settled(sale, notes: notes), .received(end, from: renter.nodeID))
    #expect(desk.disk.reading?.gpuSeconds == 7200)
  }

  @Test(
    "a renter leaves a machine that really fails without owing the rest",
    arguments: [CheckResult.broken("a GPU is lost"), .found(makeGPUs(1)), .unreachable])
  func realFailure(found: CheckResult) throws {
    var pair = try running()
    pair.review = found
    reportAndEnd(&pair)
    pair.run(to: 61)
    #expect(pair.agreedMinutes == [10, 10] && pair.billedMinutes == 10)
  }

  @Test("after a false report the provider claims the rest, and the renter's node does not sign it")
  func falseReport() throws {
    var pair = try running()
    reportAndEnd(&pair)
    #expect(pair.billedMinutes == 60 && pair.agreedMinutes == [9, 9] && pair.objection == .tooMuch)
  }

  @Test("a backdated end erases no claim and is not countersigned")
  func backdated() throws {
    var pair = try Pair(earlyEnd: .timeUsed)
    pair.isConnected = false
    pair.run(to: 14)
    send(pair.sale.end(by: .renter, at: start + second), to: &pair)
    #expect(pair.billedMinutes == 14 && pair.desks[0].disk.agreedEnd == nil)
  }

  @Test(
    "an end that is dated ahead, or names another reason, makes giving back no cheaper",
    arguments: [(59, .givenUp), (10, .unpaid), (10, .renterAbsent)] as [(Int64, EndReason)])
  func disguised(minutes: Int64, reason: EndReason) throws {
    var pair = try running()
    send(pair.sale.end(by: .renter, at: start + minutes * minute, reason), to: &pair)
    #expect(pair.billedMinutes == 60)
    #expect(pair.desks[0].core.lease(pair.sale.trade)?.endTime == start + 10 * minute)
  }

  @Test("a restored provider blames the renter for nothing before it has heard from it")
  func restored() {
    let sale = makeSale()
    var desk = Desk(.provider, at: start + 30 * minute)
    _ = desk.post(.workerConnected(running: [:]), .settled(sale, origin: .restored))
    _ = desk.wait(until: start + 50 * minute)
    #expect(!desk.disk.hasEnd)
    _ = desk.post(.received(LeaseMessage(trade: sale.trade, record: LeaseRecord()), from: renter.nodeID))
    #expect(desk.disk.providerEndStatement?.end.reason == .renterAbsent)
  }
}

@Suite("Time in which the renter could not get in")
struct LockoutTests {
  @Test("it is not signed, and a provider that was down takes it off the meter", arguments: [30, 70] as [Int64])
  func outage(backAt: Int64) throws {
    var pair = try Pair()
    pair.run(to: 10)
    pair.isProviderUp = false
    pair.run(to: 12)
    pair.post(.entered(pair.sale.trade, .unreachable), to: 1)
    pair.run(to: backAt)
    pair.isProviderUp = true
    pair.post(.workerConnected(running: backAt < 60 ? [pair.sale.trade: makeGPUs(2)] : [:]), to: 0)
    pair.post(.met(provider.nodeID), to: 1)
    pair.run(to: 80)
    let minutes = 60 - (min(backAt, 60) - 12)
    #expect(pair.agreedMinutes == [minutes, minutes] && pair.billedMinutes == minutes)
  }

  @Test("a refusal counts, unless the renter has just changed what the machine runs", arguments: ["", "new/image"])
  func restarting(image: String) throws {
    var pair = try Pair()
    pair.run(to: 10)
    pair.post(.setUp(pair.sale.setup(image: image).setup), to: 1)
    pair.post(.entered(pair.sale.trade, .refused), to: 1)
    #expect(pair.desks[1].notes.lockouts.isOngoing == image.isEmpty)
  }

  @Test("a renter's node that falls asleep after a failed attempt signs when it wakes up")
  func asleep() throws {
    var pair = try Pair()
    pair.run(to: 10)
    pair.isConnected = false
    pair.post(.entered(pair.sale.trade, .unreachable), to: 1)
    pair.isRenterUp = false
    pair.run(to: 20)
    pair.isRenterUp = true
    pair.isConnected = true
    pair.run(to: 22)
    #expect(pair.agreedMinutes == [21, 21] && pair.billedMinutes == 21 && pair.objection == nil)
  }

  @Test("a provider that was up takes a short one on trust, and keeps its claim for a long one", arguments: [2, 10])
  func rentersWord(minutes: Int) throws {
    var pair = try Pair()
    pair.run(to: 10)
    pair.isConnected = false
    pair.post(.entered(pair.sale.trade, .unreachable), to: 1)
    pair.run(to: 10 + Int64(minutes))
    pair.isConnected = true
    pair.post(.met(provider.nodeID), to: 1)
    pair.run(to: 22)
    #expect(pair.billedMinutes == (minutes == 2 ? 20 : 22))
    #expect(pair.agreedMinutes == (minutes == 2 ? [20, 20] : [10, 10]))
    #expect(pair.objection == (minutes == 2 ? nil : .lockedOut))
  }
}
