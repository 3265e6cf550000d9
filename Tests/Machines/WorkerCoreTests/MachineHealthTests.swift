import Market
import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerCore
@testable import WorkerFixtures

@Suite("When a machine can sell")
struct MachineHealthTests {
  private static let all = TestMachine.gpus.map(\.id)
  private static let failure = CheckFinding("trial container", .failed, "no runtime", fix: "install it")
  private static let broken = MachineStatus.Condition.broken(cause: "trial container: no runtime", fix: "install it")

  private static func lease(_ id: WorkerLeaseID = "aaaaaaaa", gpus: Int64 = 1) -> WorkerLease {
    WorkerLease(lease: id, gpus: gpus, among: all, endMs: 900_000_000, setup: LeaseSetupDocument())
  }

  @Test("nothing is on sale until a trial passes, and a broken machine tries again by itself")
  func start() throws {
    var machine = TestMachine()
    _ = machine.observe()
    #expect(machine.status?.condition == .testing)
    for wait in [MachineHealth.retries.first, MachineHealth.retries.first * 2] {
      #expect(machine.check == .trial(gpus: Self.all))
      try machine.finishCheck([Self.failure])
      #expect(machine.status?.condition == Self.broken)
      _ = machine(.timer, after: wait - 1)
      #expect(machine.check == nil)
      _ = machine(.timer, after: 1)
    }
    try machine.finishCheck()
    #expect(machine.status?.condition == .ready)
  }

  @Test("a request to measure reaches each GPU when it is free, and one that a program has taken is tried later")
  func measuring() throws {
    var machine = try TestMachine.running()
    _ = machine(.command(.measure))
    #expect(machine.check == .trial(gpus: Self.all) && machine.status?.condition == .ready)
    try machine.finishCheck([.sparedGPUs])
    #expect(machine.check == nil)
    _ = machine(.timer, after: MachineHealth.retries.longest)
    #expect(machine.check == .trial(gpus: Self.all))
    try machine.finishCheck()
    #expect(machine.check == nil)
  }

  @Test("a new lease that fails to start stops sales, and the trial gets its GPUs")
  func failedStart() throws {
    var machine = try TestMachine.running()
    _ = machine(.command(.prepare(Self.lease(gpus: 4))))
    let held = try #require(machine.core.entry(of: "aaaaaaaa")).held
    _ = machine(.startFailed(held, .other("no runtime")))
    #expect(machine.status?.condition == .testing)
    #expect(machine.check == .trial(gpus: Self.all))

    _ = machine(.startFailed(held, .other("no runtime")))
    try machine.finishCheck()
    #expect(machine.status?.condition == .testing, "that trial began before the second failure")
    try machine.finishCheck([Self.failure])
    #expect(machine.status?.condition == Self.broken)
  }

  @Test("a renter who breaks its own container does not take the machine off the market")
  func ownFault() throws {
    var machine = try TestMachine.running(Self.lease())
    let held = try #require(machine.core.entry(of: "aaaaaaaa")).held
    _ = machine(.exited("aaaaaaaa"))
    _ = machine(.startFailed(held, .other("no /bin/sh")))
    #expect(machine.status?.condition == .ready)
    #expect(machine.check == .trial(gpus: Array(Self.all.dropFirst())))
  }

  @Test("a working machine is checked regularly, and tried again when something is replaced")
  func regularChecks() throws {
    var machine = try TestMachine.running()
    _ = machine(.timer, after: MachineHealth.prerequisitesInterval)
    #expect(machine.check == .prerequisites)
    try machine.finishCheck()
    #expect(machine.check == nil)
    _ = machine(.timer, after: MachineHealth.prerequisitesInterval)
    try machine.finishCheck(fingerprint: "a new driver")
    #expect(machine.check == .trial(gpus: Self.all))
    try machine.finishCheck([CheckFinding("trial DNS", .warning, "no names")], fingerprint: "a new driver")

    _ = machine(.timer, after: MachineHealth.prerequisitesInterval)
    try machine.finishCheck(fingerprint: "a new driver")
    #expect(machine.status?.warnings == ["trial DNS: no names"], "only a trial can clear what a trial has found")
    _ = machine(.timer, after: MachineHealth.trialInterval)
    #expect(machine.check == .trial(gpus: Self.all))
    #expect(machine.status?.condition == .ready)
    try machine.finishCheck([Self.failure])
    #expect(machine.status?.warnings == ["trial DNS: no names"], "and only one that passes")
  }

