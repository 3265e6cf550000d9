import Market
import NodeCrypto
import Records
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("What a provider's node does for a lease")
struct ProviderTests {
  private let sale = makeSale()

  /// A provider whose worker runs nothing.
  private func desk(at time: TimeSpan) -> Desk {
    var desk = Desk(.provider, at: start + time)
    _ = desk.post(.workerConnected(running: [:]))
    return desk
  }

  private func received(_ record: LeaseRecord, asks: Bool = false) -> LeaseEvent {
    .received(LeaseMessage(trade: sale.trade, asks: asks, record: record), from: renter.nodeID)
  }

  @Test("a machine whose GPUs are free is prepared as soon as the trade has settled, up to a slot early")
  func early() {
    var desk = desk(at: -15 * minute)
    #expect(desk.post(.sold(sale)).acts == [.prepare(sale, on: [])])
    desk = self.desk(at: -20 * minute)
    #expect(desk.post(.sold(sale)).acts == [])
    #expect(desk.wait(until: start - 15 * minute).acts == [.prepare(sale, on: [])])
    let short = makeSale(minutes: 5)
    desk = self.desk(at: -15 * minute)
    #expect(desk.post(.sold(short)).acts == [])
    #expect(desk.wait(until: start - 5 * minute).acts == [.prepare(short, on: [])])
  }

  @Test("nobody is let in early while a lease whose window has begun has no GPUs")
  func order() {
    var desk = desk(at: 0)
    let next = makeSale(from: 10 * minute, number: 1)
    #expect(desk.post(.sold(sale)).acts == [.prepare(sale, on: [])])
    #expect(desk.post(.sold(next)).acts == [])
    _ = desk.post(.worker(sale.trade, .busy))
    #expect(desk.wait(until: start + 10 * second).acts == [.prepare(sale, on: [])])
    _ = desk.post(.worker(sale.trade, .prepared(makeGPUs(2))))
    #expect(desk.wait(until: start + 20 * second).acts == [.prepare(next, on: [])])
  }

  @Test("a busy worker is asked again within a second at the start of a lease, and less often later")
  func busy() {
    for (elapsed, pause) in [(0, second), (20 * second, 5 * second), (5 * minute, 10 * second)] {
      var desk = desk(at: elapsed)
      _ = desk.post(.sold(sale))
      _ = desk.post(.worker(sale.trade, .busy))
      #expect(desk.wait(until: start + elapsed + pause - 1).acts == [])
      #expect(desk.wait(until: start + elapsed + pause).acts == [.prepare(sale, on: [])])
    }
  }

  @Test("there is no shell before the ready is countersigned, and after the end only the files, for an hour")
  func shell() {
    var desk = desk(at: 0)
    _ = desk.post(.sold(sale))
    #expect(desk.core.access(to: sale.trade, now: desk.now) == .none)
    let effects = desk.post(.worker(sale.trade, .prepared(makeGPUs(2))))
    #expect(effects.sent?.ready?.ready.gpus == makeGPUs(2))
    #expect(desk.core.access(to: sale.trade, now: desk.now) == .check)
    #expect(desk.post(received(LeaseRecord(sale.countersigned()))).notices == [.ready])
    #expect(desk.core.access(to: sale.trade, now: desk.now) == .shell)
    #expect(desk.disk.ready?.countersignature?.isAgreed == true, "both sign what was found")
    #expect(desk.core.access(to: sale.trade, now: start + 60 * minute) == .fetch)
    #expect(desk.core.access(to: sale.trade, now: start + 120 * minute) == .none)
  }

