import Files
import Foundation
import WorkerCore
import WorkerProtocol

/// A GPU of this machine, and how a container gets it.
struct MachineGPU: Hashable, Sendable {
  /// How a container gets a GPU.
  enum Access: Hashable, Sendable {
    /// A device of the Container Device Interface, such as `nvidia.com/gpu=GPU-…`, or files in `/dev`.
    case devices([String])
    /// Docker's own `--gpus`, which NVIDIA's toolkit carries out.
    case dockerOption
    /// There is no such GPU: the container gets a file that describes it.
    case standIn
    /// A container cannot get it.
    case unavailable(reason: String, fix: String)
  }

  var observed: ObservedGPU
  var access: Access
  /// Its number among its driver's GPUs.
  var index = 0
  var vendor: String?
  /// Whether the owner has chosen it for rent.
  var isChosen = true
  /// The device files and the CDI file behind ``access``.
  var files: [String] = []
  /// Nil unless it is one of NVIDIA's.
  var driverSetup: DriverSetup?
  /// What it did when it was found; nil for a stand-in.
  var sample: GPUSample?
  var celsius: Int64?

  var document: LeasedGPUDocument { observed.document }
  var id: String { observed.id }

  /// The GPU as a lease gets it. The owner's idle work runs an unchanged image, which needs the hooks.
  var withoutHooks: MachineGPU {
    var gpu = self
    if let device = driverSetup?.device { gpu.access = .devices([device]) }
    return gpu
  }
}

/// GPUs that only exist in a file, for a test network on machines without any.
enum StandInGPUs {
  /// The GPUs in the file at `path`, a JSON array of ``LeasedGPUDocument``.
  static func read(_ path: String) throws -> [MachineGPU] {
    let bytes = try WholeFile.read(path)
    let objects = (try? JSONSerialization.jsonObject(with: Data(bytes))) as? [[String: Any]]
    guard let documents = try? WorkerJSON.decode([LeasedGPUDocument].self, from: bytes),
      objects?.allSatisfy({ $0.count == 3 }) == true
    else {
      throw StorageError("\(path) must be a JSON list of objects with exactly the fields id, name and memory_mib")
    }

    return try documents.enumerated().map { index, document in
      // The id becomes part of a file's name.
      guard document.id.wholeMatch(of: /[A-Za-z0-9_-][A-Za-z0-9._-]{0,63}/) != nil else {
        throw StorageError(
          "\(path): the id is \"\(document.id)\"; allowed: 1 to 64 of A-Z, a-z, 0-9, \".\", \"_\" and \"-\"")
      }
      guard !documents[..<index].contains(where: { $0.id == document.id }) else {
        throw StorageError("\(path): the id \"\(document.id)\" appears twice")
      }
      return MachineGPU(observed: ObservedGPU(document: document), access: .standIn, index: index)
    }
  }
}
