import Foundation
import NodeCrypto

/// Wakes the benchmark when a node has synced an entry of its own. Polling its store would take processor time and
/// SQLite's locks from the node that is measured.
///
/// It watches the note in which the node's `MachineMemory` records each such entry, as earlier releases do too.
final class OwnEntrySignal {
  private static let timeoutMilliseconds: Int32 = 30_000
  /// The position of the sequence among the words of the note.
  private static let sequenceField = 3

  private let note: Int32
  private let watch: Int32
  private var buffer = [UInt8](repeating: 0, count: 1024)

  init(of node: NodeID) throws {
    let path = "/dev/shm/p2pnode-\(geteuid())/\(node.hex)"
    note = try NodeBenchmarkError.check("opening \(path)", open(path, O_RDONLY | O_CLOEXEC))
    watch = inotify_init1(Int32(IN_CLOEXEC))
    try NodeBenchmarkError.check("watching \(path)", inotify_add_watch(watch, path, UInt32(IN_MODIFY)))
  }

  deinit {
    close(note)
    close(watch)
  }

  /// The sequence of the node's latest entry on disk.
  func sequence() throws -> UInt64 {
    let count = try NodeBenchmarkError.check("pread", pread(note, &buffer, buffer.count, 0))
    let word = buffer.prefix(count).split(separator: UInt8(ascii: " ")).dropFirst(Self.sequenceField).first
    return word.flatMap { UInt64(String(decoding: $0, as: UTF8.self)) } ?? 0
  }

  /// Blocks until the entry with this sequence is on disk.
  func wait(for wanted: UInt64) throws {
    while try sequence() < wanted {
      var request = pollfd(fd: watch, events: Int16(POLLIN), revents: 0)
      guard poll(&request, 1, Self.timeoutMilliseconds) > 0, read(watch, &buffer, buffer.count) > 0 else {
        throw NodeBenchmarkError.wrong(what: "the node has stopped writing entries")
      }
    }
  }
}
