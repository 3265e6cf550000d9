import CLinux
import Foundation
import Synchronization
import SystemPackage

/// Runs other programs, without a shell: every argument arrives as it is.
package enum Program {
  /// Why a program failed.
  package struct Failure: Error, CustomStringConvertible {
    package var program: String
    package var reason: String
    /// The exit status, or nil if the program did not exit by itself.
    package var status: Int32?
    /// The last 4 KiB of its standard error.
    package var errorOutput: String

    fileprivate init(_ name: String, _ reason: String, status: Int32? = nil, errorOutput: String = "") {
      program = name.split(separator: "/").last.map(String.init) ?? name
      self.reason = reason
      self.status = status
      self.errorOutput = errorOutput
    }

    package var description: String { "\(program): \(reason)" }
  }

  /// How a program ended, and what it wrote.
  package struct Outcome: Sendable {
    package var exit: ProcessExit
    /// Its standard output.
    package var output: [UInt8]
    /// The last 4 KiB of its standard error.
    package var errorOutput: String
  }

  package enum PipedStream {
    case input, output
  }

  /// Ends the programs of a job that nobody wants any more.
  package final class Cancellation: Sendable {
    private struct State {
      var isCancelled = false
      var child: pid_t?
    }

    private let state = Mutex(State())

    package init() {}

    package var isCancelled: Bool { state.withLock { $0.isCancelled } }

    /// Kills what runs, and lets nothing more start.
    package func cancel() {
      state.withLock { state in
        state.isCancelled = true
        if let child = state.child { kill(-child, SIGKILL) }
      }
    }

    /// Notes the running program; false if it should not run.
    fileprivate func enter(_ child: pid_t) -> Bool {
      state.withLock { state in
        state.child = child
        return !state.isCancelled
      }
    }

    /// Forgets the program, before its process id can be another's.
    fileprivate func leave() { state.withLock { $0.child = nil } }
  }

  /// How much output is taken, unless the caller expects more.
  package static let defaultMaximumBytes = 256 << 20
  private static let errorOutputBytes = 4096

  /// Runs a program to its end.
  ///
  /// - Parameter problem: called once a second on the calling thread. If it returns a reason, the program's process
  ///   group is killed.
  /// - Returns: what the program wrote to standard output.
  /// - Throws: if the program is missing, fails, is cancelled or takes longer than `limit`.
  @discardableResult
  package static func run(
    _ name: String, _ arguments: [String], input: String = "", within limit: Duration = .seconds(60),
    cancellation: Cancellation? = nil, unless problem: (() -> String?)? = nil
  ) throws(Failure) -> String {
    let bytes = try output(
      of: name, arguments, input: Array(input.utf8), within: limit, cancellation: cancellation, unless: problem)
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Removes a folder with all that is in it, except for what is mounted there.
  package static func remove(_ path: String) throws(Failure) {
    try run("rm", ["-rf", "--one-file-system", path], within: .seconds(600))
  }

  /// The disk space that folders take.
  package static func usedBytes(in folders: String...) -> Int64 { usedBytes(in: folders) }

  /// A file with several names counts once.
  package static func usedBytes(in folders: [String]) -> Int64 {
    // du fails if a file is missing or vanishes meanwhile, but its total is still right.
    let ended = try? outcome(
      of: "du", ["--summarize", "--total", "--block-size=1", "--files0-from=-"],
      input: Array(folders.joined(separator: "\0").utf8),
      within: .seconds(300))
    let total = ended?.output.split(separator: UInt8(ascii: "\n")).last ?? []
    return Int64(String(decoding: total, as: UTF8.self).prefix(while: \.isNumber)) ?? 0
  }

  /// Like ``run(_:_:input:within:cancellation:unless:)``, for a program that writes bytes.
  package static func output(
    of name: String, _ arguments: [String], input: [UInt8] = [], within limit: Duration,
    maximumBytes: Int = defaultMaximumBytes, cancellation: Cancellation? = nil, unless problem: (() -> String?)? = nil
  ) throws(Failure) -> [UInt8] {
    let ended = try outcome(
      of: name, arguments, input: input, within: limit, maximumBytes: maximumBytes, cancellation: cancellation,
      unless: problem)
    return try successfulOutput(of: name, ended)
  }

  /// Runs a program to its end, while `body` writes its standard input or reads its standard output.
  ///
  /// - Throws: the error of `body`, unless that only found the pipe closed by a program that has failed.
  package static func run(
    _ name: String, _ arguments: [String], piping stream: PipedStream, _ body: (FileHandle) throws -> Void
  ) throws {
    guard let path = find(name) else { throw Failure(name, "it is not installed") }
    guard let errors = UnnamedFile() else { throw Failure(name, "there is no place for its output") }
    let pipe = Pipe()
    let own = stream == .input ? pipe.fileHandleForWriting : pipe.fileHandleForReading
    let its = stream == .input ? pipe.fileHandleForReading : pipe.fileHandleForWriting
    var streams = [errors.descriptor, errors.descriptor, errors.descriptor]
    streams[Int(stream == .input ? STDIN_FILENO : STDOUT_FILENO)] = its.fileDescriptor
    signal(SIGPIPE, SIG_IGN)
    let child = try spawn(path, arguments, streams: streams).get()
    try its.close()
    let work = Result { try body(own) }
    try own.close()
    let exit = ProcessExit.reap(child) ?? .signal(SIGKILL)
    if case .failure(let error) = work, ((error as? CocoaError)?.underlying as? POSIXError)?.code != .EPIPE {
      throw error
    }
    let errorOutput = String(decoding: errors.suffix(errorOutputBytes), as: UTF8.self)
    _ = try successfulOutput(of: name, Outcome(exit: exit, output: [], errorOutput: errorOutput))
  }

  private static func successfulOutput(of name: String, _ ended: Outcome) throws(Failure) -> [UInt8] {
    switch ended.exit {
    case .status(0):
      return ended.output
    case .status(let status):
      let lastLine = ended.errorOutput.split(whereSeparator: \.isNewline).last.map { String($0.prefix(500)) }
      throw Failure(name, lastLine ?? "it ended with \(ended.exit)", status: status, errorOutput: ended.errorOutput)
    case .signal:
      // What a killed program wrote last rarely says why it died.
      throw Failure(name, "it was killed by \(ended.exit)", errorOutput: ended.errorOutput)
    }
  }

  /// Like ``output(of:_:input:within:cancellation:unless:)``, for a caller that judges the exit status itself.
  ///
  /// - Parameter maximumBytes: the most that the program may write to either stream.
  /// - Throws: if the program did not start, wrote too much, or had to be stopped.
  package static func outcome(
    of name: String, _ arguments: [String], input: [UInt8] = [], within limit: Duration,
    maximumBytes: Int = defaultMaximumBytes, cancellation: Cancellation? = nil, unless problem: (() -> String?)? = nil
  ) throws(Failure) -> Outcome {
    guard let path = find(name) else { throw Failure(name, "it is not installed") }
    guard cancellation?.isCancelled != true else { throw Failure(name, "it was stopped") }
    guard let source = UnnamedFile(input), let output = UnnamedFile(), let errors = UnnamedFile() else {
      throw Failure(name, "there is no place for its output: \(Errno(rawValue: errno))")
    }
    func excess() -> String? {
      max(output.size, errors.size) > maximumBytes ? "it wrote more than \(maximumBytes) bytes" : nil
    }

    let child: pid_t
    // A release build could otherwise close the input file before the child has it.
    defer { withExtendedLifetime(source) {} }
    switch spawn(path, arguments, streams: [source.descriptor, output.descriptor, errors.descriptor]) {
    case .success(let process): child = process
    case .failure(let error): throw Failure(name, "it did not start: \(Errno(rawValue: error.code.rawValue))")
    }
    if cancellation?.enter(child) == false { kill(-child, SIGKILL) }
    let obstacle = wait(for: child, within: limit) { excess() ?? problem?() }
    if obstacle != nil { kill(-child, SIGKILL) }
    // Once the child is reaped, a cancellation could hit another process with its id.
    cancellation?.leave()
    let exit = ProcessExit.reap(child)

    let errorOutput = String(decoding: errors.suffix(errorOutputBytes), as: UTF8.self)
    let stopReason = cancellation?.isCancelled == true ? "it was stopped" : obstacle ?? excess()
    if let stopReason { throw Failure(name, stopReason, errorOutput: errorOutput) }
    guard let exit else { throw Failure(name, "its exit status is unknown", errorOutput: errorOutput) }
    return Outcome(exit: exit, output: output.suffix(maximumBytes), errorOutput: errorOutput)
  }

  /// Waits until a child has ended, without collecting it.
  ///
  /// - Returns: why it should not go on; nil when it has ended.
  private static func wait(for child: pid_t, within limit: Duration, unless problem: () -> String?) -> String? {
    let deadline = ContinuousClock.now + limit
    let process = linux_open_process(child)
    guard process >= 0 else { return nil }
    defer { close(process) }
    while true {
      let left = (deadline - ContinuousClock.now) / .milliseconds(1)
      guard left > 0 else { return "it did not end within \(limit.components.seconds) s" }
      var descriptor = pollfd(fd: process, events: Int16(POLLIN), revents: 0)
      if poll(&descriptor, 1, Int32(min(left.rounded(.up), 1000))) > 0 { return nil }
      if let problem = problem() { return problem }
    }
  }
}
