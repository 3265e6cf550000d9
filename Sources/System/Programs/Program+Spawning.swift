import CLinux
import Foundation

// This is written on posix_spawn because swift-subprocess does not fit here:
// - It starts every child from one thread of its own. A child inherits that thread's network namespace, not the
//   caller's, and the worker has threads that have joined a lease's network.
// - It is async only and reaps the child itself. Callers of `spawn` are synchronous and keep the process id.
extension Program {
  /// Searched after `PATH`, since a service's `PATH` may lack the system's folders.
  private static let usualFolders = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

  /// This process's environment with a complete `PATH`, and a locale in which programs' output can be parsed.
  package static var standardEnvironment: [String: String] {
    var variables = ProcessInfo.processInfo.environment
    variables["PATH"] = (variables["PATH"].map { $0 + ":" } ?? "") + usualFolders
    variables["LC_ALL"] = "C.UTF-8"
    return variables
  }

  /// The path of this program. After an upgrade, the new version is there.
  ///
  /// A program that runs for long has to read it at its start, because pip renames the old folder before deleting it.
  package static let ownPath: String = {
    let path = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? "p2pnode"
    // Linux appends this once the file has been replaced.
    let mark = " (deleted)"
    return path.hasSuffix(mark) ? String(path.dropLast(mark.count)) : path
  }()

  /// The path of an installed program, or nil if there is none.
  package static func find(_ name: String) -> String? {
    if name.hasPrefix("/") { return access(name, X_OK) == 0 ? name : nil }
    let path = (ProcessInfo.processInfo.environment["PATH"] ?? "") + ":" + usualFolders
    // An empty or relative entry would run a program from the working directory.
    let folders = path.split(separator: ":").filter { $0.hasPrefix("/") }
    return folders.map { "\($0)/\(name)" }.first { access($0, X_OK) == 0 }
  }

  /// Starts a program with default signal handling and no descriptors but `streams`. The caller must reap it.
  ///
  /// - Parameters:
  ///   - streams: its standard input, output and error.
  ///   - inOwnGroup: whether it leads a new process group, which can be killed as a whole and which ^C does not reach.
  package static func spawn(
    _ path: String, _ arguments: [String], streams: [Int32], environment: [String: String] = standardEnvironment,
    inOwnGroup: Bool = true
  ) -> Result<pid_t, POSIXError> {
    let argv = ([path] + arguments).map { strdup($0) } + [nil]
    let envp = environment.map { strdup("\($0.key)=\($0.value)") } + [nil]
    defer { for text in argv + envp { free(text) } }

    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    for (number, stream) in streams.enumerated() { posix_spawn_file_actions_adddup2(&actions, stream, Int32(number)) }
    // A descriptor that leaked to a container's monitor would stay open for as long as the container runs.
    linux_close_from(&actions, Int32(streams.count))

    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    // This process may ignore or block signals that the program needs to receive.
    var all = sigset_t()
    var none = sigset_t()
    sigfillset(&all)
    sigemptyset(&none)
    posix_spawnattr_setsigdefault(&attributes, &all)
    posix_spawnattr_setsigmask(&attributes, &none)
    let groupFlag = inOwnGroup ? POSIX_SPAWN_SETPGROUP : 0
    posix_spawnattr_setflags(&attributes, Int16(groupFlag | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK))

    var child: pid_t = 0
    let number = posix_spawn(&child, path, &actions, &attributes, argv, envp)
    guard number == 0 else { return .failure(POSIXError(POSIXErrorCode(rawValue: number) ?? .EIO)) }
    return .success(child)
  }
}
