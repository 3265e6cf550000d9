import CLinux
import Foundation
import Synchronization

/// Runs other programs, without a shell: every argument arrives as it is.
package enum Program {
  /// Why a program did not do what it should.
  package struct Failure: Error, CustomStringConvertible {
    package var program: String
    package var reason: String

    package var description: String { "\(program): \(reason)" }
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

  /// The folders in which programs are found when the environment names none.
  private static let usualFolders = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

  /// The path of an installed program; nil when there is none.
  package static func find(_ name: String) -> String? {
    if name.hasPrefix("/") { return access(name, X_OK) == 0 ? name : nil }
    // A service's path may lack the folders of the system's programs.
    let path = (ProcessInfo.processInfo.environment["PATH"] ?? "") + ":" + usualFolders
    return path.split(separator: ":").filter { $0.hasPrefix("/") }.map { "\($0)/\(name)" }.first {
      access($0, X_OK) == 0
    }
  }

  /// Runs a program to its end.
  ///
  /// - Parameter problem: asked once a second; the program is killed for what it answers.
  /// - Returns: what it wrote to standard output.
  /// - Throws: when it is not there, fails, is cancelled or takes longer than `limit`; with the last line of its error output.
  @discardableResult
  package static func run(
    _ name: String, _ arguments: [String], input: String = "", within limit: Duration = .seconds(60),
    cancellation: Cancellation? = nil, unless problem: (() -> String?)? = nil
  ) throws(Failure) -> String {
    let bytes = try output(
      of: name, arguments, input: input, within: limit, cancellation: cancellation, unless: problem)
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Removes a folder with all that is in it, except for what is mounted there.
  package static func remove(_ path: String) throws(Failure) {
    try run("rm", ["-rf", "--one-file-system", path], within: .seconds(600))
  }

  /// Like ``run(_:_:input:within:cancellation:unless:)``, for a program that writes bytes.
  package static func output(
    of name: String, _ arguments: [String], input: String = "", within limit: Duration,
    cancellation: Cancellation? = nil, unless problem: (() -> String?)? = nil
  ) throws(Failure) -> [UInt8] {
    func failure(_ reason: String) -> Failure {
      Failure(program: name.split(separator: "/").last.map(String.init) ?? name, reason: reason)
    }
    guard let path = find(name) else { throw failure("it is not installed") }
    guard let source = UnnamedFile(input), let output = UnnamedFile(), let errors = UnnamedFile() else {
      throw failure("there is no place for its output: \(String(cString: strerror(errno)))")
    }
    let child: pid_t
    switch spawn(path, arguments, streams: [source.descriptor, output.descriptor, errors.descriptor]) {
    case .success(let process): child = process
    case .failure(let error): throw failure(error.localizedDescription)
    }
    if cancellation?.enter(child) == false { kill(-child, SIGKILL) }
    let obstacle = wait(for: child, within: limit) {
      output.isTooLong || errors.isTooLong ? "it writes too much" : problem?()
    }
    if obstacle != nil { kill(-child, SIGKILL) }
    // Whoever cancels must not kill a process that has the id after this one.
    cancellation?.leave()
    var status: Int32 = 0
    while waitpid(child, &status, 0) < 0, errno == EINTR {}
    if cancellation?.isCancelled == true { throw failure("it was stopped") }
    if let obstacle { throw failure(obstacle) }
    guard status == 0 else {
      let said = String(decoding: errors.bytes.suffix(4096), as: UTF8.self).split(separator: "\n").last.map {
        String($0.prefix(500))
      }
      throw failure(said ?? "it ended with status \(status >> 8 & 0xFF)")
    }
    return output.bytes
  }

  /// Starts a program in a process group of its own with the given standard input, output and error.
  package static func spawn(_ path: String, _ arguments: [String], streams: [Int32]) -> Result<pid_t, POSIXError> {
    let argv = ([path] + arguments).map { strdup($0) } + [nil]
    var variables = ProcessInfo.processInfo.environment
    variables["PATH"] = (variables["PATH"].map { $0 + ":" } ?? "") + usualFolders
    variables["LC_ALL"] = "C.UTF-8"
    let environment = variables.map { strdup("\($0.key)=\($0.value)") } + [nil]
    defer { for text in argv + environment { free(text) } }
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    for (number, stream) in streams.enumerated() { posix_spawn_file_actions_adddup2(&actions, stream, Int32(number)) }
    // What the worker has inherited would stay open for as long as a container runs.
    linux_close_from(&actions, Int32(streams.count))
    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    // The worker may ignore or block signals that the program has to hear.
    var all = sigset_t()
    var none = sigset_t()
    sigfillset(&all)
    sigemptyset(&none)
    posix_spawnattr_setsigdefault(&attributes, &all)
    posix_spawnattr_setsigmask(&attributes, &none)
    posix_spawnattr_setflags(
      &attributes, Int16(POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK))
    var child: pid_t = 0
    let number = posix_spawn(&child, path, &actions, &attributes, argv, environment)
    guard number == 0 else { return .failure(POSIXError(POSIXErrorCode(rawValue: number) ?? .EIO)) }
    return .success(child)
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
