import Foundation
import Hardware
import NodeAPI
import Programs
import Synchronization
import WorkerProtocol

/// The GPUs of this machine, as they were found last.
final class MachineGPUs: Sendable {
  private let found = Mutex<[MachineGPU]>([])
  private let settings: WorkerSettings

  init(_ settings: WorkerSettings) { self.settings = settings }

  /// The GPUs in the drivers' order.
  var gpus: [MachineGPU] { found.withLock { $0 } }

  /// Looks again.
  ///
  /// - Throws: when nobody can say which GPUs there are; the list then stays as it was.
  func look() throws {
    let gpus = try settings.standIns.map(StandInGPUs.read) ?? Self.real(settings)
    found.withLock { $0 = gpus }
  }

  private static func real(_ settings: WorkerSettings) throws -> [MachineGPU] {
    try ask(settings).compactMap { gpu, access in
      guard let access, let id = gpu.uuid else { return nil }
      return MachineGPU(
        document: LeasedGPUDocument(id: id, name: gpu.name, memoryMib: gpu.vramMib), access: access,
        sample: GPUSample(source: gpu.source, loadPercent: gpu.loadPercent, watts: gpu.drawWatts, usedMiB: gpu.usedMib))
    }
  }

  /// Asks the drivers in a process of its own, so that one that crashes or hangs takes no lease with it.
  ///
  /// - Returns: the GPUs, each with the way in which a container gets it; nil when it cannot be leased.
  static func ask(_ settings: WorkerSettings) throws -> [(gpu: DeviceDocument, access: MachineGPU.Access?)] {
    let text = try Program.run(
      settings.program, ["devices", "--json", "--data", "/nonexistent"], within: HardwareProbe.deadline * 2)
    let document = try NodeJSON.decode(DevicesDocument.self, from: text.utf8)
    // One maker's driver may be installed and broken beside the GPUs of the other.
    if document.devices.isEmpty, let failed = document.sources.first(where: { $0.state == "failed" }) {
      throw StorageError("\(failed.source): \(failed.detail ?? "it failed")")
    }
    let described = settings.containers.hasCDI ? CDIDevices() : CDIDevices(in: [])
    let hasOption = settings.engine == .docker && Program.find("nvidia-container-runtime-hook") != nil
    let amd = AMDRenderDevice.all()
    return document.devices.map { ($0, access(to: $0, described, amd: amd, hasDockerOption: hasOption)) }
  }

  /// CDI comes first: what an engine's own option adds can vanish from a running container when systemd reloads.
  static func access(
    to gpu: DeviceDocument, _ described: CDIDevices, amd: [AMDRenderDevice], hasDockerOption: Bool
  ) -> MachineGPU.Access? {
    guard !gpu.partitioned, let id = gpu.uuid else { return nil }
    if let name = described.name(of: gpu) { return .devices([name]) }
    if gpu.vendor == "AMD" { return amd.first { $0.id == id }.map { .devices(["/dev/kfd", $0.path]) } }
    return hasDockerOption ? .dockerOption : nil
  }
}
