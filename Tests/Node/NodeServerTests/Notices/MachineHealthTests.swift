import Market
import NodeCore
import Testing
import WorkerProtocol

@testable import Coordination
@testable import NodeServer

@Suite("What the worker's reports mean for sales")
struct MachineHealthTests {
  private static let h100 = (1...2).map {
    LeasedGPUDocument(id: "g\($0)", name: "NVIDIA H100 80GB HBM3", memoryMib: 81_559)
  }

  private var machine: WorkerMachine
  private var now = Timestamp(milliseconds: 1_800_000_000_000)

  init() throws {
    machine = WorkerMachine(try SettingsDirectory().genesis, health: MachineHealth(socket: "/w.sock", now: now))
  }

  private mutating func report(_ status: MachineStatus, gpus: [LeasedGPUDocument] = Self.h100) {
    machine.update(MachineReport(gpus: gpus, running: [:], status: status), now: now)
  }

  private mutating func wait(_ milliseconds: TimeSpan) {
    now = now + milliseconds
    machine.health?.advance(to: now)
  }

  private var isInterrupted: Bool {
    guard case .interrupted = machine.availability.state else { return false }
    return machine.problems.isEmpty
  }

  @Test("a node sells nothing before the worker reports, and says so after the grace period")
  mutating func start() {
    #expect(isInterrupted && machine.health?.isUndecided == true)
    wait(MachineHealth.graceMilliseconds)
    #expect(machine.problems.map(\.kind) == [.machineDown])
    #expect(machine.problems.first?.message.contains("/w.sock is unreachable") == true)
    #expect(machine.health?.isUndecided == false)
  }

  @Test("a restart and its trial share one grace period")
  mutating func restart() {
    report(MachineStatus(.ready))
    wait(100_000)
    machine.health?.disconnected(.unreachable(cause: "gone"), now: now)
    wait(10_000)
    report(MachineStatus(.testing))
    wait(4999)
    #expect(isInterrupted)
    wait(1)
    #expect(machine.health?.outage == .testing && machine.health?.isUndecided == true)
    report(MachineStatus(.ready))
    #expect(machine.availability.state == .selling && machine.problems.isEmpty)
  }

  @Test("a broken machine is down at once, and stays so with its cause and fix during the next trial")
  mutating func broken() {
    report(MachineStatus(.ready))
    report(MachineStatus(.broken(cause: "no CDI file", fix: "nvidia-ctk cdi generate")))
    report(MachineStatus(.testing))
    let expected = "the worker's trial lease failed: no CDI file. Fix: nvidia-ctk cdi generate"
    #expect(machine.availability.state == .down(reason: expected))
  }

  @Test("a worker's refusal is shown at once")
  mutating func refused() {
    machine.health?.disconnected(.refused(reason: "it serves node 1a2b"), now: now)
    #expect(machine.problems.first?.message.contains("it serves node 1a2b") == true)
  }

  @Test("a worker without GPUs is down")
  mutating func noGPUs() {
    report(MachineStatus(.ready), gpus: [])
    #expect(machine.health?.outage == .noGPUs)
  }

  @Test("withheld GPUs and those without a class are named and not sold")
  mutating func unsellableGPUs() {
    var status = MachineStatus(.ready)
    status.withheld = [WithheldGPU(id: "g2", reason: "a desktop uses it")]
    report(status, gpus: Self.h100 + [LeasedGPUDocument(id: "g3", name: "Acme\u{1B}[2J Z9", memoryMib: 1234)])
    #expect(machine.sellable.gpus == [GPUClassIndex(2): 1])
    #expect(machine.problems.map(\.kind) == [.gpuWithheld, .gpuWithoutClass])
    #expect(machine.problems.last?.message.hasPrefix("1 x Acme\u{FFFD}[2J Z9 with 1234 MiB") == true)
  }

  @Test("maintenance covers each slot that it touches; values that make no sense are left out")
  mutating func maintenanceAndDriver() {
    var status = MachineStatus(.ready)
    status.maintenance = [(15_000, 21_000), (50_000, 40_000), (100_000, .never)].map(MaintenanceWindow.init)
    status.driver = "not a version"
    report(status)
    #expect(machine.availability.maintenance.map(\.start) == [Slot(1), Slot(10)])
    #expect(machine.availability.maintenance.first?.end == Slot(3))
    #expect(machine.availability.driver == nil)
  }
}
