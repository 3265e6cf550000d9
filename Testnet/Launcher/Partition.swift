import Foundation
import Synchronization

/// Which nodes are cut off from the others. The library in `Testnet/Partition` enforces that inside each node's process.
final class Partition: Sendable {
  private let library: String
  private let cutOff: Mutex<Set<Int>> = Mutex([])

  init(library: String) { self.library = library }

  /// The numbers of the nodes that reach only each other.
  var side: Set<Int> { cutOff.withLock { $0 } }

  /// The variables with which a node's process obeys the partition. The node begins connected.
  func prepare(nodeDirectory: String) throws -> [String: String] {
    let file = Self.file(in: nodeDirectory)
    try Data().write(to: file)
    return ["LD_PRELOAD": library, "TESTNET_CUT_PORTS": file.path]
  }

  /// Replaces the present partition. An empty side heals it.
  func cut(_ side: Set<Int>, among nodes: [TestnetNode]) throws {
    cutOff.withLock { $0 = side }
    for node in nodes {
      var marks = Data(count: Int(UInt16.max) + 1)
      for other in nodes where side.contains(other.number) != side.contains(node.number) {
        marks[Int(other.port.port)] = 1
      }
      // In place, because the process keeps the file open.
      try marks.write(to: Self.file(in: node.directory))
    }
  }

  private static func file(in nodeDirectory: String) -> URL { URL(fileURLWithPath: nodeDirectory + ".cut-ports") }
}
