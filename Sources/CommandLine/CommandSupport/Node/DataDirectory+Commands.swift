import Foundation
import Market
import NodeFiles

extension DataDirectory {
  package var absolutePath: String { URL(fileURLWithPath: path).standardizedFileURL.path }

  /// Whether commands find this node without `--data`.
  package var isStandard: Bool { absolutePath == DataDirectory.standard().absolutePath }

  /// A command for this node as the user has to type it.
  package func typed(_ words: String) -> String { "p2pnode \(words)" + (isStandard ? "" : " --data \(path.shellWord)") }
}
