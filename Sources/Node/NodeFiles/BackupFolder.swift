import Files
import Foundation
import Market
import NodeAPI
import NodeCrypto
import Programs

/// A folder with daily backups. Several nodes can share one, and other files in it are left alone.
package struct BackupFolder: Hashable, Sendable {
  package struct Archive: Sendable {
    /// The beginning of its node's id.
    package let node: String
    package let path: String
  }

  /// Ends the name of an archive that is being made.
  package static let unfinishedSuffix: String = ".unfinished"
  private static let keptCount: Int = 7

  package let path: String

  package init(path: String) { self.path = path }

  package func archivePath(of node: NodeID, on date: CalendarDate) -> String {
    "\(path)/p2pnode-\(node.short())-\(date).tar.enc"
  }

  /// By node, and the oldest first.
  package func archives(withSuffix suffix: String = "") throws(FileError) -> [Archive] {
    try Folder.names(in: path).compactMap { name in
      guard let match = name.wholeMatch(of: /p2pnode-([0-9a-f]+)-\d{4}-\d\d-\d\d\.tar(?:\.enc)?(.*)/), match.2 == suffix
      else {
        return nil
      }
      return Archive(node: String(match.1), path: "\(path)/\(name)")
    }
  }

  /// Removes a node's oldest backups, and what interrupted ones have left.
  package func prune(for node: NodeID, sparing latest: String) throws {
    let earlier = try archives().filter { $0.node == node.short() && $0.path != latest }
    let hasLatest = access(latest, F_OK) == 0
    let expired = hasLatest ? earlier.dropLast(Self.keptCount - 1) : []
    let unfinished = try archives(withSuffix: Self.unfinishedSuffix).filter { $0.node == node.short() }
    for archive in expired + unfinished { try Program.remove(archive.path) }
  }
}

extension DataDirectory {
  /// The subject of the reminder to set up a worker after a restore. The other reminders have a lease's id.
  package static let workerReminder: String = "worker"

  /// The subjects about which the owner wants no more reminders after a restore.
  package var dismissedRemindersFile: StateFile<[String]> {
    StateFile(resolve("dismissed.json"), version: 1, onDamage: .setAside { _ in })
  }

  /// Names the latest backup. Inside an archive, it describes that archive.
  package var backupFile: StateFile<BackupDocument> {
    StateFile(resolve("backup.json"), version: 1, onDamage: .setAside { _ in })
  }
}
