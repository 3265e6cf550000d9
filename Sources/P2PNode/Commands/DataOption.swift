import ArgumentParser
import Foundation
import NodeServer

/// `--data DIR`.
struct DataOption: ParsableArguments {
  @Option(
    name: .customLong("data"),
    help: ArgumentHelp("The node's directory (default: $P2PNODE_DATA, or ~/.p2pnode).", valueName: "dir"),
    completion: .directory)
  var path: String?

  /// The directory that was named, or the standard one.
  var directory: DataDirectory {
    // A shell leaves the tilde of `--data=~/node` as it is.
    path.map { DataDirectory(path: $0.replacing(/^~\//, with: UserHome.path + "/")) } ?? .standard()
  }
}

extension DataDirectory {
  /// The directory of a node when the command line does not name one: `P2PNODE_DATA`, else `~/.p2pnode`.
  static func standard(environment: [String: String] = ProcessInfo.processInfo.environment) -> DataDirectory {
    if let path = environment["P2PNODE_DATA"], !path.isEmpty { return DataDirectory(path: path) }
    return DataDirectory(path: (environment["HOME"] ?? NSHomeDirectory()) + "/.p2pnode")
  }
}
