import Dispatch
import NodeConsole
import Synchronization

/// A source of lines for the console.
protocol LineSource: Sendable {
  /// The next line without its line break; nil at the end.
  func next(prompt: String, completion: CommandCompletion) async -> String?
}

/// Lines that a user types. libedit blocks until a line is complete, so it runs on a separate queue.
final class EditedLines: LineSource {
  private let queue = DispatchQueue(label: "p2pnode.console")
  private let editor: Mutex<LineEditor>
  private let feed: ConsoleFeed

  /// Lines from the terminal, with the notices of `feed`; nil when libedit cannot use the terminal.
  init?(historyPath: String, feed: ConsoleFeed) {
    guard let editor = LineEditor(historyPath: historyPath, feed: feed) else { return nil }
    self.editor = Mutex(editor)
    self.feed = feed
  }

  func next(prompt: String, completion: CommandCompletion) async -> String? {
    feed.completion = completion
    return await withCheckedContinuation { continuation in
      queue.async { continuation.resume(returning: self.editor.withLock { $0.readLine(prompt: prompt) }) }
    }
  }
}
