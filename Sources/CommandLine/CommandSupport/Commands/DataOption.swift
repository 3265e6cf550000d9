import ArgumentParser
import Foundation
import NodeClient
import NodeFiles

/// `--data DIR`.
package struct DataOption: ParsableArguments {
  @Option(
    name: .customLong("data"),
    help: ArgumentHelp("The node's directory (default: $P2PNODE_DATA, or ~/.p2pnode).", valueName: "dir"),
    completion: .directory)
  package var path: String?

  package init() {}

  /// The directory that was named, or the standard one.
  package var directory: DataDirectory { named ?? .standard() }

  /// A client of the directory's node.
  package var client: NodeClient { NodeClient(forUserOf: directory) }

  package func validate() throws {
    guard path != nil, !User.computer.hasNode else { return }
    throw ValidationError(
      "--data names a node on this computer, but you are logged in to your team's. First run: p2pnode logout")
  }

  /// The directory that the option or `P2PNODE_DATA` names.
  package var named: DataDirectory? {
    // A shell leaves the tilde of `--data=~/node` as it is.
    path.map { DataDirectory(path: $0.replacing(/^~\//, with: UserHome.path + "/")) } ?? .named()
  }
}

extension DataDirectory {
  /// The directory of a node when the command line does not name one: `P2PNODE_DATA`, else `~/.p2pnode`.
  package static func standard(environment: [String: String] = ProcessInfo.processInfo.environment) -> DataDirectory {
    named(in: environment) ?? DataDirectory(home: environment["HOME"] ?? NSHomeDirectory())
  }

  /// The usual directory of the user with that home.
  package init(home: String) { self.init(path: home + "/.p2pnode") }

  fileprivate static func named(in environment: [String: String] = ProcessInfo.processInfo.environment) -> Self? {
    guard let path = environment["P2PNODE_DATA"], !path.isEmpty else { return nil }
    return DataDirectory(path: path)
  }
}
