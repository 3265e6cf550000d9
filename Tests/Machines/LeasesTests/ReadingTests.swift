import Market
import Records
import Settlement
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("Readings")
struct ReadingTests {
  @Test(
    "a lease that is delivered in full costs its receipt's total, in whatever pieces",
    arguments: [1777, 59_999, 421_003] as [TimeSpan], [1, 2_345_677] as [Int64])
  func full(step: TimeSpan, price: Int64) throws {
    var pair = try Pair(minutes: 17, price: price)
    pair.step = step
    pair.run(to: 18)
    #expect(pair.desks[0].disk == pair.desks[1].disk && pair.agreedMinutes == [17, 17])
    #expect(pair.sale.micros(for: pair.desks[0].disk.agreedReading?.reading) == pair.sale.terms.total.micros)
  }

  @Test("a renter that is away gets notice, then a pause that costs nothing, and goes on when it is back")
  func renterAway() throws {
    var pair = try Pair()
    pair.run(to: 10)
    pair.isConnected = false
    pair.run(to: 26)
    #expect(!pair.isFrozen && pair.desks[0].disk.reading?.pause?.deadline == start + 27 * minute)
    pair.run(to: 40)
    #expect(pair.isFrozen && pair.agreedMinutes == [10, 10])
    #expect(pair.desks[0].core.access(to: pair.sale.trade, now: pair.now) == .none)
    pair.isConnected = true
    pair.post(.met(renter.nodeID), to: 0)
    #expect(!pair.isFrozen && pair.agreedMinutes == [27, 27])
    pair.run(to: 61)
    #expect(pair.agreedMinutes == [47, 47])
  }

  @Test("a renter that signs nothing owes nothing, is claimed the notice, and loses the lease")
  func signsNothing() throws {
    var pair = try Pair(minutes: 600)
    pair.isConnected = false
    pair.run(to: 76)
    #expect(pair.state == .paused)
    pair.run(to: 78)
    #expect(pair.desks[0].disk.providerEndStatement?.end.reason == .unpaid)
    #expect(pair.agreedMinutes == [0, 0] && pair.desks[0].disk.reading?.gpuSeconds == Int64(17 * 120))
  }

  @Test(
    "while the provider's node is away, a container that ran on counts, and one that was down does not",
    arguments: [true, false])
  func providerAway(ranOn: Bool) throws {
    var pair = try Pair()
    pair.run(to: 10)
    pair.isProviderUp = false
    pair.run(to: 30)
    (pair.isProviderUp, pair.since) = (true, ranOn ? start : pair.now)
    pair.run(to: 61)
    #expect(pair.agreedMinutes == (ranOn ? [60, 60] : [40, 40]))
  }

  @Test("a meter that stops between two readings loses only the time for which it stood still")
  func meterRestarts() throws {
    var pair = try Pair()
    pair.run(to: 10)
    let stop = pair.now + 30 * second
    for side in 0...1 { pair.desks[side].now = stop }
    pair.post(.metered(pair.sale.trade, Usage(since: start, until: stop)), to: 0)
    pair.since = stop + 2 * minute
    for side in 0...1 { pair.desks[side].now = pair.since }
    pair.run(to: 61)
    #expect(pair.agreedMinutes == [58, 58])
  }

