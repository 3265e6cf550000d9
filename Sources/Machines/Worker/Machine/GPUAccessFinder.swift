import Files
import Foundation
import Hardware
import Programs
import WorkerCore
import WorkerProtocol

/// Finds out how a container can get each GPU that a driver reports.
struct GPUAccessFinder {
  private struct Passage {
    let access: MachineGPU.Access
    var files: [String] = []
    var driverSetup: DriverSetup?
  }

  var support = CDISupport.current
  var described: CDIDevices
  var copies: CDICopies
  var amd: [AMDRenderDevice]
  var hasDockerOption: Bool

  func gpu(for device: GPUDevice) -> MachineGPU {
    let id = device.uuid ?? "\(device.source.rawValue)-\(device.index)"
    var observed = ObservedGPU(document: LeasedGPUDocument(id: id, name: device.name, memoryMib: device.memoryMiB))
    observed.use = Self.use(of: device)
    observed.drivesDisplay = device.drivesDisplay
    observed.memoryNode = memoryNode(of: device)
    let passage = passage(for: device)
    return MachineGPU(
      observed: observed, access: passage.access, index: device.index, vendor: device.vendor, files: passage.files,
      driverSetup: passage.driverSetup,
      sample: GPUSample(device), celsius: device.celsius)
  }

  /// How a program uses the GPU; nil if none does. Drivers and small desktops take some memory, and servers such as vLLM
  /// expect nine tenths of it to be free.
  static func use(of device: GPUDevice) -> String? {
    let used = device.usedMiB ?? 0
    let isComputing = (device.computeProcesses ?? 0) > 0
    guard isComputing || used > device.memoryMiB / 10 else { return nil }
    return "\(used) of \(device.memoryMiB) MiB"
  }

  private func passage(for device: GPUDevice) -> Passage {
    guard !device.isPartitioned else {
      let fix =
        device.source == .nvml
        ? "sudo nvidia-smi -i \(device.index) -mig 0" : "sudo amd-smi set --compute-partition SPX"
      return Passage(access: .unavailable(reason: "it is partitioned, and only whole GPUs can be rented out", fix: fix))
    }
    guard device.computeMode != .prohibited else {
      let fix = "sudo nvidia-smi -i \(device.index) --compute-mode=DEFAULT"
      return Passage(access: .unavailable(reason: "its compute mode prohibits all programs", fix: fix))
    }
    guard let id = device.uuid else {
      return Passage(
        access: .unavailable(reason: "its driver does not report a permanent id for it", fix: "update the driver"))
    }
    guard device.source != .nvml else { return passageForNVIDIA(id, index: device.index) }
    // AMD's GPUs need only their device files, so it does not matter which CDI files the engine reads.
    guard let render = amd.first(where: { $0.id == id }) else {
      return Passage(access: .unavailable(reason: "it has no render node in /dev/dri", fix: "sudo modprobe amdgpu"))
    }
    let files = ["/dev/kfd", render.path]
    return Passage(access: .devices(files), files: files)
  }

  /// CDI comes first: what docker's own option adds can vanish from a running container when systemd reloads.
  private func passageForNVIDIA(_ id: String, index: Int) -> Passage {
    var reason = "no CDI file describes it, so containers cannot use it"
    var fix = "install NVIDIA's container toolkit, then run " + CDIDevices.generateCommand(output: described.fileInUse)
    do {
      if support != .none, let description = try described.description(ofGPU: id, index: index) {
        let specification = description.specification
        let needsCopy = support == .onlyVersion5 && specification.isNewer
        let original = "\(specification.kind)=\(description.device.name)"
        return Passage(
          access: .devices([needsCopy ? try copies.copy(description, keepsHooks: true) : original]),
          files: [description.file] + specification.nodes(of: description.device),
          driverSetup: DriverSetup(description, device: try copies.copy(description, keepsHooks: false)))
      }
      if support == .none {
        reason = "docker cannot pass it to a container"
        fix = "install NVIDIA's container toolkit, then run sudo systemctl restart docker"
      }
    } catch let problem as CDIDevices.Problem {
      reason = problem.detail
      fix = problem.fix
    } catch {
      reason = "a copy of its CDI file cannot be written: \(error)"
      fix = "free some space in /run"
    }
    guard hasDockerOption else { return Passage(access: .unavailable(reason: reason, fix: fix)) }
    return Passage(access: .dockerOption, driverSetup: DriverSetup())
  }

  private func memoryNode(of device: GPUDevice) -> Int? {
    let render = amd.first { $0.id == device.uuid }.map { URL(fileURLWithPath: $0.path).lastPathComponent }
    let folder = device.pciAddress.map { "/sys/bus/pci/devices/\($0)" } ?? render.map { "/sys/class/drm/\($0)/device" }
    let node = folder.flatMap { WholeFile.kernelText($0 + "/numa_node") }.flatMap { Int($0) }
    return node.flatMap { $0 >= 0 ? $0 : nil }
  }
}

extension GPUAccessFinder {
  /// A finder for this machine as it is now.
  init(_ settings: WorkerSettings) {
    self.init(
      described: CDIDevices(), copies: CDICopies(storage: settings.storage), amd: AMDRenderDevice.all(),
      hasDockerOption: settings.engine == .docker && Program.find("nvidia-container-runtime-hook") != nil)
  }
}
