import Foundation
import Market
import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerCore
@testable import WorkerFixtures

@Suite("The worker's decisions")
struct WorkerCoreTests {
  private typealias Machine = TestMachine
  private static let gpus = TestMachine.gpus

  private static func lease(
    _ id: WorkerLeaseID = "aaaaaaaa", gpus: Int64 = 1, among: [String] = gpus.map(\.id), image: String? = nil
  )
    -> WorkerLease
  {
    WorkerLease(lease: id, gpus: gpus, among: among, endMs: 9_000_000, setup: LeaseSetupDocument(image: image))
  }

  private static func held(_ lease: WorkerLease, _ numbers: Int...) -> HeldLease {
    HeldLease(lease: lease, gpus: numbers.map { gpus[$0 - 1] })
  }

  private static func outcomes(_ effects: [WorkerEffect]) -> [WorkerMessage.OutcomeKind] {
    effects.compactMap { if case .report(let report) = $0 { report.outcome } else { nil } }
  }

  @Test("a lease gets free GPUs of those that it may have, and is written down before it starts")
  func prepare() throws {
    var machine = try Machine.running(Self.lease("aaaaaaaa", gpus: 2))
    let second = Self.lease("bbbbbbbb", among: ["GPU-2", "GPU-4"])
    let held = Self.held(second, 4)
    #expect(machine(.command(.prepare(second))) == [.keep(held), .start(held)])
    #expect(machine(.started(held)) == [.report(.lease("bbbbbbbb", .prepared(held.gpus)))])
    #expect(machine.core.running == ["aaaaaaaa", "bbbbbbbb"])
  }

  @Test("without free GPUs a lease is busy, and without enough of them it fails")
  func refusals() throws {
    var machine = try Machine.running(Self.lease("aaaaaaaa", gpus: 3))
    #expect(Self.outcomes(machine(.command(.prepare(Self.lease("bbbbbbbb", gpus: 2))))) == [.busy])
    #expect(Self.outcomes(machine(.command(.prepare(Self.lease("bbbbbbbb", gpus: 5))))) == [.failed])
    for lease in [Self.lease("../../etc"), Self.lease(gpus: 0)] {
      #expect(Self.outcomes(machine(.command(.prepare(lease)))) == [.failed])
    }
    #expect(Self.outcomes(machine(.command(.prepare(Self.lease("cccccccc", image: "--privileged"))))) == [.unrunnable])
    #expect(machine.core.running == ["aaaaaaaa"])
  }

  @Test("another setup starts the lease anew on its GPUs, and the same one only says that it runs")
  func newSetup() throws {
    var machine = try Machine.running(Self.lease())
    #expect(Self.outcomes(machine(.command(.prepare(Self.lease())))) == [.prepared])
    let changed = Self.held(Self.lease(image: "debian:12"), 1)
    #expect(machine(.command(.prepare(changed.lease))) == [.keep(changed), .start(changed)])
    #expect(machine(.started(Self.held(Self.lease(), 1))).isEmpty, "the older setup has started, and is not wanted")
    #expect(Self.outcomes(machine(.started(changed))) == [.prepared])
  }

  @Test("the next lease gets the GPUs once the container is gone, and waits for room without discarding any files")
  func handoverDuringCleaning() throws {
    var former = Self.lease(gpus: 4)
    former.fetchMs = 60_000
    let next = Self.held(Self.lease("bbbbbbbb", among: ["GPU-1"]), 1)
    var machine = try Machine.running(former)
    _ = machine(.command(.stop(lease: "aaaaaaaa")))
    #expect(Self.outcomes(machine(.command(.prepare(next.lease)))) == [.busy])

    #expect(Self.outcomes(machine(.containerRemoved("aaaaaaaa"))).isEmpty)
    #expect(machine(.command(.prepare(next.lease))) == [.keep(next), .start(next)])
    #expect(machine(.startFailed(next, .noRoom)).isEmpty)
    #expect(Self.outcomes(machine(.wiped("aaaaaaaa"))) == [.stopped])
    #expect(machine(.timer, after: WorkerCore.firstWait) == [.start(next)])
  }

