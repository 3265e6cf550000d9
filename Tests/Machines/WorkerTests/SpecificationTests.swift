import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerCore
@testable import WorkerFixtures

@Suite("What a worker promises for each GPU")
struct SpecificationTests {
  private static let gigabyte = DiskBudget.gigabyte
  private var settings = WorkerSettings(socket: "", storage: "/nonexistent", program: "", engine: .podman)

  private func machine(cpus: Int = 64, memoryBytes: Int64 = 503 << 30) -> MachineResources {
    let all = (0..<cpus).map { MachineResources.CPU(number: $0, memoryNode: $0 * 2 / cpus, core: $0) }
    return MachineResources(cpus: all, memoryBytes: memoryBytes, processes: 4 << 20)
  }

  private func specification(gpus: Int = 8, of machine: MachineResources? = nil, freeGB: Int64 = 4000)
    -> MachineSpecification
  {
    let disk = DiskBudget(capacity: freeGB * Self.gigabyte, settings: settings)
    return MachineSpecification(gpus: gpus, of: machine ?? self.machine(), disk: disk, settings: settings)
  }

  @Test("every choice of GPUs gets at least the promise", arguments: [1, 2, 3, 5, 12, 64], [1, 3, 4, 8])
  func everyLease(cpus: Int, gpus: Int) throws {
    let machine = machine(cpus: cpus)
    let promised = specification(gpus: gpus, of: machine, freeGB: 90_000).perGpu
    let disk = DiskBudget(capacity: 90_000 * Self.gigabyte, settings: settings)
    let nodes: [Int?] = (0..<gpus).map { $0 % 2 }
    for mask in 1..<1 << gpus {
      let chosen = (0..<gpus).filter { mask >> $0 & 1 == 1 }
      let count = Int64(chosen.count)
      let share = ResourceShare(gpus: chosen, memoryNodes: nodes, of: machine, settings: settings)
      let usable = min(share.milliCPUs, Int64(try #require(share.cpus).count) * 1000)
      #expect(usable >= count * (try #require(promised.milliCpus)))
      #expect(share.memoryBytes >= count * (try #require(promised.memoryBytes)))
      #expect(disk.leaseBytes(gpus: chosen.count, of: gpus) >= count * (try #require(promised.diskBytes)))
    }
  }

  @Test("figures are round, and a disk size that the owner chose is exact")
  mutating func figures() {
    let expected = ResourcesDocument(milliCpus: 8000, memoryBytes: 60_160 << 20, diskBytes: 370 * Self.gigabyte)
    #expect(specification().perGpu == expected)
    #expect(specification(of: machine(memoryBytes: 503 << 30 - 9 << 20), freeGB: 3990).perGpu == expected)
    settings.diskGB = 256
    #expect(specification().perGpu.diskBytes == 256 * Self.gigabyte)
  }

  @Test("the promised disk follows free space down at once, and up only by a large step")
  func steadiness() throws {
    var worker = try TestMachine.running()
    let promised = [4000, 3940, 4000, 4400, 5200].map { (freeGB: Int64) -> Int64? in
      _ = worker(.timer, after: MachineHealth.prerequisitesInterval)
      let result = MachineCheckResult(findings: [], fingerprint: "", specification: specification(freeGB: freeGB))
      _ = worker(.checked(result))
      return worker.status?.specification?.perGpu.diskBytes.map { $0 / Self.gigabyte }
    }
    #expect(promised == [370, 360, 360, 360, 480])
    _ = worker(.timer, after: MachineHealth.prerequisitesInterval)
    try worker.finishCheck([CheckFinding("engine", .failed, "it does not answer")])
    #expect(worker.status?.specification?.perGpu.diskBytes == 480 * Self.gigabyte, "a failed check keeps the figures")
  }

  @Test("a disk that is sold keeps its size when images have taken space since")
  func soldDisk() throws {
    let promised = try #require(specification().perGpu.diskBytes)
    let later = DiskBudget(capacity: 3100 * Self.gigabyte, settings: settings)
    #expect(later.leaseBytes(gpus: 1, of: 8) < promised)
    #expect(later.leaseBytes(gpus: 1, of: 8, promisedBytes: promised) == promised)
    #expect(specification(freeGB: 3100).maximumDiskBytes >= promised)
  }

  @Test(
    "a container's limits are read under either version of control groups, and in a sandbox",
    arguments: [
      (["cpu.max": "250000 100000", "memory.max": "1073741824"], 2500, 1 << 30),
      (["cpu.max": "max 100000", "memory.max": "max"], 6000, 4 << 30),
      (
        ["cpu/cpu.cfs_quota_us": "50000", "cpu/cpu.cfs_period_us": "100000", "memory/memory.limit_in_bytes": "4096"],
        500, 4096
      ),
      (
        [
          "cpu/cpu.cfs_quota_us": "-1", "cpu/cpu.cfs_period_us": "100000",
          "memory/memory.limit_in_bytes": "9223372036854771712",
        ], 6000, 4 << 30
      ),
      ([:], 6000, 4 << 30),
    ] as [([String: String], Int64, Int64)])
  func insideLimits(controlGroup: [String: String], milliCPUs: Int64, memoryBytes: Int64) {
    var files = ["/proc/self/status": "Name:\tx\nCpus_allowed_list:\t0-3,8-9", "/proc/meminfo": "MemTotal: 4194304 kB"]
    for (name, text) in controlGroup { files["/sys/fs/cgroup/" + name] = text }
    let limits = InsideLimits { [files] in files[$0] }
    #expect(limits.milliCPUs == milliCPUs && limits.memoryBytes == memoryBytes)
  }
}
