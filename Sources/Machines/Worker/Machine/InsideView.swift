import Foundation
import GPUChecks
import Hardware
import Programs
import WorkerProtocol

/// The GPUs and other resources that a program in a lease's container has.
public enum InsideView {
  /// How long the check may take. Starting eight GPUs can take 30 seconds, and NVML, CUDA and OpenCL each start them.
  static let checkTimeLimit: Duration = .seconds(120)

  /// Names the GPUs and the container's limits, and lets each GPU do the capacity check.
  ///
  /// - Parameter seed: that of the capacity check; nil to leave it out.
  /// - Returns: the answer of the service `check`.
  public static func check(seed: UInt64?) async throws -> [UInt8] {
    let standIns = descriptions(in: ContainerFiles.standIns)
    var resources = InsideLimits.read()
    var found = standIns.isEmpty ? await realGPUs(notingDriverIn: &resources) : GPUCheckDocument(gpus: standIns)
    found.resources = resources
    if seed != nil, found.problem == nil, standIns.isEmpty, AMDRenderDevice.all().isEmpty {
      found.problem = cudaProblem()
    }
    var products: [[UInt8]] = []
    if let seed, found.problem == nil {
      let checks = found.gpus.indices.map { CapacityCheck(seed: seed, gpu: $0) }
      do { products = try standIns.isEmpty ? compute(checks) : checks.map { $0.product() } } catch {
        found.problem = "the GPUs do not compute: \(error)"
      }
    }
    return products.reduce(into: try WorkerJSON.line(found), +=)
  }

  /// What the drivers report, as the worker reads it.
  public static func devices() async throws -> [UInt8] { try WorkerJSON.line(await HardwareProbe.read()) }

  /// What the GPUs are doing, and how many programs were killed for lack of memory.
  public static func load() async throws -> [UInt8] { try WorkerJSON.line(await InsideLoad.read()) }

  /// The answer of the service `activity`.
  public static func activity() throws -> [UInt8] { try WorkerJSON.line(ContainerActivity.read()) }

  /// Copies the programs that a lease needs into a new folder below `folder`.
  ///
  /// - Parameter program: the path of `p2pnode`.
  /// - Returns: the new folder.
  public static func collectTools(in folder: String, program: String) throws -> String {
    try ContainerTools(in: folder, program: program).path()
  }

  private static func realGPUs(notingDriverIn resources: inout ResourcesDocument) async -> GPUCheckDocument {
    // The kernel knows no names of boards, so they come from the worker.
    let named = descriptions(in: ContainerFiles.folder)
    let renderDevices = AMDRenderDevice.all()
    let amd = renderDevices.map { gpu in
      LeasedGPUDocument(id: gpu.id, name: named.first { $0.id == gpu.id }?.name ?? "unknown", memoryMib: gpu.memoryMiB)
    }
    guard amd.isEmpty else { return GPUCheckDocument(gpus: amd, isInUse: InsideGPUs(amd: renderDevices).areInUse) }
    let report = await HardwareProbe.read()
    resources.driver = report.devices.first?.driver
    resources.cuda = report.devices.first?.cuda
    let gpus = report.devices.compactMap { gpu in
      gpu.uuid.map { LeasedGPUDocument(id: $0, name: gpu.name, memoryMib: gpu.memoryMiB) }
    }
    let problems = report.sources.filter { $0.source == .nvml }.flatMap { source in
      if case .failed(let reason) = source.outcome { [reason] } else { source.problems }
    }
    let problem = problems.isEmpty ? nil : problems.joined(separator: "; ")
    return GPUCheckDocument(gpus: gpus, problem: problem, isInUse: InsideGPUs(devices: report.devices).areInUse)
  }

  /// Starts CUDA with the search path of the renter's programs.
  private static func cudaProblem() -> String? {
    let path = "$(. \(ContainerFiles.folder)/environment; echo \"$LD_LIBRARY_PATH\")"
    do {
      try Program.run("/bin/sh", ["-c", ContainerFiles.startCUDA(searching: path)])
      return nil
    } catch {
      return "CUDA does not start: \(error.errorOutput.split(separator: "\n").last ?? "it has crashed")"
    }
  }

  static func computingDevices() throws -> [OpenCLDevice] {
    // Only the makers' drivers: the image may have one that computes on the processor. NVIDIA's loader and older ones
    // of ROCm append a file's name to this folder without a slash.
    setenv("OCL_ICD_VENDORS", ContainerFiles.tools + "/vendors/", 1)
    return try OpenCLDevice.all()
  }

  private static func compute(_ checks: [CapacityCheck]) throws -> [[UInt8]] {
    let devices = try computingDevices()
    guard devices.count == checks.count else { throw StorageError("OpenCL finds \(devices.count) of \(checks.count)") }
    return try zip(devices, checks).map { try $0.multiply($1.left, $1.right, size: CapacityCheck.size) }
  }

  private static func descriptions(in folder: String) -> [LeasedGPUDocument] {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
    return names.filter { $0.hasSuffix(".json") }.sorted().compactMap { name in
      FileManager.default.contents(atPath: "\(folder)/\(name)").flatMap { try? WorkerJSON.decode(from: $0) }
    }
  }
}
