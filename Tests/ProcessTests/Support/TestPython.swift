import Foundation
import NodeProcesses
import TestFiles

/// The Python environment in which `scripts/setup --tests` installs packages from PyPI.
enum TestPython {
  /// The repository.
  static let root = repositoryRoot
    .path
  static let path = root + "/.build/python/bin/python3"

  /// Whether it is installed.
  static let isInstalled = FileManager.default.fileExists(atPath: root + "/.build/python/installed.txt")

  /// Runs a program with the path of a file that contains `input`, and returns its output.
  static func run(_ program: String, on input: String) async throws -> String {
    let directory = try TemporaryDirectory()
    let process = try ChildProcess(
      executable: path,
      arguments: [try directory.write(program.utf8, to: "program.py"), try directory.write(input.utf8, to: "in")],
      environment: NodeBinary.environment, input: .file("/dev/null"), output: directory.file("out"),
      error: directory.file("err"))
    defer { process.send(SIGKILL) }
    let exit = try await eventually("the Python program ends") { process.exit }
    func text(_ name: String) throws -> String {
      String(decoding: try Data(contentsOf: URL(fileURLWithPath: directory.file(name))), as: UTF8.self)
    }
    guard exit == .status(0) else {
      throw TimeoutError(description: "the program ended with \(exit): \(try text("err"))")
    }
    return try text("out")
  }
}
