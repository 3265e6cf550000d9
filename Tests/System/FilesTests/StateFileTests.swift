import Files
import Foundation
import Synchronization
import TestFiles
import Testing

@Suite("state files")
struct StateFileTests {
  private struct Counter: Codable, Equatable {
    var totalBytes: Int
  }

  private static let unusable = ["", "{", "[]", #"{"total_bytes":"7"}"#, #"{"total_bytes":7,"version":2}"#]

  private func text(_ path: String) throws -> String { String(decoding: try WholeFile.read(path), as: UTF8.self) }

  @Test("a file without a version loads, and is saved with one")
  func version() throws {
    try inTemporaryDirectory { directory in
      let file = StateFile<Counter>(directory + "/state", version: 1, onDamage: .refuse())
      #expect(try file.load() == nil)
      try WholeFile.replace(file.path, with: #"{"total_bytes":7}"#)
      #expect(try file.load() == Counter(totalBytes: 7))
      try file.save(Counter(totalBytes: 8))
      #expect(try text(file.path) == #"{"total_bytes":8,"version":1}"#)
    }
  }

  @Test("a list and a map keep their layout and their keys")
  func collections() throws {
    try inTemporaryDirectory { directory in
      let path = directory + "/state"
      try StateFile<[Int]>(path, version: 1, onDamage: .refuse()).save([7])
      #expect(try text(path) == "[7]")
      let map = StateFile<[String: Int]>(path, version: 1, onDamage: .refuse())
      try map.save(["a_b": 1, "cD": 2])
      #expect(try map.load() == ["a_b": 1, "cD": 2])
    }
  }

  @Test("a damaged or newer file is refused or set aside, and never lost", arguments: unusable)
  func damage(contents: String) throws {
    try inTemporaryDirectory { directory in
      let path = directory + "/state"
      try WholeFile.replace(path, with: contents)
      #expect(throws: FileError.self) { try StateFile<Counter>(path, version: 1, onDamage: .refuse()).load() }

      let warning = Mutex("")
      let file = StateFile<Counter>(path, version: 1, onDamage: .setAside { line in warning.withLock { $0 = line } })
      #expect(try file.load() == nil)
      try file.save(Counter(totalBytes: 0))
      let words = warning.withLock { $0.split(separator: " ") }
      let aside = String(try #require(words.last))
      #expect(try text(aside) == contents)
    }
  }

  @Test("a failed read is not damage")
  func failedRead() throws {
    try inTemporaryDirectory { directory in
      let file = StateFile<Counter>(directory, version: 1, onDamage: .setAside { Issue.record("\($0)") })
      #expect(throws: FileError.unreadable(path: directory, errno: EISDIR)) { try file.load() }
    }
  }
}
