import Foundation
import Hardware
import Programs
import Synchronization
import WorkerProtocol

/// The GPUs of this machine, as they were found last.
final class MachineGPUs: Sendable {
  struct Inventory: Sendable {
    /// In the drivers' order.
    var gpus: [MachineGPU] = []
    var driver: String?
    var cuda: String?
    /// The most GPUs that were for rent at a time since the worker started. A lost GPU may come back, so its share of
    /// the machine is not promised to the others.
    var mostForRent = 0
    /// What the drivers report about single GPUs, such as one that has fallen off the bus.
    var problems: [String] = []
    /// Why the last look failed. The GPUs are then those of an earlier look.
    var failure: String?

    /// Whether the driver's libraries were updated while its kernel module is still the old one. Running containers keep
    /// the old libraries, and their GPUs.
    var needsReboot: Bool { failure?.contains("VERSION_MISMATCH") ?? false }
  }

  private let found = Mutex(Inventory())
  /// Looks take turns, so that an older result never replaces a newer one.
  private let turn = Mutex(())
  private let settings: WorkerSettings

  init(_ settings: WorkerSettings) { self.settings = settings }

  var inventory: Inventory { found.withLock { $0 } }
  var gpus: [MachineGPU] { inventory.gpus }

  /// Asks the drivers again.
  @discardableResult
  func look() -> Inventory {
    turn.withLock { _ in
      var inventory = inventory
      let mostForRent = inventory.mostForRent
      do {
        inventory = try settings.standIns.map { Inventory(gpus: try StandInGPUs.read($0)) } ?? askDrivers()
        for index in inventory.gpus.indices { choose(&inventory.gpus[index]) }
        inventory.mostForRent = max(mostForRent, inventory.gpus.count(where: \.observed.isForRent))
      } catch {
        inventory.failure = "\(error)"
      }
      found.withLock { [inventory] in $0 = inventory }
      return inventory
    }
  }

  private func choose(_ gpu: inout MachineGPU) {
    gpu.isChosen = settings.gpus.isEmpty || settings.gpus.contains(where: gpu.isNamed)
    if case .unavailable = gpu.access {
      gpu.observed.isForRent = false
    } else {
      gpu.observed.isForRent = gpu.isChosen
    }
  }

  /// Asks in a process of its own, so that a driver that crashes or hangs takes no lease with it.
  static func hardware(askedBy program: String) throws -> HardwareReport {
    let bytes = try Program.output(of: program, ["inside", "--devices"], within: HardwareProbe.deadline * 2)
    return try WorkerJSON.decode(HardwareReport.self, from: bytes)
  }

  private func askDrivers() throws -> Inventory {
    let report = try Self.hardware(askedBy: settings.program)
    // One maker's driver may be installed and broken next to the GPUs of the other.
    for source in report.sources where report.devices.isEmpty {
      if case .failed(let reason) = source.outcome { throw StorageError("\(source.source.rawValue): \(reason)") }
    }
    if report.devices.contains(where: { $0.source == .nvml }) { Self.createUnifiedMemoryDevice() }
    var finder = GPUAccessFinder(settings)
    // An engine that does not answer says nothing about the GPUs, and the check of the machine reports it.
    finder.support = (try? settings.containers.cdiSupport()) ?? .current
    let groups = Self.linkGroups(of: report.devices)
    let gpus = report.devices.map { device in
      var gpu = finder.gpu(for: device)
      gpu.observed.linkGroup = device.pciAddress.flatMap { groups[$0] }
      return gpu
    }
    let driver = report.devices.lazy.compactMap(\.driver).first
    let cuda = report.devices.lazy.compactMap(\.cuda).first
    return Inventory(gpus: gpus, driver: driver, cuda: cuda, problems: report.sources.flatMap(\.problems))
  }

  /// After a reboot, NVIDIA's driver creates this device only for the first CUDA program on the machine itself. A
  /// container cannot create it. If this fails, the check of the CDI file or the trial says so.
  private static func createUnifiedMemoryDevice() {
    guard access("/dev/nvidia-uvm", F_OK) != 0 else { return }
    _ = try? Program.run("nvidia-modprobe", ["-u", "-c=0"])
  }

  /// For each PCI address with an NVLink, the lowest address that the links lead to.
  static func linkGroups(of devices: [GPUDevice]) -> [String: String] {
    var groups: [Set<String>] = []
    for device in devices where !device.linkedAddresses.isEmpty {
      guard let address = device.pciAddress else { continue }
      let linked = Set(device.linkedAddresses + [address])
      let joined = groups.filter { !$0.isDisjoint(with: linked) }.reduce(linked) { $0.union($1) }
      groups = groups.filter { $0.isDisjoint(with: linked) } + [joined]
    }
    return Dictionary(uniqueKeysWithValues: groups.flatMap { group in group.map { ($0, group.min() ?? $0) } })
  }
}

extension MachineGPU {
  /// Whether a value of `--gpu` means this GPU.
  func isNamed(_ name: String) -> Bool { name == id || name == "\(index)" }
}
