import Foundation
import Hardware
import NodeAPI

/// The GPUs that a program in a lease's container has.
public enum InsideView {
  /// Looks at the GPUs, or at the files that stand in for them.
  public static func look() async -> GPUCheckDocument {
    let folder = ContainerFiles.standIns
    if let names = try? FileManager.default.contentsOfDirectory(atPath: folder) {
      let gpus = names.sorted().compactMap { name in
        FileManager.default.contents(atPath: "\(folder)/\(name)").flatMap {
          try? NodeJSON.decode(LeasedGPUDocument.self, from: $0)
        }
      }
      return GPUCheckDocument(gpus: gpus, milliseconds: 0)
    }
    let report = await HardwareProbe.read()
    let gpus = report.devices.compactMap { gpu in
      gpu.uuid.map { LeasedGPUDocument(id: $0, name: gpu.name, memoryMib: gpu.memoryMiB) }
    }
    let problems = report.sources.flatMap { source in
      if case .failed(let reason) = source.outcome { ["\(source.source.rawValue): \(reason)"] } else { source.problems }
    }
    return GPUCheckDocument(
      gpus: gpus, milliseconds: 0, problem: problems.isEmpty ? nil : problems.joined(separator: "; "))
  }
}
