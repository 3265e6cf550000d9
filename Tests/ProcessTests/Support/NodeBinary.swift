import Foundation
import NodeProcesses

/// The `p2pnode` executable under test.
enum NodeBinary {
  /// The path in `P2PNODE_BINARY`, or the executable beside the test bundle.
  static let path: String = {
    if let path = ProcessInfo.processInfo.environment["P2PNODE_BINARY"] { return path }
    let bundle =
      (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? CommandLine.arguments[0]
    return URL(fileURLWithPath: bundle).deletingLastPathComponent().appendingPathComponent("p2pnode").path
  }()

  /// Whether it is a release build.
  static let isOptimized = path.contains("/release/")

  /// The environment of child processes: this one's without the node's variables, which could change results.
  static let environment = ProcessInfo.processInfo.environment.filter { !$0.key.hasPrefix("P2PNODE_") }

  /// Runs a command to its end and returns what it printed.
  ///
  /// - Parameters:
  ///   - environment: on top of ``environment``.
  ///   - input: what it reads from standard input.
  static func run(
    _ arguments: [String], environment: [String: String] = [:], input: String = ""
  ) async throws -> FinishedCommand {
    try await FinishedCommand.run(path, arguments, environment: environment, input: input)
  }
}

/// The result of a command.
struct FinishedCommand: Equatable, Sendable {
  var exit: ChildProcess.Exit
  /// What it wrote to standard output.
  var output: String
  /// What it wrote to standard error.
  var error: String

  /// Runs a program to its end.
  ///
  /// - Parameters:
  ///   - environment: on top of ``NodeBinary/environment``.
  ///   - limit: the time until the test fails, far more than is needed.
  static func run(
    _ executable: String, _ arguments: [String], environment: [String: String] = [:], input: String = "",
    within limit: Duration = .seconds(60)
  ) async throws -> FinishedCommand {
    let directory = try TemporaryDirectory()
    let process = try ChildProcess(
      executable: executable, arguments: arguments,
      environment: NodeBinary.environment.merging(environment) { $1 },
      input: .file(try directory.write(input.utf8, to: "in")), output: directory.file("out"),
      error: directory.file("err"))
    defer { process.send(SIGKILL) }
    let exit = try await eventually("\(executable) \(arguments.joined(separator: " ")) ends", within: limit) {
      process.exit
    }
    func text(_ name: String) throws -> String {
      String(decoding: try Data(contentsOf: URL(fileURLWithPath: directory.file(name))), as: UTF8.self)
    }
    return FinishedCommand(exit: exit, output: try text("out"), error: try text("err"))
  }

  /// Whether the command succeeded and wrote nothing but warnings to standard error.
  var isSuccess: Bool { exit == .status(0) && errors.isEmpty }

  /// Standard error without the warnings about orders that look like a mistake, as many orders of tests do.
  var errors: String {
    let lines = error.split(separator: "\n", omittingEmptySubsequences: false)
    return lines.filter { !$0.contains("warning: ") }.joined(separator: "\n")
  }

  /// A failed command with these lines on standard error.
  static func failure(_ lines: String..., output: String = "") -> FinishedCommand {
    FinishedCommand(exit: .status(1), output: output, error: lines.joined(separator: "\n") + "\n")
  }
}
