import Foundation
import Programs
import Synchronization

/// A child process that runs beside its owner, who can signal it and see whether it has ended.
///
/// It is not built on swift-subprocess, whose children live only for the length of an async call.
public final class ChildProcess: Sendable {
  /// How a process ended.
  public typealias Exit = ProcessExit

  /// Where standard input comes from.
  public enum Input: Sendable {
    /// A pipe that this process holds open, so the child's input ends however this process ends. The child gets its own
    /// process group, which ^C in the terminal does not reach.
    case pipe
    /// The file at this path. The child stays in this process's group, so that ^C ends both.
    case file(String)
  }

  private struct State {
    var exit: Exit?
    var inputWriter: FileHandle?
  }

  /// The process's id.
  public let identifier: pid_t
  private let state: Mutex<State>

  /// Starts a process. It keeps running when this object is no longer referenced.
  ///
  /// - Parameter error: where standard error goes, if not to `output`.
  public init(
    executable: String, arguments: [String], environment: [String: String], input: Input = .pipe, output: FileHandle,
    error: FileHandle? = nil
  ) throws(ProcessError) {
    let reader: FileHandle
    var writer: FileHandle?
    switch input {
    case .pipe:
      let pipe = Pipe()
      reader = pipe.fileHandleForReading
      writer = pipe.fileHandleForWriting
      // If another process inherited this end, the child's input would never end.
      _ = fcntl(pipe.fileHandleForWriting.fileDescriptor, F_SETFD, FD_CLOEXEC)
    case .file(let path):
      reader = try Self.open(path, O_RDONLY)
    }
    defer { try? reader.close() }
    // Foundation's null device has no descriptor.
    let output = output === FileHandle.nullDevice ? try Self.open("/dev/null", O_WRONLY) : output
    let streams = [reader, output, error ?? output]
    let started = withExtendedLifetime(streams) {
      Program.spawn(
        executable, arguments, streams: streams.map(\.fileDescriptor), environment: environment,
        inOwnGroup: writer != nil)
    }
    switch started {
    case .success(let child): identifier = child
    case .failure(let error):
      throw .spawn(executable: executable, reason: String(cString: strerror(error.code.rawValue)))
    }
    state = Mutex(State(inputWriter: writer))
    Thread.detachNewThread { self.reap() }
  }

  /// Starts a process whose standard output and error go into a pipe, and closes this process's copy of the writing end.
  public convenience init(
    executable: String, arguments: [String], environment: [String: String], output: Pipe
  ) throws(ProcessError) {
    try self.init(
      executable: executable, arguments: arguments, environment: environment, output: output.fileHandleForWriting)
    try? output.fileHandleForWriting.close()
  }

  /// Starts a process whose standard output and error are appended to the files at these paths.
  public convenience init(
    executable: String, arguments: [String], environment: [String: String], input: Input, output: String, error: String
  ) throws(ProcessError) {
    try self.init(
      executable: executable, arguments: arguments, environment: environment, input: input,
      output: try ProcessLog(path: output).open(), error: try ProcessLog(path: error).open())
  }

  /// How the process ended; nil while it runs.
  public var exit: Exit? { state.withLock { $0.exit } }

  /// Writes a line to the process's standard input.
  public func write(line: String) throws {
    try state.withLock { try $0.inputWriter?.write(contentsOf: Data((line + "\n").utf8)) }
  }

  /// Ends the process's standard input.
  public func closeInput() {
    state.withLock { state in
      try? state.inputWriter?.close()
      state.inputWriter = nil
    }
  }

  /// Sends `signal`, unless the process has ended and its id may have been reused.
  public func send(_ signal: Int32) {
    state.withLock { state in
      if state.exit == nil { _ = kill(identifier, signal) }
    }
  }

  /// Waits until the process ends, at most for `limit`. Cancellation does not end the wait.
  public func waitForExit(atMost limit: Duration) async -> Exit? {
    let deadline = ContinuousClock.now + limit
    while exit == nil, ContinuousClock.now < deadline {
      // A separate task, which is not cancelled with this one.
      await Task { try? await Task.sleep(for: .milliseconds(20)) }.value
    }
    return exit
  }

  /// Blocks until the process ends. It is reaped under the lock, so `send` never uses an id that has been freed.
  private func reap() {
    var information = siginfo_t()
    while waitid(P_PID, id_t(identifier), &information, WEXITED | WNOWAIT) < 0, errno == EINTR {}
    state.withLock { $0.exit = ProcessExit.reap(identifier) }
    closeInput()
  }

  private static func open(_ path: String, _ flags: Int32) throws(ProcessError) -> FileHandle {
    let descriptor = Glibc.open(path, flags | O_CLOEXEC)
    guard descriptor >= 0 else { throw .system("open", path: path, reason: String(cString: strerror(errno))) }
    return FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
  }
}