  @Test("nothing is sent, and nobody is let in, before it is on disk")
  func durable() {
    var desk = desk(at: 0)
    _ = desk.post(.sold(sale))
    var effects: [LeaseEffect] = []
    desk.core.handle(.worker(sale.trade, .prepared(makeGPUs(2))), now: start, into: &effects)
    desk.core.handle(received(LeaseRecord(sale.countersigned()), asks: true), now: start, into: &effects)
    #expect(effects.count == 2 && effects.allSatisfy { if case .keep = $0 { true } else { false } })
    #expect(desk.core.access(to: sale.trade, now: start) == .none)
    desk.core.handle(.kept(sale.trade, revision: 1), now: start, into: &effects)
    #expect(effects.count == 2)
    desk.core.handle(.kept(sale.trade, revision: 2), now: start, into: &effects)
    #expect(effects.sent?.isCountersigned == true)
    #expect(desk.core.access(to: sale.trade, now: start) == .shell)
    var changed = LeaseRecord()
    changed.insert(sale.setup(revision: 2))
    desk.core.handle(received(changed), now: start, into: &effects)
    #expect(desk.core.access(to: sale.trade, now: start) == .shell, "what waits for the disk later locks nobody out")
  }

  @Test("a renter that does not come in time ends the lease as its fault")
  func absence() throws {
    var desk = desk(at: -10 * minute)
    _ = desk.post(.sold(sale), .worker(sale.trade, .prepared(makeGPUs(2))))
    #expect(desk.wait(until: start + 15 * minute - 1).acts == [])
    let effects = desk.wait(until: start + 15 * minute)
    let end = try #require(effects.sent?.providerEndStatement?.end)
    #expect(end.reason == .renterAbsent && end.fault == .renter && end.time == start + 15 * minute)
    #expect(effects.acts == [.stop(sale.trade), .tell(sale.trade, .failed(.claimed(end, by: .provider)))])
  }

  @Test("a renter has its time also when the provider's node or worker was down")
  func absenceAfterRestart() {
    var desk = Desk(.provider, at: start + 20 * minute)
    _ = desk.post(.sold(sale, kept: LeaseRecord(sale.ready())))
    #expect(desk.wait(until: start + 40 * minute).sent?.hasEnd == false)
    _ = desk.post(.workerConnected(running: [sale.trade: makeGPUs(2)]))
    #expect(desk.wait(until: start + 55 * minute - 1).sent?.hasEnd == false)
    #expect(desk.wait(until: start + 55 * minute).sent?.hasEnd == true)
  }

  @Test("once the ready is countersigned, a renter that cannot be reached ends nothing")
  func unreachable() {
    var desk = desk(at: 0)
    _ = desk.post(
      .sold(sale), .worker(sale.trade, .prepared(makeGPUs(2))), received(LeaseRecord(sale.countersigned())))
    #expect(desk.wait(until: start + 60 * minute - 1).notices == [.endsSoon])
    #expect(desk.wait(until: start + 60 * minute).acts == [.stop(sale.trade), .tell(sale.trade, .ended(.windowOver))])
  }

  @Test("a lease stops at the end of its window even if the disk does not write")
  func diskTrouble() {
    var desk = desk(at: 0)
    _ = desk.post(.sold(sale))
    var effects: [LeaseEffect] = []
    desk.core.handle(.worker(sale.trade, .prepared(makeGPUs(2))), now: start, into: &effects)
    effects = []
    desk.core.handle(.timer, now: start + 60 * minute, into: &effects)
    #expect(effects == [.stop(sale.trade)])
  }

  @Test("what is less than was sold, or cannot be prepared, ends the lease as the provider's fault")
  func shortfall() {
    let reports: [(WorkerReport, String)] = [
      (.prepared(makeGPUs(1)), "1 GPUs; bought: 2"),
      (.prepared(makeGPUs(2, memoryMiB: 40_000)), "a GPU with 40000 MiB; bought: 80000 MiB"),
      (.failed("no such image"), "no such image"),
    ]
    for (report, note) in reports {
      var desk = desk(at: 0)
      let end = desk.post(.sold(sale), .worker(sale.trade, report)).sent?.providerEndStatement?.end
      #expect(end?.reason == .notPrepared && end?.fault == .provider && end?.note == note)
    }
  }

  @Test("a provider does not sign its own fault for a container that the renter may have broken")
  func unrunnable() {
    var desk = desk(at: 0)
    let end = desk.post(.sold(sale), .worker(sale.trade, .unrunnable("a bad key"))).sent?.providerEndStatement?.end
    #expect(end?.fault == .renter && end?.note == "the renter's container does not start: a bad key")
  }

