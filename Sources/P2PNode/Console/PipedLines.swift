import Dispatch
import Glibc
import NodeAPI
import NodeConsole
import Synchronization

/// Lines of a file or pipe on standard input, as editors and Windows save them. Each is given out as soon as it is
/// complete, because a program may write the next one only after it has read the answer.
final class PipedLines: LineSource {
  private let queue = DispatchQueue(label: "p2pnode.script")
  private let reader = Mutex(LineReader(descriptor: STDIN_FILENO))

  func next(prompt: String, completion: CommandCompletion) async -> String? {
    await withCheckedContinuation { continuation in
      queue.async { continuation.resume(returning: self.reader.withLock { $0.next() }) }
    }
  }
}

/// Reads the lines of a descriptor.
struct LineReader {
  private let descriptor: Int32
  private var text = PlainText()
  /// Bytes that were read and not given out.
  private var bytes: [UInt8] = []
  private var isAtEnd = false

  init(descriptor: Int32) { self.descriptor = descriptor }

  /// The next line without its line break; nil at the end. Of a line that is longer than a command may be, it is the
  /// beginning, which is too long as well.
  mutating func next() -> String? {
    var line: [UInt8] = []
    while true {
      let end = bytes.firstIndex(of: 0x0A)
      let room = CommandParser.maximumLineBytes + 1 - line.count
      line += bytes[..<(end ?? bytes.count)].prefix(room)
      if let end {
        bytes.removeFirst(end + 1)
        break
      }
      bytes = []
      guard !isAtEnd else {
        if line.isEmpty { return nil }
        break
      }
      read()
    }
    if line.last == 0x0D { line.removeLast() }
    return String(decoding: line, as: UTF8.self)
  }

  private mutating func read() {
    var chunk = [UInt8](repeating: 0, count: 16 << 10)
    let count = Glibc.read(descriptor, &chunk, chunk.count)
    guard count >= 0 || errno != EINTR else { return }
    isAtEnd = count <= 0
    bytes = text.read(chunk.prefix(max(0, count)), isLast: isAtEnd)
  }
}
