import Files
import Foundation
import Hardware
import Programs
import WorkerCore
import WorkerProtocol

/// Finds out how a container can get each GPU that a driver reports.
struct GPUAccessFinder {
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
    let (access, files) = access(to: device)
    return MachineGPU(
      observed: observed, access: access, index: device.index, vendor: device.vendor, files: files,
      sample: GPUSample(device))
  }

  /// How a program uses the GPU; nil if none does. Drivers and small desktops take some memory, and servers such as vLLM
  /// expect nine tenths of it to be free.
  static func use(of device: GPUDevice) -> String? {
    let used = device.usedMiB ?? 0
    let isComputing = (device.computeProcesses ?? 0) > 0
    guard isComputing || used > device.memoryMiB / 10 else { return nil }
    return "\(used) of \(device.memoryMiB) MiB"
  }

  private func access(to device: GPUDevice) -> (MachineGPU.Access, files: [String]) {
    guard !device.isPartitioned else {
      let fix =
        device.source == .nvml
        ? "sudo nvidia-smi -i \(device.index) -mig 0" : "sudo amd-smi set --compute-partition SPX"
      return (.unavailable(reason: "it is partitioned, and only whole GPUs can be rented out", fix: fix), [])
    }
    guard let id = device.uuid else {
      return (.unavailable(reason: "its driver does not report a permanent id for it", fix: "update the driver"), [])
    }
    guard device.source != .nvml else { return accessToNVIDIA(id, index: device.index) }
    // AMD's GPUs need only their device files, so it does not matter which CDI files the engine reads.
    guard let render = amd.first(where: { $0.id == id }) else {
      return (.unavailable(reason: "it has no render node in /dev/dri", fix: "sudo modprobe amdgpu"), [])
    }
    let files = ["/dev/kfd", render.path]
    return (.devices(files), files)
  }

  /// CDI comes first: what docker's own option adds can vanish from a running container when systemd reloads.
  private func accessToNVIDIA(_ id: String, index: Int) -> (MachineGPU.Access, files: [String]) {
    var reason = "no CDI file describes it, so containers cannot use it"
    var fix = "install NVIDIA's container toolkit, then run " + CDIDevices.generateCommand()
    do {
      if support != .none, let description = try described.description(ofGPU: id, index: index) {
        let specification = description.specification
        let needsCopy = support == .onlyVersion5 && specification.isNewer
        let name = needsCopy ? try copies.copy(description) : "\(specification.kind)=\(description.device.name)"
        return (.devices([name]), [description.file] + specification.nodes(of: description.device))
      }
      if support == .none {
        reason = "docker cannot pass it to a container"
        fix = "install NVIDIA's container toolkit, then run sudo systemctl restart docker"
      }
    } catch let problem as CDIDevices.Problem {
      reason = problem.detail
      fix = problem.fix
    } catch {
      reason = "its CDI file is too new for podman, and a copy cannot be written: \(error)"
      fix = CDIDevices.generateCommand() + " --feature-flag no-additional-gids-for-device-nodes"
    }
    return (hasDockerOption ? .dockerOption : .unavailable(reason: reason, fix: fix), [])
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
