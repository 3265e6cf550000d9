import Foundation
import NodeProcesses
import Testing

@Suite("simulate ledger", .serialized, .timeLimit(.minutes(5)))
struct SimulateCommandTests {
  private let program = Bundle.main.bundleURL.appendingPathComponent("simulate").path

  @Test("the number of threads does not change the report")
  func threads() async throws {
    let words = ["ledger", "--scenario", "credit", "--seeds", "2", "--coverage", "--threads"]
    let serial = try await FinishedCommand.run(program, words + ["1"], within: .seconds(140))
    #expect(serial.isSuccess)
    #expect(serial.output.hasSuffix("2 seeds, 0 broken\n"))
    #expect(try await FinishedCommand.run(program, words + ["2"], within: .seconds(140)) == serial)
  }

  @Test(
    "an option that would have no effect is refused",
    arguments: ["--trace 1 --json", "--trace 1 --seeds 5", "--depth 0 --scenario jobs"])
  func conflicts(line: String) async throws {
    let result = try await FinishedCommand.run(program, ["ledger"] + line.components(separatedBy: " "))
    #expect(result.exit == .status(64))
    #expect(result.error.contains("cannot be used with"))
  }

  @Test("it reports what it has at its time limit")
  func timeLimit() async throws {
    let result = try await FinishedCommand.run(program, ["ledger", "--seeds", "1000000", "--time-limit", "1"])
    #expect(result.error.hasPrefix("stopped at the time limit; unfinished seeds: "))
    let finished = try #require(result.output.wholeMatch(of: /(\d+) seeds, 0 broken\n/)).1
    #expect(result.exit == .status(finished == "0" ? 1 : 0))
  }

  @Test("it reports what it has on Ctrl-C")
  func interrupt() async throws {
    let directory = try TemporaryDirectory()
    let process = try ChildProcess(
      executable: program, arguments: ["ledger", "--seeds", "1000000", "--threads", "1"],
      environment: NodeBinary.environment, input: .file("/dev/null"), output: directory.file("out"),
      error: directory.file("err"))
    defer { process.send(SIGKILL) }
    try await eventually("it catches the signal") { () throws -> Bool in
      let status = try String(contentsOfFile: "/proc/\(process.identifier)/status", encoding: .utf8)
      let caught = status.firstMatch(of: /SigCgt:\s*(\w+)/).flatMap { UInt64($0.1, radix: 16) } ?? 0
      return caught & (1 << (SIGINT - 1)) != 0
    }
    process.send(SIGINT)
    #expect(try await eventually("it ends") { process.exit } == .status(130))
    #expect(try String(contentsOfFile: directory.file("out"), encoding: .utf8).hasSuffix(" seeds, 0 broken\n"))
  }
}
