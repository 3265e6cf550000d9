import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("A lease that runs while its renter's node is off")
struct UnattendedTests {
  private func unattended(minutes: Int64 = 480, earlyEnd: EarlyEndTerm = .wholeWindow) throws -> Pair {
    var pair = try Pair(minutes: minutes, earlyEnd: earlyEnd)
    pair.step = minute
    var promise = Promise()
    promise.keptMilliseconds = 24 * 60 * minute
    for side in 0...1 { pair.post(.promised(pair.sale.trade, promise), to: side) }
    pair.post(.setUp(Setup(trade: pair.sale.trade, revision: 1, keys: [], isUnattended: true)), to: 1)
    return pair
  }

  private func comeBack(_ pair: inout Pair) {
    pair.isRenterUp = true
    pair.post(.met(provider.nodeID), to: 1)
    pair.post(.met(renter.nodeID), to: 0)
  }

  @Test("it is never paused, the renter signs the whole night in the morning, and the files are kept as promised")
  func night() throws {
    var pair = try unattended()
    pair.run(to: 5)
    pair.isRenterUp = false
    pair.run(to: 479)
    #expect(pair.state == .ready && !pair.isFrozen && pair.desks[0].disk.reading?.pause == nil)
    pair.run(to: 600)
    #expect(pair.agreedMinutes == [5, 5] && pair.desks[0].core.access(to: pair.sale.trade, now: pair.now) == .fetch)
    comeBack(&pair)
    #expect(pair.agreedMinutes == [480, 480])
    #expect(pair.desks[0].core.access(to: pair.sale.trade, now: start + (480 + 24 * 60) * minute) == .none)
  }

  @Test("ending it frees only what the provider can no longer bill", arguments: [EarlyEndTerm.timeUsed, .wholeWindow])
  func costCeiling(term: EarlyEndTerm) throws {
    var pair = try unattended(minutes: 60, earlyEnd: term)
    func ceiling(after milliseconds: TimeSpan) -> Int64? {
      pair.desks[1].core.lease(pair.sale.trade)?.costCeilingMicros(now: pair.now + milliseconds)
    }
    pair.isConnected = false
    pair.run(to: 15)
    #expect(ceiling(after: 0) == 4 * dollar)
    pair.post(.givenUp(pair.sale.trade, note: ""), to: 1)
    #expect(ceiling(after: 2 * day) == (term == .timeUsed ? dollar : 4 * dollar))
    pair.isConnected = true
    comeBack(&pair)
    pair.run(to: 20)
    #expect(ceiling(after: 2 * day) == nil)
  }

  @Test("it is still paused when the renter's cover runs out")
  func cover() throws {
    var pair = try unattended()
    pair.isRenterUp = false
    let cover = Cover(extent: .partial(runsOut: start + 60 * minute), earlyEntryMilliseconds: 0)
    pair.post(.covered(pair.sale.trade, cover), to: 0)
    pair.run(to: 70)
    #expect(pair.isFrozen && pair.billedMinutes == 60)
  }

  @Test("a renter that has watched a dead machine does not sign for it when the lease is over")
  func deadMachine() throws {
    var pair = try unattended()
    pair.run(to: 5)
    pair.machineAnswers = false
    pair.run(to: 490)
    #expect(pair.agreedMinutes.allSatisfy { $0 <= 6 } && pair.objection == .lockedOut, "the first look to fail is at 6")
  }

  @Test("a node that loses its own network does not hold that time against the provider")
  func ownOutage() throws {
    var pair = try unattended()
    pair.run(to: 5)
    pair.isConnected = false
    pair.post(.entered(pair.sale.trade, .unreachable), to: 1)
    pair.run(to: 200)
    pair.isConnected = true
    comeBack(&pair)
    #expect(pair.agreedMinutes == [200, 200])
  }

  @Test(
    "work that is done ends the lease of an absent renter if the provider bills by use",
    arguments: [(EarlyEndTerm.timeUsed, 101), (.wholeWindow, 480)] as [(EarlyEndTerm, Int64)])
  func done(earlyEnd: EarlyEndTerm, minutes: Int64) throws {
    var pair = try unattended(earlyEnd: earlyEnd)
    pair.isWorkDone = true
    pair.run(to: 5)
    #expect(pair.state == .ready, "a renter that is there decides by itself")
    pair.isWorkDone = false
    pair.isRenterUp = false
    pair.run(to: 100)
    pair.isWorkDone = true
    pair.run(to: 600)
    comeBack(&pair)
    #expect(pair.agreedMinutes == [minutes, minutes])
  }

