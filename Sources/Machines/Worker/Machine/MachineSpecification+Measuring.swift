import Market
import WorkerProtocol

/// What the machine promises for each GPU. Figures are rounded down and kept steady, because the node sends every change
/// to the whole market.
extension MachineSpecification {
  /// The specification of a machine that is shared among `gpus` GPUs.
  init(gpus: Int, of machine: MachineResources, disk: DiskBudget, settings: WorkerSettings) {
    precondition(gpus > 0)
    let count = Int64(gpus)
    // The kernel's own use of memory varies a little from boot to boot.
    let memoryBytes = max(0, machine.memoryForRent(settings)) / count
    let memoryStep: Int64 = memoryBytes >= 8 << 30 ? 256 << 20 : 64 << 20
    // The size limit of a disk matters most to the lease with all GPUs.
    let diskBytes = disk.leaseBytes(gpus: gpus, of: gpus) / count
    let perGPU = ResourcesDocument(
      milliCpus: Self.milliCPUs(gpus: count, of: machine, settings: settings),
      memoryBytes: memoryBytes / memoryStep * memoryStep,
      diskBytes: settings.diskGB == nil ? Self.roundedToTwoDigits(diskBytes) : diskBytes)
    self.init(perGpu: perGPU, maximumDiskBytes: max(diskBytes, Self.roundedToTwoDigits(disk.capacity / count)))
  }

  /// Measures the machine now; nil when it has no GPU for rent, or its disk cannot be read.
  init?(_ inventory: MachineGPUs.Inventory, in shared: WorkerContext) {
    let settings = shared.settings
    guard inventory.mostForRent > 0, let disk = try? DiskBudget(settings) else { return nil }
    self.init(gpus: inventory.mostForRent, of: .read(), disk: disk, settings: settings)
    images = shared.images.readyImages()
    keepsDisks = true
    downloadMbps = shared.images.speeds.megabitsPerSecond
    limits = settings.currentLimits
    architecture = .current
    // The inventory has the first GPU's driver, which says nothing about GPUs of another maker.
    let firstVendor = inventory.gpus.first?.vendor
    guard inventory.gpus.allSatisfy({ !$0.observed.isForRent || $0.vendor == firstVendor }) else { return }
    perGpu.driver = inventory.driver
    perGpu.cuda = inventory.cuda
    fitsPackages = inventory.cuda != nil
  }

  /// A pinned lease cannot use more than its processors, so the GPU with the smallest part of them decides.
  private static func milliCPUs(gpus: Int64, of machine: MachineResources, settings: WorkerSettings) -> Int64 {
    let cpus = Int64(machine.cpusForRent(settings).count)
    guard machine.canPinCPUs else { return cpus * 1000 / gpus }
    guard cpus < gpus else { return cpus / gpus * 1000 }
    let gpusPerCPU = (gpus + cpus - 1) / cpus
    return 1000 / gpusPerCPU
  }

  private static func roundedToTwoDigits(_ bytes: Int64) -> Int64 {
    var step: Int64 = 1
    while bytes / step >= 100 { step *= 10 }
    return bytes / step * step
  }
}