  @Test("a GPU that can no longer be leased is explained at once")
  func lostGPU() throws {
    var machine = try TestMachine.running()
    _ = machine.observe()
    #expect(machine.check == nil)
    _ = machine.observe(TestMachine.gpus.map { ObservedGPU(document: $0, isForRent: false) })
    #expect(machine.check == .prerequisites)
  }

  @Test("GPUs that were leased during the first trial are tried once they are free")
  func laterGPUs() throws {
    var machine = TestMachine()
    let held = HeldLease(lease: Self.lease(gpus: 4), gpus: TestMachine.gpus)
    _ = machine(.kept([held]))
    _ = machine.observe()
    #expect(machine.check == .trial(gpus: []))
    try machine.finishCheck()
    #expect(machine.status?.condition == .ready)
    _ = machine(.command(.stop(lease: held.id)))
    _ = machine(.wiped(held.id))
    #expect(machine.check == .trial(gpus: Self.all))
  }

  @Test("a trial without GPUs does not clear a failure with them")
  func noEvidence() throws {
    var machine = TestMachine()
    _ = machine.observe()
    try machine.finishCheck([Self.failure])
    _ = machine.observe(TestMachine.gpus.map { ObservedGPU(document: $0, use: "a game") })
    _ = machine(.timer, after: MachineHealth.retries.longest)
    #expect(machine.check == .trial(gpus: []))
    try machine.finishCheck()
    #expect(machine.status?.condition == Self.broken)
  }

  @Test("the owner gets the result of a trial that began after the request")
  func request() throws {
    var machine = TestMachine()
    _ = machine.observe()
    _ = machine(.trialRequested)
    try machine.finishCheck([Self.failure])
    #expect(machine.answer == nil)
    try machine.finishCheck()
    #expect(machine.answer == [])
  }

  @Test("the owner's wishes reach the node, and a file that cannot be read stops sales")
  func wishes() throws {
    var machine = try TestMachine.running(Self.lease())
    let window = MaintenanceWindow(startMs: machine.now + 1000, endMs: machine.now + 2000)
    #expect(machine(.owner(OwnerWishes(maintenance: [window]))).isEmpty)
    #expect(machine.status?.maintenance == [window])
    _ = machine(.timer, after: 2000)
    #expect(machine.status?.maintenance == [])
    #expect(machine(.owner(OwnerWishes(problem: "it is damaged"))).isEmpty, "no lease ends for it")
    #expect(machine.status?.condition == .broken(cause: "it is damaged", fix: "repair or remove that file"))
    #expect(machine(.owner(OwnerWishes(drainReason: "fans"))) == [.wipe("aaaaaaaa")])
    #expect(machine.status?.condition == .drained(reason: "fans"))
  }

  @Test(
    "a drain ends a lease that has asked for notice a minute later, also if the owner resumes",
    arguments: [true, false])
  func drainNotice(resumes: Bool) throws {
    var lease = Self.lease()
    lease.setup.environment = [DrainNotice.variable: "1"]
    var machine = try TestMachine.running(lease)
    let drained = OwnerWishes(drainReason: "fans")
    #expect(machine(.owner(drained)) == [.announce(.draining, to: "aaaaaaaa")])
    #expect(machine.status?.condition == .drained(reason: "fans"))
    #expect(machine(.owner(resumes ? OwnerWishes() : drained), after: DrainNotice.duration - 1).isEmpty)
    #expect(machine(.timer).isEmpty)
    #expect(machine(.timer, after: 1) == [.wipe("aaaaaaaa")])
  }
}