  @Test("a lease whose record does not say that it is over holds its GPUs until it is wiped")
  func stop() throws {
    var machine = try Machine.running(Self.lease(gpus: 4))
    #expect(machine(.command(.stop(lease: "aaaaaaaa"))) == [.wipe("aaaaaaaa")])
    _ = machine(.containerRemoved("aaaaaaaa"))
    #expect(Self.outcomes(machine(.command(.prepare(Self.lease("bbbbbbbb"))))) == [.busy])
    #expect(Self.outcomes(machine(.wiped("aaaaaaaa"))) == [.stopped])
    #expect(machine(.command(.prepare(Self.lease("bbbbbbbb")))).count == 2)
    #expect(Self.outcomes(machine(.command(.stop(lease: "cccccccc")))) == [.stopped], "it never ran")
  }

  @Test("a lease ends by itself at its end, also when the worker was away")
  func end() throws {
    var machine = try Machine.running(Self.lease())
    #expect(machine(.timer, after: 7_000_000).isEmpty)
    #expect(machine(.timer, after: 1_000_000) == [.wipe("aaaaaaaa")])

    var later = Machine(now: 9_000_000)
    let kept = Self.held(Self.lease(), 1)
    #expect(later(.kept([kept])) == [.start(kept), .wipe("aaaaaaaa")])
  }

  @Test("a container that ends by itself starts again, each time after a longer wait")
  func exits() throws {
    var machine = try Machine.running(Self.lease())
    let held = Self.held(Self.lease(), 1)
    for wait in [WorkerCore.firstWait, WorkerCore.firstWait * 2, WorkerCore.firstWait * 4] {
      #expect(machine(.exited("aaaaaaaa")).isEmpty)
      #expect(machine(.timer, after: wait - 1).isEmpty)
      #expect(machine(.timer, after: 1) == [.start(held)])
      _ = machine(.started(held))
    }
  }

  /// A machine whose first lease, of all GPUs, has just ended and left its files for a minute.
  private static func closed() throws -> Machine {
    var lease = lease(gpus: 4)
    lease.fetchMs = 60_000
    var machine = try Machine.running(lease)
    #expect(machine(.command(.stop(lease: "aaaaaaaa"))).last == .close("aaaaaaaa"))
    #expect(outcomes(machine(.wiped("aaaaaaaa"))) == [.stopped])
    return machine
  }

  @Test("/workspace outlives its lease for the stated time, and holds no GPUs")
  func workspace() throws {
    var machine = try Self.closed()
    let next = Self.lease("bbbbbbbb", gpus: 4)
    #expect(machine(.command(.prepare(next))).last == .start(Self.held(next, 1, 2, 3, 4)))
    #expect(machine(.timer, after: 59_999).isEmpty)
    #expect(machine(.timer, after: 1) == [.wipe("aaaaaaaa")])
    _ = machine(.wiped("aaaaaaaa"))
    #expect(machine.core.entry(of: "aaaaaaaa") == nil)
  }

  @Test("a lease gets the kept disk that it names, unless that is gone or smaller than its promise")
  func resuming() throws {
    func folder(resuming former: WorkerLeaseID, minimumDiskBytes: Int64? = nil) throws -> String? {
      var machine = try Self.closed()
      var lease = Self.lease("bbbbbbbb", gpus: 4)
      lease.resumes = [former]
      lease.minimumDiskBytes = minimumDiskBytes
      guard case .start(let held) = machine(.command(.prepare(lease))).last else { return nil }
      return held.id.text
    }
    #expect(try folder(resuming: "aaaaaaaa") == "aaaaaaaa")
    #expect(try folder(resuming: "cccccccc") == "bbbbbbbb")
    #expect(try folder(resuming: "aaaaaaaa", minimumDiskBytes: 1 << 30) == "bbbbbbbb")

    var machine = try Machine.running(Self.lease())
    var intruder = Self.lease("bbbbbbbb")
    intruder.resumes = ["aaaaaaaa"]
    #expect(machine(.command(.prepare(intruder))).last == .start(Self.held(intruder, 2)), "that lease still runs")
  }

  @Test("files that nobody has fetched give way to a lease that has no room")
  func room() throws {
    var machine = try Self.closed()
    let held = Self.held(Self.lease("bbbbbbbb"), 1)
    _ = machine(.command(.prepare(held.lease)))
    #expect(machine(.startFailed(held, .noRoom)) == [.wipe("aaaaaaaa")])
    #expect(machine(.timer, after: WorkerCore.firstWait) == [.start(held)])
  }

