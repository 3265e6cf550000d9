import Files
import Foundation
import NodeConsole
import SystemPackage

/// The process's standard streams.
package enum Terminal {
  /// Standard output or standard error.
  package enum Stream: Sendable {
    case output
    case error

    var descriptor: Int32 { self == .output ? STDOUT_FILENO : STDERR_FILENO }
  }

  /// Whether standard input and output are a terminal.
  package static var isInteractive: Bool { User.computer.isInteractive }

  /// Whether standard output is a terminal that can move its cursor.
  package static var takesEscapeCodes: Bool {
    isatty(STDOUT_FILENO) == 1 && !["", "dumb"].contains(ProcessInfo.processInfo.environment["TERM", default: ""])
  }

  /// Whether `stream` is a terminal with colours and `NO_COLOR` is not set (https://no-color.org).
  package static func showsColours(
    _ stream: Stream, environment: [String: String] = ProcessInfo.processInfo.environment
  ) -> Bool {
    isatty(stream.descriptor) == 1 && environment["TERM"] != "dumb" && environment["NO_COLOR", default: ""].isEmpty
  }

  /// Whether standard input can be read now, or within so many milliseconds.
  package static func hasInput(withinMs: Int32 = 0) -> Bool {
    var polled = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
    return poll(&polled, 1, withinMs) > 0
  }

  /// The terminal's size; 24 x 80 when it is unknown.
  package static var size: (rows: Int, columns: Int) { size(of: .output) }

  static func size(of stream: Stream) -> (rows: Int, columns: Int) {
    var size = winsize()
    guard ioctl(stream.descriptor, UInt(TIOCGWINSZ), &size) == 0, size.ws_row > 0, size.ws_col > 0 else {
      return (24, 80)
    }
    return (Int(size.ws_row), Int(size.ws_col))
  }

  /// The columns of standard output; nil when it is not a terminal.
  package static var width: Int? { width(of: .output) }

  /// The columns of `stream`; nil when it is not a terminal.
  package static func width(of stream: Stream) -> Int? { User.computer.columns(of: stream) }

  /// Sentences, broken between words if `stream` is a terminal.
  package static func wrapped(_ text: String, for stream: Stream) -> String {
    TextWrap.wrapped(text, to: width(of: stream))
  }

  /// Writes `text` and a line break.
  ///
  /// - Throws: when not all of it was written, because of a full disk or a closed pipe, for example.
  package static func put(_ text: String, to stream: Stream) throws(OutputError) {
    if let failure = WholeFile.write((text + "\n").utf8, to: stream.descriptor) { throw OutputError(errno: failure) }
  }

  /// Writes `text` and a line break. Reports a failure on standard error and returns false.
  package static func show(_ text: String, to stream: Stream) -> Bool {
    do throws(OutputError) {
      try put(text, to: stream)
      return true
    } catch {
      // A reader such as `head` has all that it wants.
      if error.errno != EPIPE { write("error: \(error)", to: .error) }
      return false
    }
  }

  /// Writes sentences and a line break, and ignores a failure.
  package static func write(_ text: String, to stream: Stream) { try? put(wrapped(text, for: stream), to: stream) }

  /// Writes sentences and a line break to standard output.
  package static func say(_ text: String) throws(OutputError) { try put(wrapped(text, for: .output), to: .output) }
}

/// Not all of the output was written.
package struct OutputError: Error, CustomStringConvertible {
  let errno: Int32

  package var description: String { "the output is incomplete: \(Errno(rawValue: errno))" }
}
