import NodeCore
import NodeCrypto
import NodeFiles
import Store

extension StoreOrigin {
  /// Finds out what is known of a node's store on this machine, before any peer is asked.
  init(of store: EntryStore, node: NodeID, in directory: DataDirectory, memory: MachineMemory) throws {
    if IdentityFile.isNew(inDirectory: directory.path) {
      self = .latest
    } else if let note = memory.remembered {
      let isLatest = note.file == FileBirth(path: store.path)
      self = try isLatest && store.lastEntry(of: node)?.sequence ?? 0 >= note.sequence ? .latest : .copied
    } else if try store.isWrittenFile() {
      // After a restart of the machine, its whole disk may have been put back. That matters only if others have the feed.
      self = try store.hasMetOthers() ? .original : .latest
    } else {
      self = .copied
    }
  }
}
