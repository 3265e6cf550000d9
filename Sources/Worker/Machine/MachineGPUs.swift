import Foundation
import NodeAPI
import Synchronization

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
    let gpus = try settings.standIns.map(StandInGPUs.read) ?? Self.real(settings.program)
    found.withLock { $0 = gpus }
  }

  private static func real(_ program: String) throws -> [MachineGPU] {
    try ask(program).compactMap { gpu, device in
      guard let device, let id = gpu.uuid else { return nil }
      return MachineGPU(
        document: LeasedGPUDocument(id: id, name: gpu.name, memoryMib: gpu.vramMib), access: .device(device))
    }
  }

  /// Asks the drivers in a process of its own, so that one that crashes or hangs takes no lease with it.
  ///
  /// - Returns: the GPUs, each with the device by which a container gets it; nil when it cannot be leased.
  static func ask(_ program: String) throws -> [(gpu: DeviceDocument, device: String?)] {
    let text = try Program.run(program, ["devices", "--json", "--data", "/nonexistent"], within: .seconds(30))
    let document = try NodeJSON.decode(DevicesDocument.self, from: text.utf8)
    if let failed = document.sources.first(where: { $0.state == "failed" }) {
      throw StorageError("\(failed.source): \(failed.detail ?? "it failed")")
    }
    let devices = CDIDevices()
    return document.devices.map { ($0, $0.partitioned || $0.uuid == nil ? nil : devices.name(of: $0)) }
  }
}