  @Test("hours in the dark stay a claim until the renter's owner signs")
  func dark() throws {
    var pair = try Pair(minutes: 300)
    pair.isProviderUp = false
    pair.run(to: 200)
    pair.isProviderUp = true
    pair.run(to: 201)
    #expect(pair.agreedMinutes == [0, 0] && pair.objection == .unseen)
    pair.post(.accepted(try #require(pair.desks[1].disk.reading)), to: 1)
    #expect(pair.agreedMinutes == [200, 200] && pair.objection == nil)
  }

  @Test("nothing is signed while the machine does not answer")
  func noAnswer() throws {
    var pair = try Pair()
    pair.run(to: 5)
    pair.machineAnswers = false
    pair.run(to: 10)
    #expect(pair.agreedMinutes == [5, 5] && pair.objection == .noAnswer)
  }

  @Test("what a machine has run before it lost the lease is signed, although it no longer answers")
  func lostWhileAway() throws {
    var pair = try Pair()
    pair.run(to: 5)
    pair.isProviderUp = false
    pair.run(to: 20)
    (pair.isProviderUp, pair.machineAnswers) = (true, false)
    pair.post(.metered(pair.sale.trade, Usage(since: start, until: start + 9 * minute)), to: 0)
    #expect(pair.agreedMinutes == [9, 9])
  }

  @Test("with more than eight leases at a provider, one look counts for five minutes", arguments: [7, 8])
  func manyLeases(others: Int) throws {
    var pair = try Pair()
    for index in 0..<others {
      var terms = pair.sale.terms
      terms.nonce.low += UInt64(index + 1)
      _ = pair.desks[1].post(.settled(Sale(terms, memoryMiB: 0), kept: LeaseRecord(), notes: LeaseNotes()))
    }
    pair.run(to: 1)
    pair.machineAnswers = false
    pair.run(to: 10)
    #expect(pair.agreedMinutes == (others == 8 ? [5, 5] : [1, 1]))
    #expect(pair.objection == .noAnswer)
  }

  @Test("a renter whose clock is behind signs later, and the same")
  func clocks() throws {
    var pair = try Pair(minutes: 10)
    pair.rentersLag = 90 * second
    pair.run(to: 3)
    #expect(pair.agreedMinutes == [1, 1])
    pair.run(to: 12)
    #expect(pair.agreedMinutes == [10, 10])
  }

  @Test("at the limit comes a notice and then a pause, in which no claim is signed, until it is paid")
  func credit() throws {
    var pair = try Pair()
    let cover = Cover(extent: .partial(runsOut: start + 20 * minute), earlyEntryMilliseconds: 0)
    pair.post(.covered(pair.sale.trade, cover), to: 0)
    pair.run(to: 4)
    #expect(pair.desks[1].disk.reading?.pause == nil)
    pair.run(to: 5)
    #expect(pair.desks[1].disk.reading?.pause == Pause(reason: .credit, hasBegun: false, deadline: start + 20 * minute))
    pair.run(to: 19)
    #expect(!pair.isFrozen)
    pair.run(to: 30)
    #expect(pair.isFrozen && pair.agreedMinutes == [20, 20])
    var cheated = pair
    _ = cheated.claim(minutes: 21, at: 30)
    #expect(cheated.agreedMinutes == [20, 20] && cheated.objection == .tooMuch)
    pair.post(.covered(pair.sale.trade, .unlimited), to: 0)
    pair.run(to: 61)
    #expect(pair.agreedMinutes == [50, 50])
  }

  @Test("the time in a pause still counts against the budget for strangers when the provider ends the lease")
  func endedInPause() throws {
    var pair = try Pair()
    let cover = Cover(extent: .partial(runsOut: start + 15 * minute), earlyEntryMilliseconds: 0)
    pair.post(.covered(pair.sale.trade, cover), to: 0)
    pair.run(to: 29)
    pair.post(.givenUp(pair.sale.trade, note: ""), to: 0)
    let booking = pair.desks[0].core.held[pair.sale.trade]?.booking(LeaseRules(), now: pair.now)
    #expect(booking?.heldMicros == dollar)
  }

  @Test("an older total, time that has not come, and more than was sold change nothing")
  func hostile() throws {
    var pair = try Pair()
    pair.run(to: 10)
    let old = pair.desks[1].disk
    pair.run(to: 20)
    pair.post(.received(LeaseMessage(trade: pair.sale.trade, record: old), from: renter.nodeID), to: 0)
    _ = pair.claim(minutes: 5, at: 20)
    _ = pair.claim(minutes: 30, at: 30)
    let effects = pair.claim(minutes: 61, at: 60)
    #expect(effects.contains(.refuse(provider.nodeID, .field("gpu_seconds", value: "7320", allowed: "0 to 7200"))))
    #expect(pair.agreedMinutes == [20, 20])
  }

  @Test("a check that is dated ahead opens nothing")
  func lateCheck() {
    let sale = makeSale()
    var (desk, record) = (Desk(.provider), LeaseRecord())
    record.insert(sale.countersigned(checked: start + 59 * minute))
    _ = desk.post(.settled(sale), .received(LeaseMessage(trade: sale.trade, record: record), from: renter.nodeID))
    #expect(desk.core.access(to: sale.trade, now: start) == .none)
  }
}
