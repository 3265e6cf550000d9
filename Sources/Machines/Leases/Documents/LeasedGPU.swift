import Records
import Wire

/// A GPU as a ready names it.
public struct LeasedGPU: Hashable, Sendable {
  /// The driver's unchanging name for the board, such as NVIDIA's UUID.
  public let id: String
  /// The maker's name for the board, such as `NVIDIA H100 80GB HBM3`.
  public let name: String
  public let memoryMiB: UInt32

  /// The longest id and the longest name in bytes.
  static let maximumTextBytes = 64

  /// A GPU with the given id, name and memory; of a longer name only the beginning is kept.
  public init(id: String, name: String, memoryMiB: UInt32) {
    self.id = id
    self.name = Field.ascii(name, maximumBytes: Self.maximumTextBytes)
    self.memoryMiB = memoryMiB
  }

  var wire: WireLeasedGPU {
    var wire = WireLeasedGPU()
    wire.id = id
    wire.name = name
    wire.memoryMib = memoryMiB
    return wire
  }

  init(wire: WireLeasedGPU) {
    id = wire.id
    name = wire.name
    memoryMiB = wire.memoryMib
  }

  /// Checks the GPUs of a ready: each once, in ascending order, so that equal GPUs are equal bytes.
  static func check(_ gpus: [LeasedGPU]) throws(DocumentError) {
    guard var last = gpus.first else { throw .field("gpus", value: "0", allowed: "1 or more") }
    for (index, gpu) in gpus.enumerated() {
      try Field.checkASCII(gpu.id, "gpus.id", 1...maximumTextBytes)
      try Field.checkASCII(gpu.name, "gpus.name", 1...maximumTextBytes)
      guard gpu.memoryMiB > 0 else { throw .field("gpus.memory_mib", value: "0", allowed: "1 or more") }
      guard index == 0 || last.precedes(gpu) else {
        throw .field("gpus.id", value: gpu.id, allowed: "one after \(last.id): ascending, each once")
      }
      last = gpu
    }
  }

  /// Whether its id comes first in the order of the bytes, which is the same on every machine.
  func precedes(_ other: LeasedGPU) -> Bool { id.utf8.lexicographicallyPrecedes(other.id.utf8) }
}
