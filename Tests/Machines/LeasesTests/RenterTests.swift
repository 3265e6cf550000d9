import Market
import NodeCrypto
import Records
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("What a renter's node does for a lease")
struct RenterTests {
  private let sale = makeSale()

  private func received(_ record: LeaseRecord, asks: Bool = true) -> LeaseEvent {
    .received(LeaseMessage(trade: sale.trade, asks: asks, record: record), from: provider.nodeID)
  }

  @Test("a ready is countersigned once the machine was checked, and the user is told when the provider knows it")
  func checking() {
    var desk = Desk(.renter)
    let ready = sale.ready()
    #expect(
      desk.post(.settled(sale), received(LeaseRecord(ready))).acts == [.check(ready.ready, at: provider.nodeID)])
    desk.now = start + minute
    let effects = desk.post(.checked(ready.ready, .found(makeGPUs(2))))
    #expect(effects.acts == [])
    let check = effects.sent?.ready?.check
    #expect(check?.time == start + minute && check?.gpus == 2 && check?.memoryMiB == 79_000)
    #expect(desk.post(received(desk.disk, asks: false)) == [.tell(sale.trade, .ready)])
  }

  @Test("what is not what was bought ends the lease as the provider's fault")
  func shortfall() {
    let results: [(CheckResult, String)] = [
      (.found(makeGPUs(1)), "1 GPUs; bought: 2"),
      (.found(makeGPUs(2, memoryMiB: 24_000)), "a GPU with 24000 MiB; bought: 80000 MiB"),
      (.found(makeGPUs(2, from: 1)), "other GPUs than the provider has signed"),
      (.broken("GPU-1 computes nonsense"), "GPU-1 computes nonsense"),
    ]
    for (result, note) in results {
      var desk = Desk(.renter)
      _ = desk.post(.settled(sale), received(LeaseRecord(sale.ready())))
      let sent = desk.post(.checked(sale.ready().ready, result)).sent
      #expect(sent?.isCountersigned == false)
      let end = sent?.renterEndStatement?.end
      #expect(end?.reason == .notAsSold && end?.fault == .provider && end?.note == note)
    }
  }

  @Test("a ready that names less than was bought ends the lease without a check")
  func signedShortfall() {
    var desk = Desk(.renter)
    let effects = desk.post(.settled(sale), received(LeaseRecord(sale.ready(on: makeGPUs(1)))))
    #expect(effects.sent?.renterEndStatement?.end.reason == .notAsSold)
    #expect(effects.acts.count == 1 && effects.notices.count == 1)
  }

  @Test("a machine that cannot be reached is tried again, and ends nothing")
  func unreachable() {
    var desk = Desk(.renter)
    let ready = sale.ready()
    _ = desk.post(.settled(sale), received(LeaseRecord(ready)))
    for _ in 0..<100 {
      #expect(desk.post(.checked(ready.ready, .unreachable)).acts == [])
      #expect(desk.wait(until: desk.now + 10 * second).acts == [.check(ready.ready, at: provider.nodeID)])
    }
    #expect(desk.core.lease(sale.trade)?.state(now: desk.now) == .preparing)
  }

  @Test("the result of a check counts only for the ready that was checked")
  func replaced() {
    var desk = Desk(.renter)
    let (first, later) = (sale.ready(), sale.ready(at: start + minute, on: makeGPUs(2, from: 2)))
    _ = desk.post(.settled(sale), received(LeaseRecord(first)), received(LeaseRecord(later)))
    #expect(desk.post(.checked(first.ready, .found(makeGPUs(2)))).acts == [.check(later.ready, at: provider.nodeID)])
    #expect(desk.post(.checked(later.ready, .found(makeGPUs(2, from: 2)))).sent?.isCountersigned == true)
  }

  @Test("nobody signs its own blame: what the provider says of the renter stays a claim")
  func blame() {
    var desk = Desk(.renter)
    let claim = sale.end(by: .provider, .renterAbsent, fault: .renter)
    let effects = desk.post(.settled(sale), received(LeaseRecord(sale.ready(), claim)))
    #expect(effects.notices == [.failed(.claimed(claim.end, by: .provider))])
    #expect(effects.sent == LeaseRecord(sale.ready(), claim))
  }

  @Test("a renter with a restored backup gets back what both had signed")
  func restored() {
    var (desk, other) = (Desk(.renter, at: start + 5 * minute), Desk(.provider, at: start + 5 * minute))
    let known = LeaseRecord(sale.countersigned().acknowledged(by: provider, network: networkID))
    _ = other.post(.settled(sale, kept: known))
    let question = desk.post(.settled(sale))
    #expect(question.sent == LeaseRecord())
    let asked = LeaseMessage(trade: sale.trade, asks: true, record: LeaseRecord())
    let answer = other.post(.received(asked, from: renter.nodeID))
    #expect(answer.sent == known)
    #expect(desk.post(received(known)).notices == [.ready])
    #expect(desk.disk == known)
  }

  @Test("a question is repeated ever more rarely, and a lease is forgotten a week after its end")
  func silence() {
    var desk = Desk(.renter)
    var sent = desk.post(.settled(sale)).count
    sent += desk.wait(until: start + 60 * minute - 1).count
    #expect((10...25).contains(sent))
    _ = desk.wait(until: start + 60 * minute + 7 * 24 * 60 * minute)
    #expect(desk.core.nextWake == nil && desk.core.lease(sale.trade) == nil)
  }

  @Test("a stranger, and what is not signed, is refused and changes nothing")
  func strangers() {
    var desk = Desk(.renter)
    _ = desk.post(.settled(sale))
    let message = LeaseMessage(trade: sale.trade, asks: true, record: LeaseRecord(sale.ready()))
    #expect(
      desk.post(.received(message, from: renter.nodeID))
        == [.refuse(renter.nodeID, .stranger(renter.nodeID, allowed: provider.nodeID))])
    let forged = SignedReady(sale.ready().ready, by: renter, network: networkID)
    let error = DocumentError.signature(role: "provider", provider.nodeID, purpose: .ready)
    #expect(desk.post(received(LeaseRecord(forged))) == [.refuse(provider.nodeID, error)])
    #expect(desk.disk == LeaseRecord())
  }
}