  @Test("a lease that lists its important files keeps them, and they can still be fetched")
  func reducing() throws {
    var machine = try Self.closed()
    let held = Self.held(Self.lease("bbbbbbbb"), 1)
    let shortage = DiskShortage(missingBytes: 5, holdings: ["aaaaaaaa": .init(bytes: 6, isReduced: false)])
    _ = machine(.command(.prepare(held.lease)))
    #expect(machine(.startFailed(held, .noDiskSpace(shortage))) == [.reduce("aaaaaaaa", byBytes: 5)])
    _ = machine(.wiped("aaaaaaaa"))
    #expect(machine.core.entry(of: "aaaaaaaa")?.phase == .closed)
  }

  @Test("an extension takes over the container at the end, or the files if it comes late, and never an early end")
  func extending() throws {
    var next = Self.lease("bbbbbbbb")
    (next.after, next.endMs) = ("aaaaaaaa", 10_000_000)
    var machine = try Machine.running(Self.lease())
    _ = machine(.command(.prepare(next)))
    var early = machine
    #expect(early(.command(.stop(lease: "aaaaaaaa"))) == [.wipe("aaaaaaaa")])
    #expect(Self.outcomes(machine(.timer, after: 8_000_000)) == [.stopped, .prepared])
    #expect(machine.core.running == ["bbbbbbbb"])
    var late = try Self.closed()
    _ = late(.command(.prepare(next)))
    #expect(late.core.entry(of: "bbbbbbbb")?.held.id == "aaaaaaaa")
  }

  @Test("a start that fails is tried again before the lease fails")
  func failedStart() throws {
    var machine = try Machine.running()
    let held = Self.held(Self.lease(), 1)
    _ = machine(.command(.prepare(held.lease)))
    for _ in 0..<WorkerCore.firstTries {
      #expect(machine(.startFailed(held, .other("no runtime"))).isEmpty)
      #expect(machine(.timer, after: WorkerCore.longestWait) == [.start(held)])
    }
    #expect(machine(.startFailed(held, .other("no runtime"))) == [.wipe("aaaaaaaa")])
    #expect(Self.outcomes(machine(.wiped("aaaaaaaa"))) == [.failed])
  }

  @Test("a container that its renter has used and that no longer starts is not reported as the machine's failure")
  func brokenByRenter() throws {
    var machine = Machine()
    let held = Self.held(Self.lease(), 1)
    _ = machine(.kept([held]))
    for _ in 0...WorkerCore.laterTries {
      _ = machine(.startFailed(held, .other("/bin/sh is missing")))
      _ = machine(.timer, after: WorkerCore.longestWait)
    }
    let report = try #require(machine(.wiped("aaaaaaaa")).first)
    #expect(Self.outcomes([report]) == [.unrunnable])
    let message = WorkerMessage.lease("aaaaaaaa", .unrunnable(reason: "why"))
    #expect(try JSONDecoder().decode(WorkerMessage.self, from: JSONEncoder().encode(message)) == message)
  }

  @Test("the result of a start is not taken for that of a pause")
  func pause() throws {
    var machine = try Machine.running()
    let held = Self.held(Self.lease(), 1)
    var paused = held
    paused.lease.isPaused = true
    _ = machine(.command(.prepare(held.lease)))
    #expect(machine(.command(.prepare(paused.lease))) == [.keep(paused), .start(paused)])
    #expect(machine(.started(held)).isEmpty)
    #expect(machine(.startFailed(held, .other("it was stopped"))).isEmpty)
    #expect(machine(.timer, after: WorkerCore.longestWait).isEmpty, "no retry overtakes the start that is under way")
    #expect(Self.outcomes(machine(.started(paused))) == [.prepared])
    #expect(machine.core.delivered.isEmpty, "its meter stands still")
  }

  @Test("a lease's meter says that its files are lost only if it had some", arguments: [true, false])
  func lostFiles(hadFiles: Bool) throws {
    var lease = Self.lease()
    lease.hasFiles = hadFiles
    let machine = try Machine.running(lease)
    var meters = LeaseMeters()
    let changed = meters.advance(machine.core.delivered, samples: [:], now: 0).changed
    #expect(changed.values.map { $0.filesLostMs != nil } == [hadFiles])
  }

