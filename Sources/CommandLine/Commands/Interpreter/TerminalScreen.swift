import CommandSupport
import Dispatch
import Foundation
import NodeAPI
import NodeConsole
import Synchronization

/// The terminal's alternate screen as a ``LiveScreen``, which restores the former text at the end. q and ^C leave it.
final class TerminalScreen: LiveScreen {
  /// The shortest and the longest time between two updates.
  private static let shortestPause = Duration.milliseconds(100)
  private static let longestPause = Duration.seconds(1)
  /// q, Q and ^C.
  private static let leavingKeys: [UInt8] = [0x71, 0x51, 0x03]

  /// Whether the text may have changed.
  private final class Signal: Sendable {
    private let hasChanged = Atomic(true)

    func change() { hasChanged.store(true, ordering: .releasing) }

    /// Whether there was a change since the last call.
    func take() -> Bool { hasChanged.exchange(false, ordering: .acquiring) }
  }

  func show(
    title: String, changes: @escaping @Sendable (@escaping @Sendable () -> Void) async -> Void,
    frame: @escaping @Sendable (_ rows: Int) async -> String
  ) async {
    let signal = Signal()
    guard let takenOver = TakenTerminal() else { return }
    let watching = Task {
      await withTaskGroup(of: Void.self) { group in
        group.addTask { await changes { signal.change() } }
        await draw(title: title, on: takenOver, signal: signal, frame: frame)
        group.cancelAll()
      }
    }
    // The user can leave at once, even while a request to the node is waiting.
    let keyQueue = DispatchQueue(label: "p2pnode.keys")
    let wake = WakePipe()
    keyQueue.async {
      while let key = wake.nextInputByte() {
        if Self.leavingKeys.contains(key) { watching.cancel() } else { signal.change() }
      }
      watching.cancel()
    }
    await withTaskCancellationHandler {
      await watching.value
    } onCancel: {
      watching.cancel()
    }
    // Later keys are left to the console.
    wake.wake()
    keyQueue.sync {}
    takenOver.giveBack()
  }

  private func draw(
    title: String, on terminal: TakenTerminal, signal: Signal, frame: @Sendable (_ rows: Int) async -> String
  ) async {
    var drawn: ContinuousClock.Instant?
    while !Task.isCancelled {
      let now = ContinuousClock.now
      if signal.take() || drawn.map({ now - $0 >= Self.longestPause }) ?? true {
        drawn = now
        let rows = max(3, Terminal.size.rows)
        let text = await frame(rows - 2)
        guard !Task.isCancelled else { return }
        terminal.write(Self.screen(title: title, text: text, rows: rows))
      }
      try? await Task.sleep(for: Self.shortestPause)
    }
  }

  /// The characters that draw a screen over the former one without clearing it first, which would flicker.
  private static func screen(title: String, text: String, rows: Int) -> String {
    let colours = Terminal.showsColours(.output)
    let head = TextStyle.bold.apply(to: TerminalText.clean(title), colours: colours)
    let help = TextStyle.dim.apply(to: "q leaves", colours: colours)
    let lines =
      ["\(head)  \(help)", ""] + text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    // Each line is erased first. After a full line the cursor is on its last character, which would be erased too.
    let filled = (lines + Array(repeating: "", count: rows)).prefix(rows)
    return "\u{1B}[H" + filled.map { "\u{1B}[K" + $0 }.joined(separator: "\r\n")
  }
}

/// The terminal while a ``TerminalScreen`` uses it: alternate screen, no echo, single keys instead of lines, no signals
/// from keys. It is restored also when a signal ends the process. Signals that have a handler, as ^C has in the
/// console, keep it.
private final class TakenTerminal: Sendable {
  private static let enter = "\u{1B}[?1049h\u{1B}[?25l\u{1B}[?7l\u{1B}[H\u{1B}[2J"
  private static let leave = "\u{1B}[?7h\u{1B}[?25h\u{1B}[?1049l"

  /// The terminal's output. A lock keeps the drawing thread from writing after another has restored the terminal.
  private final class Output: Sendable {
    private let before: termios
    private let isTaken = Mutex(true)

    init(before: termios) { self.before = before }

    /// Writes, unless the terminal was restored.
    func write(_ text: String) { isTaken.withLock { if $0 { Self.put(text) } } }

    /// Restores the terminal.
    func giveBack() {
      isTaken.withLock { isTaken in
        guard isTaken else { return }
        isTaken = false
        Self.put(TakenTerminal.leave)
        var settings = before
        tcsetattr(STDIN_FILENO, TCSADRAIN, &settings)
      }
    }

    private static func put(_ text: String) { try? FileHandle.standardOutput.write(contentsOf: Data(text.utf8)) }
  }

  private let output: Output
  private let signals: [Int32]
  // Dispatch's types are not marked Sendable. The sources never change, and their functions may be called from any
  // thread.
  private nonisolated(unsafe) let sources: [any DispatchSourceSignal]

  /// Takes over the terminal; nil when standard input is not one.
  init?() {
    var settings = termios()
    guard tcgetattr(STDIN_FILENO, &settings) == 0 else { return nil }
    let output = Output(before: settings)
    self.output = output
    signals = [SIGTERM, SIGHUP, SIGINT, SIGQUIT].filter { number in
      var action = sigaction()
      return sigaction(number, nil, &action) == 0 && action.__sigaction_handler.sa_handler == nil
    }
    sources = signals.map { number in
      signal(number, SIG_IGN)
      let source = DispatchSource.makeSignalSource(signal: number, queue: .global())
      source.setEventHandler {
        output.giveBack()
        signal(number, SIG_DFL)
        kill(getpid(), number)
      }
      source.activate()
      return source
    }
    settings.c_lflag &= ~tcflag_t(ICANON | ECHO | ISIG)
    tcsetattr(STDIN_FILENO, TCSADRAIN, &settings)
    output.write(Self.enter)
  }

  func giveBack() {
    for source in sources { source.cancel() }
    for number in signals { signal(number, SIG_DFL) }
    output.giveBack()
  }

  func write(_ text: String) { output.write(text) }
}
