import Files
import Store
import TestFiles
import Testing

@Suite("copying a store")
struct SnapshotTests {
  @Test("the copy is one file, with what was written before the snapshot and nothing after it")
  func instant() throws {
    try inTemporaryDirectory { directory in
      let store = try EntryStore(in: directory)
      try store.append([entry(1, 1)])
      let folder = directory + "/copy"
      try Folder.create(folder)
      #expect(try !EntryStore.copy(from: store.path, to: folder + "/declined", if: { false }))

      let isCopied = try EntryStore.copy(from: store.path, to: folder + "/feeds.sqlite") {
        try store.append([entry(1, 2)])
        return true
      }
      #expect(isCopied)
      #expect(try Folder.names(in: folder) == ["feeds.sqlite"])
      #expect(try EntryStore(in: folder).allEntries() == [entry(1, 1)])
    }
  }
}