  @Test("a notice warns the container, stops its meter, and brings its end forward")
  func notice() throws {
    let lease = Self.lease()
    var machine = try Machine.running(lease)
    #expect(machine.core.delivered.count == 1)
    let command = TimedCommand(.interrupt(lease: lease.lease, endMs: lease.endMs - 1))
    let effects = machine(.command(try WorkerJSON.decode(TimedCommand.self, from: WorkerJSON.line(command)).command))
    #expect(effects.contains(.announce(.interrupted, to: lease.lease)))
    #expect(machine.core.delivered.isEmpty && machine.core.entry(of: lease.lease)?.held.lease.endMs == lease.endMs - 1)
  }

  @Test("a lease that has run waits for an engine that does not answer, however long that takes")
  func silentEngine() {
    var machine = Machine()
    let held = Self.held(Self.lease(), 1)
    _ = machine(.kept([held]))
    for _ in 0..<WorkerCore.laterTries * 3 {
      #expect(machine(.startFailed(held, .engineUnavailable("no daemon"))).isEmpty)
      #expect(machine(.timer, after: WorkerCore.longestWait) == [.start(held)])
    }
    #expect(Self.outcomes(machine(.started(held))) == [.prepared])
  }

  @Test("leases keep their GPUs while the drivers cannot be asked")
  func silentDriver() {
    var machine = Machine()
    let held = Self.held(Self.lease(), 1)
    _ = machine(.kept([held]))
    _ = machine(.gpusUnknown)
    _ = machine(.started(held))
    #expect(machine(.timer, after: WorkerCore.timeout * 2).isEmpty)
    #expect(machine.report?.gpus == held.gpus)
  }

  @Test("the GPUs of an unreadable lease go to no other, but the node can ask for that lease again")
  func unreadable() throws {
    var machine = try Machine.running()
    _ = machine(.unreadable([UnreadableLease(id: "aaaaaaaa", gpus: ["GPU-1"], problem: "lease.json is damaged")]))
    #expect(machine.status?.withheld.map(\.id) == ["GPU-1"])
    #expect(machine.status?.warnings.first?.contains("--discard aaaaaaaa") == true)
    #expect(Self.outcomes(machine(.command(.prepare(Self.lease("bbbbbbbb", among: ["GPU-1"]))))) == [.busy])
    let own = Self.held(Self.lease(among: ["GPU-1"]), 1)
    #expect(machine(.command(.prepare(own.lease))) == [.keep(own), .start(own)])
    #expect(machine.status == MachineStatus(.ready))
  }

  @Test("a GPU that another program uses is withheld, and a lease that meets one gets another")
  func otherPrograms() throws {
    var machine = try Machine.running(Self.lease())
    var gpus = Self.gpus.map { ObservedGPU(document: $0) }
    gpus[0].use = "the lease's own work"
    gpus[1].use = "9000 of 81920 MiB"
    _ = machine.observe(gpus)
    #expect(machine.status?.withheld.map(\.id) == ["GPU-2"])

    let second = Self.lease("bbbbbbbb")
    #expect(machine(.command(.prepare(second))).last == .start(Self.held(second, 3)))
    #expect(machine(.startFailed(Self.held(second, 3), .gpuInUse(id: "GPU-3", use: "a game"))) == [.wipe("bbbbbbbb")])
    #expect(Self.outcomes(machine(.wiped("bbbbbbbb"))) == [.busy])
    #expect(machine(.command(.prepare(second))).last == .start(Self.held(second, 4)))
    _ = machine.observe()
    #expect(machine.status?.withheld == [])
  }

  @Test("a GPU may be missing for a while, and then its lease fails")
  func missingGPU() throws {
    var machine = try Machine.running(Self.lease(), Self.lease("bbbbbbbb"))
    _ = machine.observe(Self.gpus.dropFirst().map { ObservedGPU(document: $0) })
    #expect(machine(.timer, after: WorkerCore.timeout - 1).isEmpty)
    _ = machine.observe()
    #expect(machine(.timer, after: 1).isEmpty, "it is back")
    _ = machine.observe(Self.gpus.dropFirst().map { ObservedGPU(document: $0) })
    #expect(machine(.timer, after: WorkerCore.timeout) == [.wipe("aaaaaaaa")])
    #expect(Self.outcomes(machine(.wiped("aaaaaaaa"))) == [.failed])
    #expect(machine.core.running == ["bbbbbbbb"])
  }
}
