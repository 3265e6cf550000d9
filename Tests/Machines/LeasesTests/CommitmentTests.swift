import Market
import ProviderTerms
import Records
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("What ending a booking costs")
struct CommitmentTests {
  private static let hour = 60 * minute
  /// Four hours at 4 USD an hour.
  private let sale = makeSale(minutes: 240)

  private func notes(bookedHoursAhead hours: Int64?, _ term: EarlyEndTerm = .timeUsed) -> LeaseNotes {
    var notes = LeaseNotes()
    notes.earlyEnd = term
    notes.freeUntil = hours.map { start - $0 * Self.hour + 10 * minute }
    return notes
  }

  private func cost(_ notes: LeaseNotes, endedAt time: Timestamp) -> Int64? {
    var desk = Desk(.renter, at: time)
    _ = desk.post(.settled(sale, notes: notes))
    return desk.core.lease(sale.trade)?.micros(ifEndedAt: time)
  }

  /// What the provider bills when the renter's end arrives at `arrival`.
  private func billedMinutes(_ notes: LeaseNotes, endedAt time: Timestamp, arrival: Timestamp? = nil) -> Int64 {
    var buyer = Desk(.renter, at: time)
    _ = buyer.post(.settled(sale, notes: notes), .givenUp(sale.trade, note: ""))
    var seller = Desk(.provider, at: time - minute)
    _ = seller.post(.workerConnected(running: [:]), .settled(sale, notes: notes))
    _ = seller.wait(until: arrival ?? time)
    seller.now = arrival ?? time
    _ = seller.post(.received(LeaseMessage(trade: sale.trade, record: buyer.disk), from: renter.nodeID))
    return (seller.disk.reading?.gpuSeconds ?? 0) / 120
  }

  @Test(
    "it costs the time for which it was held, after ten free minutes and up to its price",
    arguments: [(5, 0), (10, 0), (70, 60), (190, 180), (400, 240)] as [(Int64, Int64)])
  func held(minutes: Int64, owedMinutes: Int64) {
    let time = start - 8 * Self.hour + minutes * minute
    #expect(cost(notes(bookedHoursAhead: 8), endedAt: time) == owedMinutes * 4_000_000 / 60)
    #expect(billedMinutes(notes(bookedHoursAhead: 8), endedAt: time) == owedMinutes)
  }

  @Test("the whole window is owed where the provider says so, but not within the free minutes")
  func wholeWindow() {
    let notes = notes(bookedHoursAhead: 8, .wholeWindow)
    #expect(billedMinutes(notes, endedAt: start - 8 * Self.hour + 9 * minute) == 0)
    #expect(billedMinutes(notes, endedAt: start - 8 * Self.hour + 11 * minute) == 240)
  }

  @Test("a rental for now ends at once and for nothing")
  func forNow() {
    #expect(billedMinutes(notes(bookedHoursAhead: 0), endedAt: start - minute) == 0)
  }

  @Test("an end that is dated back into the free minutes counts from its arrival")
  func backdated() {
    let sold = start - 8 * Self.hour
    let billed = billedMinutes(notes(bookedHoursAhead: 8), endedAt: sold + minute, arrival: sold + 130 * minute)
    #expect((119...120).contains(billed))
  }

  @Test("staying away costs as much as leaving at the start")
  func absent() {
    var seller = Desk(.provider, at: start - 2 * Self.hour)
    _ = seller.post(.workerConnected(running: [:]), .settled(sale, notes: notes(bookedHoursAhead: 2)))
    _ = seller.wait(until: start + Self.hour)
    #expect(seller.disk.providerEndStatement?.end.fault == .renter)
    #expect(seller.disk.reading?.gpuSeconds == 13_200)
    #expect(seller.disk.agreedReading == nil)
  }

  @Test("ending a booking whose machine has waited for the check saves nothing", arguments: [2, 12] as [Int64])
  func unchecked(waitedMinutes: Int64) {
    let kept = LeaseRecord(sale.ready())
    let time = start + waitedMinutes * minute
    var buyer = Desk(.renter, at: time)
    _ = buyer.post(.settled(sale, kept: kept, notes: notes(bookedHoursAhead: 2)))
    #expect(buyer.core.lease(sale.trade)?.micros(ifEndedAt: time) == sale.micros(gpuSeconds: 13_200))

    _ = buyer.post(.givenUp(sale.trade, note: ""))
    var seller = Desk(.provider, at: start)
    _ = seller.post(.workerConnected(running: [:]), .settled(sale, kept: kept, notes: notes(bookedHoursAhead: 2)))
    _ = seller.wait(until: time)
    _ = seller.post(.received(LeaseMessage(trade: sale.trade, record: buyer.disk), from: renter.nodeID))
    _ = seller.wait(until: time + minute)
    #expect(seller.disk.reading?.gpuSeconds == 13_200)

    _ = buyer.post(.received(LeaseMessage(trade: sale.trade, record: seller.disk), from: provider.nodeID))
    #expect(buyer.disk.reading?.gpuSeconds == 13_200 && buyer.disk.agreedReading == nil)
  }

  @Test("a lease that an earlier release has stored keeps the terms of its sale")
  func earlierTerms() {
    #expect(cost(notes(bookedHoursAhead: nil), endedAt: start - 2 * Self.hour) == sale.terms.total.micros)
    #expect(cost(notes(bookedHoursAhead: nil), endedAt: start - minute) == 0)
  }

  @Test("an end that an earlier release was holding back is signed at the next start")
  func heldBack() {
    var stored = notes(bookedHoursAhead: nil)
    stored.pendingEnd = "a typo"
    var desk = Desk(.renter, at: start - minute)
    _ = desk.post(.settled(sale, notes: stored))
    #expect(desk.disk.renterEndStatement?.end.note == "a typo")
  }

  @Test("an extension of a running rental ends at once and for nothing")
  func extending() {
    let next = makeSale(from: 240 * minute, number: 1)
    var later = LeaseNotes()
    later.earlyEnd = .timeUsed
    later.freeUntil = start + 11 * minute
    var desk = Desk(.renter, at: start + minute)
    _ = desk.post(
      .settled(sale, kept: LeaseRecord(sale.countersigned()), notes: notes(bookedHoursAhead: 0)),
      .settled(next, notes: later), .setUp(Setup(trade: next.trade, revision: 1, continues: sale.trade)))
    #expect(desk.core.lease(next.trade)?.micros(ifEndedAt: start + 3 * Self.hour) == 0)
  }
}
