import NodeAPI
import Testing
import WorkerProtocol

@testable import Worker

@Suite("The worker's decisions")
struct WorkerCoreTests {
  private static let gpus = (1...4).map { LeasedGPUDocument(id: "GPU-\($0)", name: "H100", memoryMib: 81_920) }

  /// A core whose effects a test looks at one event after the other.
  private struct Machine {
    var core = WorkerCore()
    var now: Int64 = 1_000_000

    mutating func callAsFunction(_ event: WorkerEvent, after milliseconds: Int64 = 0) -> [WorkerEffect] {
      var effects: [WorkerEffect] = []
      now += milliseconds
      core.handle(event, now: now, into: &effects)
      return effects
    }

    /// A machine with four GPUs and the given leases, which run.
    static func running(_ leases: WorkerLease...) throws -> Machine {
      var machine = Machine()
      _ = machine(.gpus(WorkerCoreTests.gpus))
      for lease in leases {
        let effects = machine(.command(.prepare(lease)))
        guard case .start(let held) = try #require(effects.last) else { throw Unexpected() }
        _ = machine(.started(held))
      }
      return machine
    }
  }

  private struct Unexpected: Error {}

  private static func lease(
    _ id: String = "aaaaaaaa", gpus: Int64 = 1, among: [String] = gpus.map(\.id), image: String? = nil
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
    for lease in [Self.lease("../../etc"), Self.lease(gpus: 0), Self.lease("cccccccc", image: "--privileged")] {
      #expect(Self.outcomes(machine(.command(.prepare(lease)))) == [.failed])
    }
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

  @Test("a lease holds its GPUs until it is wiped")
  func stop() throws {
    var machine = try Machine.running(Self.lease(gpus: 4))
    #expect(machine(.command(.stop(lease: "aaaaaaaa"))) == [.wipe("aaaaaaaa")])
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

  @Test("files that nobody has fetched give way to a lease that has no room")
  func room() throws {
    var machine = try Self.closed()
    let held = Self.held(Self.lease("bbbbbbbb"), 1)
    _ = machine(.command(.prepare(held.lease)))
    #expect(machine(.noRoom(held)) == [.wipe("aaaaaaaa")])
    #expect(machine(.timer, after: WorkerCore.firstWait) == [.start(held)])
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
      #expect(machine(.startFailed(held, reason: "no engine")).isEmpty)
      #expect(machine(.timer, after: WorkerCore.longestWait) == [.start(held)])
    }
    #expect(machine(.startFailed(held, reason: "no engine")) == [.wipe("aaaaaaaa")])
  }

  @Test("a GPU may be missing for a while, and then its lease fails")
  func missingGPU() throws {
    var machine = try Machine.running(Self.lease(), Self.lease("bbbbbbbb"))
    _ = machine(.gpus(Array(Self.gpus.dropFirst())))
    #expect(machine(.timer, after: WorkerCore.patience - 1).isEmpty)
    _ = machine(.gpus(Self.gpus))
    #expect(machine(.timer, after: 1).isEmpty, "it is back")
    _ = machine(.gpus(Array(Self.gpus.dropFirst())))
    #expect(machine(.timer, after: WorkerCore.patience) == [.wipe("aaaaaaaa")])
    #expect(Self.outcomes(machine(.wiped("aaaaaaaa"))) == [.failed])
    #expect(machine.core.running == ["bbbbbbbb"])
  }
}

extension WorkerCore {
  /// The leases that a node is told to be running when it connects.
  fileprivate var running: [String] {
    var (core, effects) = (self, [WorkerEffect]())
    core.handle(.nodeConnected, now: 0, into: &effects)
    guard case .report(let report)? = effects.first else { return [] }
    return (report.running ?? [:]).keys.sorted()
  }
}
