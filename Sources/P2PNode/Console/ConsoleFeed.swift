import CommandSupport
import NodeAPI
import NodeConsole
import Synchronization

/// Information for the console while a line is being typed: notices to show, the desk, the preview of an order, and
/// completions for the Tab key.
final class ConsoleFeed: Sendable {
  /// The most notices that wait; older ones are dropped.
  static let maximumNotices = 100

  /// Makes the lines of the desk for a terminal.
  typealias Panes = @Sendable (_ rows: Int, _ columns: Int) -> [String]

  private struct State {
    var notices: [String] = []
    var completion = CommandCompletion()
    var desk: DeskCommand = .close
    var panes: Panes?
    var outputRows: Int = 0
    var typed: String = ""
    var typingListener: AsyncStream<String>.Continuation?
    var preview: StyledLine?
    var wasInterrupted: Bool = false
  }

  private let state = Mutex(State())
  private let pipe = WakePipe()

  /// A descriptor that is readable while there may be notices.
  var descriptor: Int32 { pipe.descriptor }

  /// The completions for the Tab key.
  var completion: CommandCompletion {
    get { state.withLock { $0.completion } }
    set {
      state.withLock { state in
        let nodes = state.completion.nodes
        state.completion = newValue
        state.completion.nodes = nodes
      }
    }
  }

  /// The last command about the desk.
  var desk: DeskCommand {
    get { state.withLock { $0.desk } }
    set { state.withLock { $0.desk = newValue } }
  }

  /// Replaces the desk's panes, unless the task that has made them is cancelled.
  func show(_ panes: Panes?) {
    state.withLock { if !Task.isCancelled { $0.panes = panes } }
    pipe.wake()
  }

  /// Notes how many rows the last command has printed.
  func note(outputRows: Int) { state.withLock { $0.outputRows = outputRows } }

  /// The lines above the prompt. The desk keeps a line for the preview, so that typing does not move it. It folds into that
  /// line rather than push the last command's output off the screen.
  func area(rows: Int, columns: Int) -> [String] {
    let (panes, preview, outputRows) = state.withLock { ($0.panes, $0.preview, $0.outputRows) }
    let colours = Terminal.showsColours(.output)
    let line = preview?.rendered(width: columns, colours: colours)
    guard let panes else { return line.map { [$0] } ?? [] }
    let desk = panes(rows, columns) + [line ?? ""]
    guard outputRows + desk.count >= rows, outputRows > 0 else { return desk }
    return [line ?? StyledLine("── Press Enter to see the desk.", .dim).rendered(width: columns, colours: colours)]
  }

  /// The line that is being typed, after each change. There is one listener at a time.
  func typedLines() -> AsyncStream<String> {
    let (lines, listener) = AsyncStream<String>.makeStream(bufferingPolicy: .bufferingNewest(1))
    state.withLock { $0.typingListener = listener }
    return lines
  }

  func note(typed line: String) {
    state.withLock { state in
      guard exchange(&state.typed, with: line) != line else { return }
      if line.isEmpty { state.preview = nil }
      state.typingListener?.yield(line)
    }
  }

  var typed: String { state.withLock { $0.typed } }

  /// Shows a preview, unless its line has changed meanwhile.
  func show(_ preview: StyledLine?, of line: String) {
    state.withLock { if $0.typed == line { $0.preview = preview } }
    pipe.wake()
  }

  func note(_ nodes: [NodeNameDocument]) { state.withLock { $0.completion.nodes = nodes } }

  /// Notes that ^C has cancelled a command, after which no more pasted lines should run.
  func noteInterruption() { state.withLock { $0.wasInterrupted = true } }

  func takeInterruption() -> Bool { state.withLock { exchange(&$0.wasInterrupted, with: false) } }

  /// Shows a line above the one that is being typed, or above the next one.
  func post(_ notice: String) {
    state.withLock {
      $0.notices.append(notice)
      if $0.notices.count > Self.maximumNotices { $0.notices.removeFirst() }
    }
    pipe.wake()
  }

  /// Takes the notices that have not been shown yet.
  func takeNotices() -> [String] {
    pipe.clear()
    return state.withLock { exchange(&$0.notices, with: []) }
  }

  /// Offers one of our orders for completion as long as it is open.
  func note(_ order: OrderDocument) { state.withLock { $0.completion.note(order) } }

  /// Offers a lease for completion until it is over.
  func note(_ lease: LeaseDocument) { state.withLock { $0.completion.note(lease) } }
}
