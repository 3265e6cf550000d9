import Foundation
import GRDB
import Store
import TestFiles
import Testing

@Suite("a store and other versions of the program")
struct StoreVersionTests {
  private func closedStore(in directory: String) throws -> String {
    let store = try EntryStore(in: directory)
    try store.append([entry(1, 1)])
    try store.close()
    return store.path
  }

  @Test("the store of a later version is refused, and stays as it is")
  func later() throws {
    try inTemporaryDirectory { directory in
      let path = try closedStore(in: directory)
      let file = try DatabaseQueue(path: path)
      try file.write { try $0.execute(sql: "INSERT INTO grdb_migrations VALUES ('99 later')") }
      try file.close()
      let before = try Data(contentsOf: URL(fileURLWithPath: path))
      #expect(throws: StoreError.laterVersion(path: path)) { try EntryStore(in: directory) }
      #expect(try Data(contentsOf: URL(fileURLWithPath: path)) == before)
    }
  }

  @Test("the first write of the versions up to 0.3.0 fails, with the version that is needed")
  func earlier() throws {
    try inTemporaryDirectory { directory in
      let file = try DatabaseQueue(path: try closedStore(in: directory))
      let error = #expect(throws: DatabaseError.self) {
        try file.write {
          try $0.execute(sql: "INSERT OR IGNORE INTO owner (id, network, node) VALUES (1, x'01', x'02')")
        }
      }
      #expect(error?.message?.contains("0.4.0") == true)
    }
  }

  @Test("a store knows whether it was closed, and so has all that its node held")
  func leftOpen() throws {
    try inTemporaryDirectory { directory in
      _ = try closedStore(in: directory)
      let running = try EntryStore(in: directory)
      #expect(!running.wasLeftOpen)
      try running.append([entry(1, 2)])
      #expect(try EntryStore(in: directory).wasLeftOpen)
      try running.close()
    }
  }
}
