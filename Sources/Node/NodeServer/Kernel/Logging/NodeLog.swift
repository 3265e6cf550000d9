import Glibc
import Logging
import Synchronization

/// The node's log: the one output of all loggers, with one level that can change while the node runs.
package final class NodeLog: Sendable {
  /// The format of the lines.
  package let format: NodeSettings.LogFormat
  /// The node's clock, which exists before the node so that the first lines have its time too.
  let clock = NodeClock()
  let output: LogOutput
  private let levelIndex: Atomic<Int>

  package init(level: Logger.Level, format: NodeSettings.LogFormat, instruments: NodeInstruments) {
    self.format = format
    levelIndex = Atomic(Self.index(of: level))
    output = LogOutput(
      descriptor: STDERR_FILENO, droppedLines: instruments.logLinesDropped,
      notice: { [clock] count in
        LogLine(
          .warning, "log lines were dropped because the log's reader is too slow", ["count": "\(count)"],
          at: clock.now
        ).text(format)
      })
  }

  /// The format that suits standard error: text on a terminal, JSON lines otherwise.
  package static var fittingFormat: NodeSettings.LogFormat { isatty(STDERR_FILENO) == 1 ? .human : .json }

  /// The least level that is logged.
  var level: Logger.Level {
    get { Logger.Level.allCases[levelIndex.load(ordering: .relaxed)] }
    set { levelIndex.store(Self.index(of: newValue), ordering: .relaxed) }
  }

  /// A logger that writes here.
  func logger() -> Logger {
    Logger(label: "p2pnode") { [self] _ in NodeLogHandler(log: self) }
  }

  /// Writes a line of any level.
  package func write(_ level: Logger.Level, _ message: String, _ metadata: Logger.Metadata = [:]) {
    output.write(LogLine(level, message, metadata, at: clock.now).text(format))
  }

  /// Waits until the lines so far are written, at most a second.
  package func flush() { output.flush() }

  private static func index(of level: Logger.Level) -> Int { Logger.Level.allCases.firstIndex(of: level) ?? 0 }
}

/// Writes to a ``NodeLog``.
struct NodeLogHandler: LogHandler {
  let log: NodeLog
  var metadata: Logger.Metadata = [:]
  var metadataProvider: Logger.MetadataProvider?
  /// This logger's own least level, which applies in addition to the log's.
  var floor = Logger.Level.trace

  var logLevel: Logger.Level {
    get { max(floor, log.level) }
    set { floor = newValue }
  }

  subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }

  func log(event: LogEvent) {
    var all = metadata
    if let provided = metadataProvider?.get() { all.merge(provided) { $1 } }
    if let given = event.metadata { all.merge(given) { $1 } }
    if let error = event.error { all["error"] = "\(error)" }
    log.write(event.level, "\(event.message)", all)
  }
}
