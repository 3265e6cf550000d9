import Dispatch
import Files
import Glibc
import Metrics
import Synchronization

/// Writes log lines to a stream on a separate queue, so that a slow reader of the log does not delay the node. Lines
/// that do not fit are dropped and counted, and a later line reports how many.
final class LogOutput: Sendable {
  /// The most bytes that wait.
  static let maximumBytes = 1 << 20
  /// How long ``flush()`` waits for the reader.
  private static let flushSeconds = 1

  private struct State {
    var bytes: [UInt8] = []
    var dropped = 0
    var isScheduled = false
  }

  private let descriptor: Int32
  private let state = Mutex(State())
  private let queue = DispatchQueue(label: "p2pnode.log")
  private let droppedLines: Counter
  private let notice: @Sendable (Int) -> String

  /// - Parameters:
  ///   - descriptor: the stream.
  ///   - droppedLines: counts the dropped lines.
  ///   - notice: the line that reports how many were dropped.
  init(descriptor: Int32, droppedLines: Counter, notice: @escaping @Sendable (Int) -> String) {
    self.descriptor = descriptor
    self.droppedLines = droppedLines
    self.notice = notice
  }

  var waitingBytes: Int { state.withLock { $0.bytes.count } }

  /// Queues a line, without a line break at its end.
  func write(_ line: String) {
    let (isDropped, mustStart) = state.withLock { state in
      guard state.bytes.count + line.utf8.count < Self.maximumBytes else {
        state.dropped += 1
        return (true, false)
      }
      if state.dropped > 0 {
        state.bytes += Array(notice(state.dropped).utf8) + [0x0A]
        state.dropped = 0
      }
      state.bytes += Array(line.utf8) + [0x0A]
      return (false, !exchange(&state.isScheduled, with: true))
    }
    if isDropped { droppedLines.increment() }
    if mustStart { queue.async { self.drain() } }
  }

  /// Waits until the queued lines are written, at most a second.
  func flush() {
    let done = DispatchSemaphore(value: 0)
    queue.async { done.signal() }
    _ = done.wait(timeout: .now() + .seconds(Self.flushSeconds))
  }

  private func drain() {
    while true {
      let bytes = state.withLock { state in
        state.isScheduled = !state.bytes.isEmpty
        return exchange(&state.bytes, with: [])
      }
      guard !bytes.isEmpty else { return }
      // A failure means that the reader has gone, so there is nobody to report it to.
      _ = WholeFile.write(bytes, to: descriptor)
    }
  }
}
