import Dispatch
import Glibc
import NodeCrypto

/// Wakes the benchmark when a node has synced an entry of its own. Polling its store would take processor time and
/// SQLite's locks from the node that is measured.
///
/// It watches the note in which the node's `MachineMemory` records each such entry.
final class OwnEntrySignal: Sendable {
  private static let timeoutMilliseconds: Int32 = 30_000

  private let descriptor: Int32
  private let queue = DispatchQueue(label: "benchmarks.signal")

  init(of node: NodeID) throws {
    let path = "/dev/shm/p2pnode-\(geteuid())/\(node.hex)"
    descriptor = inotify_init1(Int32(IN_CLOEXEC))
    guard inotify_add_watch(descriptor, path, UInt32(IN_MODIFY)) >= 0 else {
      throw NodeBenchmarkError.system(call: "watching \(path)", reason: String(cString: strerror(errno)))
    }
  }

  deinit { close(descriptor) }

  /// Returns at once if there has been an entry since the last call.
  func wait() async throws {
    let hasEntry = await withCheckedContinuation { continuation in
      queue.async { continuation.resume(returning: self.readEvents()) }
    }
    guard hasEntry else { throw NodeBenchmarkError.wrong(what: "the node has stopped writing entries") }
  }

  private func readEvents() -> Bool {
    var request = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    guard poll(&request, 1, Self.timeoutMilliseconds) > 0 else { return false }
    var events = [UInt8](repeating: 0, count: 4096)
    return events.withUnsafeMutableBytes { read(descriptor, $0.baseAddress, $0.count) } > 0
  }
}
