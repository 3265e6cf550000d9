import CommandSupport
import Files
import Foundation
import NodeServer

/// Offers daily backups. Only the owner knows a folder on another disk, so `--yes` chooses none.
struct BackupQuestion {
  private static let refusal: String = "none"

  let node: ProviderNode
  let dialog: SetupDialog

  func run() async throws {
    guard try node.statedSettings()[BackupSettings.name] == nil, !dialog.acceptsDefaults else { return }
    dialog.say("If this disk dies, you need a backup to get your node and its money back. The node can make one daily.")
    let folder = try await dialog.ask("Folder for backups, on another disk", suggestion: Self.refusal) { answer in
      [Self.refusal, "no", "n"].contains(answer.lowercased()) ? nil : try checked(answer)
    }
    guard let folder else { return }
    try node.save([BackupSettings.name: folder])
    try await node.reload()
  }

  private func checked(_ answer: String) throws -> String {
    let path = URL(fileURLWithPath: answer.replacing(/^~\//, with: node.owner.home + "/")).standardizedFileURL.path
    guard !"\(path)/".hasPrefix(node.directory.path + "/") else {
      throw CommandFailure("choose a folder outside the node's directory")
    }
    try node.owner.acting {
      guard faccessat(AT_FDCWD, path + "/", W_OK, AT_EACCESS) == 0 else {
        throw FileError.unwritable(path: path, errno: errno)
      }
    }
    return path
  }
}
