import Foundation
import NodeAPI
import WorkerProtocol

/// A GPU of this machine, and how a container gets it.
public struct MachineGPU: Hashable, Sendable {
  /// How a container gets a GPU.
  enum Access: Hashable, Sendable {
    /// A device of the Container Device Interface, such as `nvidia.com/gpu=GPU-…`, or files in `/dev`.
    case devices([String])
    /// Docker's own `--gpus`, which NVIDIA's toolkit carries out.
    case dockerOption
    /// There is no such GPU: the container gets a file that describes it.
    case standIn
  }

  var document: LeasedGPUDocument
  var access: Access
  /// What it did when it was found; nil of a stand-in.
  var sample: GPUSample?
}

/// GPUs that only exist in a file, for a test network on machines without any.
enum StandInGPUs {
  /// The GPUs in the file at `path`, a JSON array of ``LeasedGPUDocument``.
  static func read(_ path: String) throws -> [MachineGPU] {
    guard let bytes = FileManager.default.contents(atPath: path) else { throw StorageError(errno: errno, path) }
    let documents: [LeasedGPUDocument]
    do { documents = try NodeJSON.decodeStrictly(from: bytes) } catch { throw StorageError("\(path): \(error)") }
    for (index, document) in documents.enumerated() {
      guard isName(document.id) else {
        throw StorageError(
          "\(path): the id is \"\(document.id)\"; allowed: 1 to 64 of A-Z, a-z, 0-9, \".\", \"_\" and \"-\"")
      }
      guard !documents[..<index].contains(where: { $0.id == document.id }) else {
        throw StorageError("\(path): the id \"\(document.id)\" is there twice")
      }
    }
    return documents.map { MachineGPU(document: $0, access: .standIn) }
  }

  /// Whether `id` can be a file's name.
  private static func isName(_ id: String) -> Bool {
    (1...64).contains(id.utf8.count) && !id.hasPrefix(".")
      && id.utf8.allSatisfy { byte in
        (0x30...0x39).contains(byte) || (0x41...0x5A).contains(byte) || (0x61...0x7A).contains(byte)
          || "._-".utf8.contains(byte)
      }
  }
}
