import Foundation
import Programs
import Worker

/// A stand-in for NVIDIA's driver that really computes: a fake NVML names the GPUs, and PoCL runs their kernels on the
/// processor.
public struct PoCLDriver: Sendable {
  private static let library: String? = ContainerTools.installed(["libpocl.so.2"]).first

  public static var isInstalled: Bool { library != nil }

  private let folder: String
  private let nvml: String = URL(fileURLWithPath: Program.ownPath).deletingLastPathComponent().path + "/libfakenvml.so"
  /// What a container needs of the machine, as NVIDIA's toolkit would mount it.
  public let mounts: [(String, String)]

  /// Puts the libraries where a worker with `folder` as its `LD_LIBRARY_PATH` finds them. The file `machine` there
  /// describes the GPUs.
  public init(in folder: String) throws {
    self.folder = URL(fileURLWithPath: folder).path
    let pocl = Self.library ?? "/no/pocl"
    try FileManager.default.createSymbolicLink(atPath: folder + "/libnvidia-ml.so.1", withDestinationPath: nvml)
    try FileManager.default.createSymbolicLink(atPath: folder + "/libnvidia-opencl.so.1", withDestinationPath: pocl)
    let libraries = URL(fileURLWithPath: pocl).resolvingSymlinksInPath().deletingLastPathComponent().path
    let nvml = nvml
    let compiler = ["/usr/bin", "/usr/lib/gcc", "/usr/lib/llvm-15", libraries]
    mounts =
      compiler.map { ($0, $0) } + [
        (nvml, "/usr/lib/libnvidia-ml.so.1"), (pocl, "/usr/lib/libnvidia-opencl.so.1"),
        (libraries + "/pocl", "/usr/lib/pocl"), ("/usr/share/pocl", "/share/pocl"),
        (folder + "/machine", "/etc/fake-nvml"),
      ]
  }

  /// Compiles a `libcuda` whose start ends with a status, and returns its path.
  public func cudaLibrary(_ name: String, answering status: Int) throws -> String {
    let path = "\(folder)/\(name)"
    let options = ["-xc", "-shared", "-fPIC", "-Wl,-soname,libcuda.so.1", "-o", path, "-"]
    try Program.run("clang", options, input: "int cuInit(unsigned flags) { return \(status); }")
    return path
  }

  /// Describes the one GPU. Running containers have the file mounted, so it is not replaced.
  ///
  /// - Parameter lines: its habits and its use, as `fakenvml.h` lists them.
  public static func describe(in folder: String, mebibytes: Int = 81_559, _ lines: String = "") throws {
    let machine = "driver 550.54.15\ncuda 12040\ngpu \(mebibytes) 700000 0 18 NVIDIA H100 80GB HBM3\n\(lines)\n"
    try machine.write(toFile: folder + "/machine", atomically: false, encoding: .utf8)
  }

  /// A worker with one such GPU, whose leases get one processor. It is not started yet.
  public func worker(executable: String, image: String, habits: String = "") throws -> WorkerProcess {
    try Self.describe(in: folder, habits)
    try FileManager.default.createSymbolicLink(atPath: folder + "/libOpenCL.so.1", withDestinationPath: nvml)
    let description = "/etc/cdi/p2pnode-pocl-\(getpid()).json"
    try FileManager.default.createDirectory(atPath: "/etc/cdi", withIntermediateDirectories: true)
    try JSONSerialization.data(withJSONObject: specification()).write(to: URL(fileURLWithPath: description))
    let keptProcessors = ProcessInfo.processInfo.processorCount - 1
    // With real drivers, a worker would ask the machine's DNS servers whether its leases are online.
    let options = ["--runtime", "runc", "--network", "none", "--disk", "1", "--keep-cpus", "\(keptProcessors)"]
    return try WorkerProcess(
      command: ["/usr/bin/env", "LD_LIBRARY_PATH=\(folder)", "FAKE_NVML=\(folder)/machine", executable],
      directory: folder, options: options + ["--image", image], alsoRemoving: description)
  }

  /// The fake NVML is written in Swift, and a release brings no shared runtime into the container.
  private func swiftRuntime() throws -> [(String, String)] {
    let libraries = try ContainerTools.libraries(of: folder + "/libnvidia-ml.so.1")
    guard let core = libraries["lib/libswiftCore.so"] else { return [] }
    let runtime = URL(fileURLWithPath: core).deletingLastPathComponent().path
    return [(runtime, runtime)]
  }

  private func specification() throws -> [String: Any] {
    let node = folder + "/nvidia0"
    try Program.run("mknod", ["--mode", "666", node, "c", "1", "3"])
    let files = try mounts + [(nvml, "/usr/lib/libcuda.so.1")] + swiftRuntime()
    let edits: [String: Any] = [
      "deviceNodes": [["path": node]], "env": ["POCL_MAX_PTHREAD_COUNT=1"],
      "mounts": files.map { ["hostPath": $0, "containerPath": $1, "options": ["ro", "bind"]] as [String: Any] },
    ]
    let device: [String: Any] = ["name": "GPU-00000000-0000-4000-8000-000000000000", "containerEdits": edits]
    return ["cdiVersion": "0.5.0", "kind": "nvidia.com/gpu", "devices": [device]]
  }
}
