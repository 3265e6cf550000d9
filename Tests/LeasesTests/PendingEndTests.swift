import Market
import Records
import Testing

@testable import Leases

@Suite("Ending a lease that has not started")
struct PendingEndTests {
  private let sale = makeSale()

  private func ended(minutesAhead: Int64, _ term: EarlyEndTerm = .timeUsed) -> Desk {
    var desk = Desk(.renter, at: start - minutesAhead * minute)
    var notes = LeaseNotes()
    notes.earlyEnd = term
    _ = desk.post(.settled(sale, notes: notes), .givenUp(sale.trade, note: "a typo"))
    return desk
  }

  @Test("a rental for now ends for nothing, after a restart and at a provider whose clock is behind")
  func forNow() throws {
    let first = ended(minutesAhead: 1)
    #expect(!first.disk.hasEnd)
    #expect(first.core.lease(sale.trade)?.micros(ifEndedAt: first.now) == 0)

    var notes = try LeaseNotes(wire: #require(first.core.held[sale.trade]).notes.wire)
    var restarted = Desk(.renter, at: first.now)
    _ = restarted.post(.settled(sale, notes: notes))
    while !restarted.disk.hasEnd {
      restarted.now = try #require(restarted.core.nextWake)
      _ = restarted.post(.timer)
    }
    #expect(restarted.now == start + 10 * second)

    notes.pendingEnd = nil
    var seller = Desk(.provider, at: restarted.now - 5 * second)
    let message = LeaseMessage(trade: sale.trade, record: restarted.disk)
    _ = seller.post(
      .workerConnected(running: [:]), .settled(sale, notes: notes), .received(message, from: renter.nodeID))
    #expect(seller.disk.agreedEnd?.end.note == "a typo")
    #expect(seller.disk.reading?.gpuSeconds ?? 0 == 0)
  }

  @Test("a booking for later, and a lease that is billed in full, end at once")
  func others() {
    #expect(ended(minutesAhead: 120).disk.hasEnd)
    #expect(ended(minutesAhead: 1, .wholeWindow).disk.hasEnd)
  }

  @Test("an attended extension ends at once and for nothing, where it could run unattended")
  func attendedExtension() {
    let next = makeSale(from: 60 * minute, number: 1)
    var notes = LeaseNotes()
    notes.earlyEnd = .timeUsed
    var promise = Promise()
    promise.keptMilliseconds = day
    var desks = [Desk(.provider, at: start + minute), Desk(.renter, at: start + minute)]
    for side in 0...1 {
      _ = desks[side].post(
        .settled(sale, kept: LeaseRecord(sale.countersigned()), notes: notes), .settled(next, notes: notes))
    }
    _ = desks[1].post(
      .promised(next.trade, promise), .setUp(Setup(trade: next.trade, revision: 1, continues: sale.trade)))
    #expect(desks[1].core.lease(next.trade)?.micros(ifEndedAt: desks[1].now) == 0)

    _ = desks[1].post(.givenUp(next.trade, note: ""))
    let message = LeaseMessage(trade: next.trade, record: desks[1].disk)
    _ = desks[0].post(.workerConnected(running: [:]), .received(message, from: renter.nodeID))
    let record = desks[0].core.lease(next.trade)?.record
    #expect(record?.agreedEnd != nil)
    #expect(record?.reading == nil)
  }
}