  /// A provider with a running lease and its extension.
  private func providersDesk(extendedBy next: Sale, continuing former: TradeID, isUnattended: Bool) -> Desk {
    let sale = makeSale()
    var notes = LeaseNotes()
    notes.earlyEnd = .timeUsed
    var first = LeaseRecord(sale.countersigned())
    first.insert(sale.setup())
    var second = LeaseRecord()
    let setup = Setup(trade: next.trade, revision: 1, keys: [], continues: former, isUnattended: isUnattended)
    second.insert(SignedSetup(setup, by: renter, as: .renter, network: networkID))
    var desk = Desk(.provider, at: start + 10 * minute)
    _ = desk.post(
      .settled(sale, kept: first, notes: notes), .settled(next, kept: second, notes: notes),
      .workerConnected(running: [sale.trade: makeGPUs(2)]))
    return desk
  }

  @Test("an extension begins without the renter's check only if it is unattended", arguments: [true, false])
  func extensions(isUnattended: Bool) {
    let next = makeSale(from: 60 * minute, number: 1)
    var desk = providersDesk(extendedBy: next, continuing: makeSale().trade, isUnattended: isUnattended)
    _ = desk.wait(until: next.terms.start)
    _ = desk.post(.worker(makeSale().trade, .stopped), .worker(next.trade, .prepared(makeGPUs(2))))
    _ = desk.wait(until: next.terms.start + 30 * minute)
    _ = desk.post(.metered(next.trade, Usage(since: next.terms.start, until: desk.now)))
    let lease = desk.core.lease(next.trade)
    #expect((lease?.state(now: desk.now) == .ready) == isUnattended)
    let billedMinutes = (lease?.record.reading?.gpuSeconds ?? 0) / 120
    #expect(billedMinutes == (isUnattended ? 30 : 0))
  }

  @Test(
    "hours that were bought ahead cost nothing if they are given up, unless they extend no lease", arguments: [0, 7])
  func givenUp(formerNumber: UInt64) {
    let next = makeSale(from: 60 * minute, number: 1)
    var desk = providersDesk(extendedBy: next, continuing: makeSale(number: formerNumber).trade, isUnattended: true)
    let message = LeaseMessage(trade: next.trade, record: LeaseRecord(nil, next.end(by: .renter)))
    _ = desk.post(.received(message, from: renter.nodeID), .worker(next.trade, .stopped))
    let billedMinutes = (desk.core.lease(next.trade)?.record.reading?.gpuSeconds ?? 0) / 120
    #expect(billedMinutes == (formerNumber == 0 ? 0 : 60))
  }

  @Test("an extension that was bought before the lease was ready is free to give up, before and after that")
  func extendedBeforeReady() {
    let sale = makeSale()
    let next = makeSale(from: 60 * minute, number: 1)
    var notes = LeaseNotes()
    notes.earlyEnd = .timeUsed
    var desk = Desk(.renter, at: start + minute)
    let setup = Setup(trade: next.trade, revision: 1, keys: [], continues: sale.trade, isUnattended: true)
    _ = desk.post(.settled(sale, kept: LeaseRecord(), notes: notes), .settled(next, kept: LeaseRecord(), notes: notes))
    _ = desk.post(.setUp(setup))
    #expect(desk.core.lease(next.trade)?.micros(ifEndedAt: desk.now) == 0)

    let accepted = LeaseMessage(trade: sale.trade, record: LeaseRecord(sale.countersigned()))
    _ = desk.post(.received(accepted, from: provider.nodeID))
    #expect(desk.core.lease(next.trade)?.micros(ifEndedAt: desk.now) == 0)
  }

  @Test("work that is done also ends the extensions")
  func doneBeforeExtension() {
    let next = makeSale(from: 60 * minute, number: 1)
    var desk = providersDesk(extendedBy: next, continuing: makeSale().trade, isUnattended: true)
    _ = desk.post(.done(makeSale().trade), .worker(next.trade, .stopped))
    let record = desk.core.lease(next.trade)?.record
    #expect(record?.hasEnd == true && record?.reading == nil)
  }
}
