import Market
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("A lease whose machine cannot be reached")
struct PathTests {
  /// The look at the sixth reading is the first to fail.
  private func blockedPair(minutes: Int64, isUnattended: Bool) throws -> Pair {
    var pair = try Pair(minutes: minutes)
    pair.post(.setUp(Setup(trade: pair.sale.trade, revision: 1, keys: [], isUnattended: isUnattended)), to: 1)
    pair.run(to: 5)
    pair.hasPath = false
    return pair
  }

  @Test("that time is not signed when the lease ends", arguments: [true, false])
  func untilTheEnd(isUnattended: Bool) throws {
    var pair = try blockedPair(minutes: 10, isUnattended: isUnattended)
    pair.run(to: 12)
    #expect(pair.desks[1].disk.agreedReading?.reading.gpuSeconds == 720 && pair.objection == nil)
  }

  @Test("nor is it signed if the provider keeps billing a machine that does not answer")
  func silentUntilTheEnd() throws {
    var pair = try Pair(minutes: 10)
    pair.run(to: 5)
    pair.machineAnswers = false
    pair.run(to: 12)
    #expect(pair.agreedMinutes == [5, 5] && pair.billedMinutes == 10 && pair.objection == .lockedOut)
  }

  @Test("it is paused, and continues without a dispute when the path is back", arguments: [true, false])
  func recovery(isUnattended: Bool) throws {
    var pair = try blockedPair(minutes: 60, isUnattended: isUnattended)
    pair.run(to: 7)
    #expect(pair.isFrozen)
    pair.run(to: 36)
    pair.hasPath = true
    pair.run(to: 61)
    #expect(pair.agreedMinutes == [29, 29] && pair.objection == nil)
  }

  @Test("a renter that signs nothing during the pause gets its machine back with the path, and a full notice")
  func freshNotice() throws {
    var pair = try blockedPair(minutes: 60, isUnattended: false)
    pair.run(to: 10)
    pair.isRenterUp = false
    pair.post(.path(to: renter.nodeID, .streamArrived), to: 0)
    pair.run(to: 24)
    #expect(!pair.isFrozen)
    pair.run(to: 26)
    #expect(pair.isFrozen)
  }

  @Test("after an hour it ends without blame, and the rest is not owed")
  func neutralEnd() throws {
    var pair = try blockedPair(minutes: 600, isUnattended: false)
    pair.run(to: 70)
    #expect(pair.desks[1].disk.providerEndStatement?.end.isPathFailure == true)
    #expect(pair.agreedMinutes == [6, 6] && pair.billedMinutes == 6)
  }

  @Test("an unattended one runs and is billed again once its renter sleeps")
  func renterAsleep() throws {
    var pair = try blockedPair(minutes: 120, isUnattended: true)
    pair.run(to: 20)
    pair.isRenterUp = false
    pair.run(to: 100)
    pair.isRenterUp = true
    pair.hasPath = true
    pair.run(to: 121)
    #expect(pair.agreedMinutes == [104, 104] && pair.objection == nil)
  }

  @Test("a renter that could never get through is not billed as absent")
  func neverEntered() {
    let sale = makeSale()
    var desk = Desk(.provider)
    _ = desk.post(.settled(sale), .workerConnected(running: [:]))
    _ = desk.wait(until: start + 14 * minute)
    _ = desk.post(.path(to: renter.nodeID, .callFailed))
    _ = desk.wait(until: start + 15 * minute)
    #expect(desk.disk.providerEndStatement?.end.isPathFailure == true && desk.disk.reading == nil)
  }

  @Test("a provider that was cut off takes all of that time off the meter")
  func cutOff() throws {
    var pair = try Pair()
    pair.run(to: 10)
    pair.isConnected = false
    pair.post(.entered(pair.sale.trade, .noPath), to: 1)
    for minutes: Int64 in 11...20 {
      pair.post(.path(to: renter.nodeID, .cutOff), to: 0)
      pair.run(to: minutes)
    }
    pair.isConnected = true
    pair.post(.met(provider.nodeID), to: 1)
    pair.run(to: 61)
    #expect(pair.agreedMinutes == [50, 50])
  }

  @Test("a worker's outage is taken off the meter, although its meters arrive before its list of leases")
  func workerOutage() throws {
    var pair = try Pair()
    pair.run(to: 10)
    for minutes: Int64 in 10..<20 {
      for side in 0...1 { pair.desks[side].now = start + minutes * minute }
      pair.post(.entered(pair.sale.trade, .refused), to: 1)
    }
    for side in 0...1 { pair.desks[side].now = start + 20 * minute }
    pair.post(.workerReturned, to: 0)
    pair.post(.metered(pair.sale.trade, Usage(since: start, until: pair.now)), to: 0)
    pair.post(.workerConnected(running: [pair.sale.trade: makeGPUs(2)]), to: 0)
    pair.post(.entered(pair.sale.trade, .succeeded), to: 1)
    pair.run(to: 61)
    #expect(pair.agreedMinutes == [50, 50])
  }

  @Test("two lockouts between readings are both deducted, and the time between them is not")
  func twoLockouts() throws {
    var pair = try Pair()
    pair.run(to: 10)
    pair.isConnected = false
    for minutes: Int64 in [10, 20] {
      pair.run(to: minutes)
      pair.post(.entered(pair.sale.trade, .noPath), to: 1)
      pair.run(to: minutes + 1)
      pair.post(.entered(pair.sale.trade, .succeeded), to: 1)
    }
    #expect(try LeaseNotes(decoding: pair.desks[1].notes.encoded()).lockouts.earlier.count == 1)
    pair.isConnected = true
    pair.post(.met(provider.nodeID), to: 1)
    pair.run(to: 61)
    #expect(pair.desks[0].disk.agreedReading?.reading.gpuSeconds == Int64(58 * 120 - 2))
  }
}
