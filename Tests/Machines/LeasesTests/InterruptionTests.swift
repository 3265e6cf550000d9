import Market
import Records
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("Interrupting a lease")
struct InterruptionTests {
  private let notice = InterruptionNotice(milliseconds: 2 * minute)

  private func reclaimed(after minutes: Int64, notice: InterruptionNotice?) throws -> Pair {
    var pair = try Pair(notice: notice)
    pair.run(to: minutes)
    pair.post(.reclaimed(pair.sale.trade), to: 0)
    return pair
  }

  @Test("the machine runs free of charge during the notice, so interrupting at once earns nothing", arguments: [0, 10])
  func freeNotice(minutes: Int64) throws {
    var pair = try reclaimed(after: minutes, notice: notice)
    let stop = start + (minutes + 2) * minute
    #expect(pair.desks[1].disk.noticePeriod?.until == stop)
    pair.run(to: minutes + 1)
    #expect(!pair.desks[0].disk.hasEnd && !pair.isFrozen)

    pair.run(to: 61)
    let record = pair.desks[1].disk
    let end = try #require(record.agreedEnd?.end)
    #expect(end.time == stop && record.isProperInterruption(end, of: pair.sale))
    #expect(pair.agreedMinutes == [minutes, minutes] && pair.billedMinutes == minutes)
    #expect(pair.desks[0].core.interruptions.count == 1)
  }

  @Test("a restored provider does not start a lease to which it has already given notice")
  func neverStarted() throws {
    let sale = try Pair(notice: notice).sale
    var desk = Desk(.provider)
    _ = desk.post(.workerConnected(running: [:]), .settled(sale, origin: .restored))
    _ = desk.post(.reclaimed(sale.trade))
    #expect(desk.disk.noticePeriod != nil && !desk.disk.hasEnd)

    var record = LeaseRecord()
    record.insert(sale.setup())
    _ = desk.post(.received(LeaseMessage(trade: sale.trade, record: record), from: renter.nodeID))
    #expect(desk.disk.providerEndStatement?.end.reason == .interrupted)
  }

  @Test("a restored provider that knows no setup still warns the container")
  func noSetup() throws {
    let sale = try Pair(notice: notice).sale
    var desk = Desk(.provider)
    _ = desk.post(.settled(sale, origin: .restored), .workerConnected(running: [sale.trade: makeGPUs(2)]))
    let effects = desk.post(.reclaimed(sale.trade))
    let stop = try #require(desk.disk.noticePeriod?.until)
    #expect(desk.disk.setup == nil && effects.contains(.interrupt(sale.trade, at: stop)))
  }

  @Test("a restored provider that has lost the renter's end gives notice, but starts and bills nothing")
  func lostEnd() throws {
    let sale = try Pair(notice: notice).sale
    var desk = Desk(.provider, at: sale.terms.start + 20 * minute)
    var effects = desk.post(.workerConnected(running: [:]), .settled(sale, origin: .restored))
    effects += desk.post(.reclaimed(sale.trade))
    let stop = try #require(desk.disk.noticePeriod?.until)
    effects += desk.wait(until: stop + minute)

    let end = try #require(desk.disk.providerEndStatement?.end)
    #expect(end.time == stop && desk.disk.isProperInterruption(end, of: sale))
    #expect(desk.disk.reading?.gpuSeconds ?? 0 == 0)
    #expect(!effects.contains { if case .prepare = $0 { true } else { false } })
  }

  /// An interruptible lease whose provider knows of an extension with a notice of 10 minutes.
  private func extended() throws -> (pair: Pair, next: Sale) {
    var pair = try Pair(notice: notice)
    var terms = makeSale(from: 60 * minute, number: 1).terms
    terms.notice = InterruptionNotice(milliseconds: 10 * minute)
    let next = Sale(terms, memoryMiB: 0)
    let setup = Setup(trade: next.trade, revision: 1, continues: pair.sale.trade)
    var record = LeaseRecord()
    record.insert(SignedSetup(setup, by: renter, as: .renter, network: networkID))
    pair.post(.settled(next, kept: record), to: 0)
    return (pair, next)
  }

  @Test("a distant extension ends at once, and its longer notice does not hold the machine")
  func distantExtension() throws {
    var (pair, next) = try extended()
    pair.run(to: 10)
    pair.post(.reclaimed(pair.sale.trade), to: 0)
    #expect(pair.desks[0].core.lease(pair.sale.trade)?.record.noticePeriod?.until == start + 12 * minute)
    #expect(pair.desks[0].core.lease(next.trade)?.record.providerEndStatement?.end.reason == .interrupted)
  }

  @Test("an extension gets no new container during its notice, once the lease before it has ended")
  func nothingToContinue() throws {
    var (pair, next) = try extended()
    pair.run(to: 59)
    pair.post(.reclaimed(pair.sale.trade), to: 0)
    #expect(pair.desks[0].core.lease(next.trade)?.record.noticePeriod?.until == start + 69 * minute)

    pair.post(.givenUp(pair.sale.trade, note: ""), to: 1)
    pair.run(to: 61)
    #expect(pair.desks[0].core.lease(next.trade)?.record.hasEnd == true)
  }

  @Test("a renter does not sign for the notice")
  func billedNotice() throws {
    var pair = try reclaimed(after: 10, notice: notice)
    pair.run(to: 12)
    _ = pair.claim(minutes: 12, at: 12)
    #expect(pair.agreedMinutes == [10, 10] && pair.objection != nil)
  }

  @Test("a firm lease, and one that ends within the notice anyway, run to their end", arguments: [true, false])
  func notInterrupted(isFirm: Bool) throws {
    var pair = try reclaimed(after: isFirm ? 10 : 59, notice: isFirm ? nil : notice)
    pair.run(to: 61)
    #expect(pair.agreedMinutes == [60, 60] && !pair.desks[1].disk.isInterrupted)
  }

  @Test("a notice is invalid in a firm lease, and when it is shorter than agreed", arguments: [true, false])
  func invalidNotice(isFirm: Bool) throws {
    let sale = try Pair(notice: isFirm ? nil : notice).sale
    let period = Period(since: start, until: start + (isFirm ? 2 : 1) * minute)
    let signed = SignedInterruption(
      Interruption(trade: sale.trade, period: period), by: provider, as: .provider, network: networkID)
    #expect(throws: (any Error).self) { try signed.verify(sale, network: networkID) }
  }

  @Test("a renter that leaves pays for the time used, whatever the provider's term for firm leases")
  func givenBack() throws {
    var pair = try Pair(earlyEnd: .wholeWindow, notice: notice)
    pair.run(to: 10)
    pair.post(.givenUp(pair.sale.trade, note: ""), to: 1)
    pair.run(to: 61)
    #expect(pair.agreedMinutes == [10, 10] && pair.billedMinutes == 10)
  }
}
