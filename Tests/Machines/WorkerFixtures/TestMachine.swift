import Market
import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerCore

/// A worker's core whose effects a test looks at one event after the other. It keeps the reports about the machine and
/// the checks apart from the effects for leases.
struct TestMachine {
  static let gpus = (1...4).map { LeasedGPUDocument(id: "GPU-\($0)", name: "H100", memoryMib: 81_920) }

  var core = WorkerCore()
  var now: Timestamp = 1_000_000
  /// What the node was last told.
  var report: MachineReport?
  /// The check that is under way.
  var check: CheckScope?
  /// What the owner was last told.
  var answer: [CheckFinding]?

  var status: MachineStatus? { report?.status }

  mutating func callAsFunction(_ event: WorkerEvent, after milliseconds: TimeSpan = 0) -> [WorkerEffect] {
    var effects: [WorkerEffect] = []
    now += milliseconds
    core.handle(event, now: now, into: &effects)
    return effects.filter { effect in
      switch effect {
      case .report(.machine(let machine)): report = machine
      case .check(let scope): check = scope
      case .answerOwner(let findings): answer = findings
      default: return true
      }
      return false
    }
  }

  mutating func observe(_ gpus: [ObservedGPU] = gpus.map { ObservedGPU(document: $0) }) -> [WorkerEffect] {
    self(.gpus(GPUObservation(gpus: gpus, driver: nil, startedMs: now)))
  }

  /// Ends the check that is under way.
  mutating func finishCheck(_ findings: [CheckFinding] = [], fingerprint: String = "") throws {
    let running = check.take()
    var result = MachineCheckResult(findings: findings, fingerprint: fingerprint)
    if case .trial(let gpus) = try #require(running) { result.triedGPUs = gpus }
    _ = self(.checked(result))
  }

  /// A machine with four GPUs that has passed its trial and runs the given leases.
  static func running(_ leases: WorkerLease...) throws -> TestMachine {
    var machine = TestMachine()
    _ = machine.observe()
    try machine.finishCheck()
    for lease in leases {
      _ = machine(.command(.prepare(lease)))
      let held = try #require(machine.core.entry(of: lease.lease)).held
      _ = machine(.started(held))
    }
    return machine
  }
}

extension WorkerCore {
  /// The leases that a node is told to be running when it connects.
  var running: [String] {
    var machine = TestMachine(core: self)
    _ = machine(.nodeConnected)
    return (machine.report?.running ?? [:]).keys.sorted().map(\.text)
  }
}
