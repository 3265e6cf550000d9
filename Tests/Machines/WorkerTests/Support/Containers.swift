import Foundation
import NodeProcesses
import TestFiles
import TestLength

@testable import Worker

/// The containers that tests run.
enum Containers {
  /// The runtime: the other that podman may choose refuses some machines' control groups.
  static let runtime = "runc"

  /// Why there are none here; nil where they can run. Continuous integration sets the variable: there they have to.
  static let obstacle: String? = {
    if ProcessInfo.processInfo.environment["P2PNODE_NEEDS_CONTAINERS"] != nil { return nil }
    return WorkerProcess.obstacle.map { "no containers: \($0)" }
  }()

  /// The engines that are tried. Docker needs a daemon, so it is among those that take longer.
  static let engines: [EngineKind] = TestLength.isFull ? EngineKind.allCases : [.podman]

  private static let root = repositoryRoot
    .path
  /// The program that joins `ssh` to a lease.
  static let stream = root + "/Tests/Machines/WorkerTests/Client/stream"
  /// A registry that holds back the end of its image.
  static let registry = root + "/Tests/Machines/WorkerTests/Client/registry"
  /// Servers with public addresses, in a network of their own.
  static let internet = root + "/Tests/Machines/WorkerTests/Client/internet"
  static let fixtures = root + "/Tests/Fixtures/worker"

  /// The OpenCL loader of NVIDIA's CUDA toolkit, which scripts/setup installs where NVIDIA offers it.
  static let nvidiaLoader: String? = {
    let libraries = root + "/.build/python/lib"
    let versions = (try? FileManager.default.contentsOfDirectory(atPath: libraries)) ?? []
    return versions.map { "\(libraries)/\($0)/site-packages/nvidia/cuda_opencl/lib/libOpenCL.so.1" }
      .first { FileManager.default.fileExists(atPath: $0) }
  }()
}

/// Runs what blocks on a thread of its own, so that other tests go on.
func blocking<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws -> Value {
  try await withCheckedThrowingContinuation { continuation in
    Thread.detachNewThread { continuation.resume(with: Result(catching: work)) }
  }
}