  @Test("after a restart what runs is left running, and what does not is prepared on the same GPUs")
  func restart() {
    let kept = LeaseRecord(sale.countersigned())
    var desk = Desk(.provider, at: start + 5 * minute)
    #expect(desk.post(.sold(sale, kept: kept)).acts == [.tell(sale.trade, .ready)])
    // The worker knows whether this is another setup than the one that it runs.
    #expect(
      desk.post(.workerConnected(running: [sale.trade: makeGPUs(2)])).acts == [.prepare(sale, on: ["GPU-0", "GPU-1"])])
    #expect(desk.post(.workerConnected(running: [:])).acts == [.prepare(sale, on: ["GPU-0", "GPU-1"])])
    // The connection ended before the answer, and the worker has taken other GPUs.
    #expect(desk.post(.workerConnected(running: [sale.trade: makeGPUs(2, from: 2)])).acts == [.stop(sale.trade)])
    #expect(desk.post(.worker(sale.trade, .stopped)).acts == [])
    #expect(desk.wait(until: desk.now + 10 * second).acts == [.prepare(sale, on: ["GPU-0", "GPU-1"])])
    #expect(desk.core.access(to: sale.trade, now: desk.now) == .shell)
  }

  @Test("the worker hears of an extension at once, and of each later setup for it")
  func extended() {
    var desk = desk(at: 0)
    let next = makeSale(from: 60 * minute, number: 1)
    _ = desk.post(.sold(sale), .worker(sale.trade, .prepared(makeGPUs(2))), .settled(next))
    for revision in UInt64(1)...2 {
      let setup = Setup(trade: next.trade, revision: revision, command: "run \(revision)", continues: sale.trade)
      var record = LeaseRecord()
      record.insert(SignedSetup(setup, by: renter, as: .renter, network: networkID))
      let effects = desk.post(.received(LeaseMessage(trade: next.trade, record: record), from: renter.nodeID))
      #expect(effects.acts == [.prepare(next, on: [], setup, after: sale.trade)])
    }
  }

  @Test("the worker forgets an extension before a resale shortens the stage that it runs")
  func extendedAndResold() {
    var desk = desk(at: 0)
    let next = makeSale(from: 60 * minute, number: 1)
    let setup = Setup(trade: next.trade, revision: 1, continues: sale.trade)
    var record = LeaseRecord()
    record.insert(SignedSetup(setup, by: renter, as: .renter, network: networkID))
    _ = desk.post(.sold(sale), .worker(sale.trade, .prepared(makeGPUs(2))), .settled(next, kept: record))
    var encumbrance = Encumbrance()
    encumbrance.withheld = Timetable(GPUBlock(gpus: 1, start: start + 15 * minute, end: start + 30 * minute))
    let acts = desk.post(.encumbered(sale.trade, encumbrance)).acts
    #expect(acts.first == .stop(next.trade) && acts.count == 2)
    #expect(desk.core.stageToRun(of: sale, now: start).end == start + 15 * minute)
    #expect(desk.post(.worker(next.trade, .stopped)).acts == [])
    #expect(desk.wait(until: start + minute).acts == [])
  }

  @Test("what runs for a trade that is not known yet is left alone")
  func unclaimed() {
    var desk = Desk(.provider, at: start)
    #expect(desk.post(.workerConnected(running: [sale.trade: makeGPUs(2)])) == [])
    #expect(desk.post(.sold(sale)).sent?.ready?.ready.gpus == makeGPUs(2))
  }

  @Test("a lease that its owner gives up stops, also while it is being prepared, and the renter agrees")
  func givingUp() {
    var desk = desk(at: 0)
    _ = desk.post(.sold(sale))
    let effects = desk.post(.givenUp(sale.trade, note: "the room is on fire"))
    #expect(effects.acts.first == .stop(sale.trade))
    var other = Desk(.renter, at: start)
    _ = other.post(.sold(sale))
    let message = LeaseMessage(trade: sale.trade, asks: true, record: desk.disk)
    let answer = other.post(.received(message, from: provider.nodeID)).sent
    #expect(answer?.agreedEnd?.end.note == "the room is on fire")
    #expect(desk.post(received(answer ?? LeaseRecord())).acts == [])
    #expect(desk.disk == answer)
  }
}
