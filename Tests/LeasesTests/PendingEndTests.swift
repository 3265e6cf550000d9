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
}
