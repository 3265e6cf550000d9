import Hardware
import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerCore

@Suite("How a machine is shared")
struct MachineSharingTests {
  private var settings = WorkerSettings(socket: "", storage: "/nonexistent", program: "", engine: .podman)

  /// Two sockets of 16 cores, whose second threads are numbered from 32.
  private static let server = MachineResources(
    cpus: (0..<64).map { MachineResources.CPU(number: $0, memoryNode: $0 % 32 / 16, core: $0 % 32) },
    memoryBytes: 512 << 30, processes: 4 << 20)
  private static let nodes: [Int?] = [1, 1, 1, 1, 0, 0, 0, 0]

  private func share(_ gpus: [Int], of machine: MachineResources = server) -> ResourceShare {
    ResourceShare(gpus: gpus, memoryNodes: Self.nodes, of: machine, settings: settings)
  }

  @Test("a lease gets whole cores next to its GPU, and the same part of the memory")
  func shares() {
    #expect(share([0]).cpus.map(CPUList.text) == "16-19,48-51")
    #expect(share([0]).milliCPUs == 8000)
    #expect(share([0]).memoryBytes == 60 << 30)
    #expect(share([0]).processes == 61_440)
    #expect(share([4, 5]).cpus.map(CPUList.text) == "0-7,32-39")
    #expect((0..<8).flatMap { share([$0]).cpus ?? [] }.sorted() == Array(0..<64))
  }

  @Test("what the host keeps goes to no lease")
  mutating func kept() {
    settings.keptCPUs = 4
    settings.keptMemoryGB = 112
    let all = share(Array(0..<8))
    #expect(all.cpus.map(CPUList.text) == "2-31,34-63")
    #expect(all.memoryBytes == 400 << 30)
    #expect(Set((0..<8).map { share([$0]).cpus?.count }) == [7, 8])
  }

  @Test("with fewer processors than GPUs, leases share them")
  func smallMachine() {
    var machine = Self.server
    machine.cpus.removeLast(62)
    #expect([0, 1, 2].map { share([$0], of: machine).cpus } == [[0], [1], [0]])
    machine.canPinCPUs = false
    #expect(share([0], of: machine).cpus == nil)
  }

  @Test("a container's meminfo has its own figures, in a text of constant length")
  func memoryInfo() {
    let machine =
      "MemTotal:  999999999 kB\nMemFree:  5 kB\nMemAvailable:  77 kB\nHugePages_Total:  0\nHugepagesize:  2048 kB"
    var memory = ContainerMemory(limitBytes: 4 << 30, usedBytes: 3 << 30, cachedBytes: 1 << 30, outOfMemoryKills: 0)
    let text = memory.memoryInfo(basedOn: machine)
    #expect(
      text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        == "MemTotal: 4194304 kB MemFree: 1048576 kB MemAvailable: 2097152 kB HugePages_Total: 0 Hugepagesize: 2048 kB")
    memory.usedBytes = 4 << 30
    #expect(memory.memoryInfo(basedOn: machine).count == text.count)
  }

  @Test("images keep a fixed room, and no lease's disk outgrows a file")
  mutating func disk() {
    let gigabyte = DiskBudget.gigabyte
    let budget = DiskBudget(capacity: 200 * gigabyte, settings: settings)
    #expect(budget.imageBytes == 100 * gigabyte)
    #expect(budget.leaseBytes(gpus: 1, of: 4) == 25 * gigabyte)
    #expect(DiskSpace(totalBytes: 1000 * gigabyte, freeBytes: 0).floorBytes == 5 * gigabyte)
    #expect(DiskBudget(capacity: 30_000 * gigabyte, settings: settings).leaseBytes(gpus: 8, of: 8) < 16 << 40)
    settings.imageSpaceGB = 20
    #expect(DiskBudget(capacity: 200 * gigabyte, settings: settings).leaseBytes(gpus: 4, of: 4) == 180 * gigabyte)
  }

  private static func device(_ index: Int, linkedTo others: [String] = []) -> GPUDevice {
    var device = GPUDevice(source: .nvml, index: index, vendor: "NVIDIA", name: "A100", memoryMiB: 81_920)
    device.pciAddress = "\(index)"
    device.linkedAddresses = others
    return device
  }

  @Test("a lease gets GPUs that NVLink joins, and last of all one that drives a display")
  func placement() {
    let bridged = [Self.device(0, linkedTo: ["2"]), Self.device(1, linkedTo: ["3"])]
    let groups = MachineGPUs.linkGroups(of: bridged)
    var gpus = (0..<4).map { index in
      ObservedGPU(document: LeasedGPUDocument(id: "\(index)", name: "", memoryMib: 1), linkGroup: groups["\(index)"])
    }
    func chosen(_ count: Int, from indexes: [Int]) -> [String] {
      GPUPlacement.choose(count, from: indexes.map { gpus[$0] }).map(\.id)
    }
    #expect(chosen(2, from: [0, 1, 2, 3]) == ["0", "2"])
    #expect(chosen(2, from: [1, 2, 3]) == ["1", "3"])
    #expect(chosen(1, from: [1, 2, 3]) == ["2"], "the whole pair stays whole")
    gpus[0].drivesDisplay = true
    #expect(chosen(2, from: [0, 1, 2, 3]) == ["1", "3"])
    #expect(chosen(4, from: [0, 1, 2, 3]).count == 4)

    let switched = MachineGPUs.linkGroups(of: (0..<3).map { Self.device($0, linkedTo: ["switch"]) })
    #expect(Set(switched.values).count == 1)
  }

  @Test("a GPU is in use when a program computes on it, or a tenth of its memory is taken")
  func use() {
    var device = Self.device(0)
    device.usedMiB = 900
    #expect(GPUAccessFinder.use(of: device) == nil, "the driver's own memory")
    device.computeProcesses = 1
    #expect(GPUAccessFinder.use(of: device) == "900 of 81920 MiB")
    device.computeProcesses = nil
    device.usedMiB = 9000
    #expect(GPUAccessFinder.use(of: device) != nil)
  }

  @Test("containers ask the machine's upstream DNS servers")
  func nameServers() {
    let stub = "nameserver 127.0.0.53\noptions edns0"
    #expect(NameServers.upstream(in: [stub, "nameserver 192.0.2.1\nnameserver fe80::1%eth0"]) == ["192.0.2.1"])
    #expect(NameServers.upstream(in: [stub]) == NameServers.fallback)
    #expect(
      ["2001:db8::1", "::1", "dns.example", "192.0.2.1 accept"].map(NameServers.isUsable) == [
        true, false, false, false,
      ])
  }
}
