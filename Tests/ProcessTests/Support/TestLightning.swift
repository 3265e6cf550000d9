import Foundation
import NodeProcesses
import Testing

/// The relay and the two wallets of `Testnet/Lightning`. They are real Electrum wallets in the `lightning` scenario.
final class TestLightning: Sendable {
  struct Greeting: Decodable {
    let authority, proxy, renter, provider: String
  }

  enum Command: String {
    case hold, release, received
    case inFlight = "in-flight"
  }

  /// The folder with Electrum's programs; nil for the stand-ins.
  static let electrum = ProcessInfo.processInfo.environment["P2PNODE_ELECTRUM"]

  let greeting: Greeting
  private let directory: TemporaryDirectory
  private let process: ChildProcess

  init() async throws {
    let directory = try TemporaryDirectory()
    let electrum = Self.electrum.map { ["--electrum", $0] } ?? []
    let process = try ChildProcess(
      executable: TestPython.path,
      arguments: [TestPython.root + "/Testnet/Lightning/lightning.py", directory.path] + electrum,
      environment: NodeBinary.environment, input: .pipe, output: directory.file("out"), error: directory.file("err"))
    self.directory = directory
    self.process = process
    try await eventually("the wallets are ready", within: .seconds(420)) {
      try process.exit != nil || Self.text("out", in: directory).contains("\n")
    }
    let errors = try Self.text("err", in: directory)
    try #require(process.exit == nil, "\(errors)")
    greeting = try JSONDecoder().decode(Greeting.self, from: Data(Self.text("out", in: directory).utf8))
  }

  deinit { process.closeInput() }

  @discardableResult
  func ask(_ command: Command) async throws -> Int64 {
    let question = "\(command.rawValue) \(UUID())"
    try process.write(line: question)
    return try await eventually("the wallets answer \(command)") {
      let answer = try Self.text("out", in: directory).split(separator: "\n").first { $0.hasPrefix(question) }
      return answer.flatMap { Int64($0.dropFirst(question.count + 1)) }
    }
  }

  private static func text(_ name: String, in directory: TemporaryDirectory) throws -> String {
    try String(contentsOfFile: directory.file(name), encoding: .utf8)
  }
}
