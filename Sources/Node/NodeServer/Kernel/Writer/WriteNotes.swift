import Logging
import NodeCore
import NodeCrypto
import NodeFiles
import Store

/// Notes to which file the node writes its feed, so that a copy is known as such; and logs why the node writes nothing.
///
/// Used on the runtime's queue alone.
final class WriteNotes {
  private let own: NodeID
  private let directory: DataDirectory
  private let memory: MachineMemory
  private let logger: Logger
  /// Whether the file is noted.
  private var hasNoted = false
  /// Why the node writes nothing, as it was last logged.
  private var logged: WriteObstacle?

  init(own: NodeID, directory: DataDirectory, memory: MachineMemory, logger: Logger) {
    self.own = own
    self.directory = directory
    self.memory = memory
    self.logger = logger
  }

  /// Follows the core.
  ///
  /// - Parameters:
  ///   - isFeedEndKnown: whether the node writes to its feed from now on.
  ///   - obstacle: why it writes nothing.
  func follow(isFeedEndKnown: Bool, obstacle: WriteObstacle?, writer: StoreWriter) {
    if isFeedEndKnown, !hasNoted {
      hasNoted = true
      writer.afterCommits { [own, directory, memory, logger] store in
        do {
          try store.noteWrittenFile()
          memory.begin(path: store.path, sequence: try store.lastEntry(of: own)?.sequence ?? 0)
          IdentityFile.noteUsed(inDirectory: directory.path)
        } catch {
          logger.warning("could not record which database the node writes to", metadata: ["error": "\(error)"])
        }
      }
    }
    // The obstacle comes and goes as peers connect, but the node writes nothing until it knows the end.
    let isStillWaiting = obstacle == nil && !isFeedEndKnown
    guard obstacle?.name != logged?.name, !isStillWaiting else { return }
    logged = obstacle
    if let obstacle {
      logger.warning("\(obstacle)")
    } else {
      logger.notice("the node is writing to its feed again")
    }
  }
}
