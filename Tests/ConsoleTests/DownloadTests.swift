import Foundation
import Keeping
import NodeAPI
import Testing

@testable import TaskFiles

@Suite("Declared downloads")
struct DownloadTests {
  private static let hash = "aca9e593cc629cbaa94cd5a07dc029424aad93e5129e5d11f8dcd2f139c16cc0"
  private static let path = "models/my model (1).bin"

  /// A folder in the place of `/workspace`, and a server that goes wrong.
  private final class Machine {
    private let directory: TemporaryDirectory
    private let input = Pipe()
    private let address: String

    init() throws {
      directory = try TemporaryDirectory()
      let server = Process()
      let output = Pipe()
      server.executableURL = URL(fileURLWithPath: "/usr/bin/python3")
      server.arguments = [URL(fileURLWithPath: #filePath + "/../../Support/flaky_server.py").standardized.path]
      server.standardInput = input
      server.standardOutput = output
      try server.run()
      let port = String(decoding: output.fileHandleForReading.availableData.prefix { $0 != 10 }, as: UTF8.self)
      address = "http://127.0.0.1:\(port)"
    }

    deinit { try? input.fileHandleForWriting.close() }

    @discardableResult
    func shell(_ script: String) throws -> (status: Int32, output: String) {
      let shell = Process()
      let output = Pipe()
      shell.executableURL = URL(fileURLWithPath: "/bin/sh")
      shell.arguments = ["-c", "exec 2>&1; cd \(directory.path)\n\(script)"]
      shell.environment = ["PATH": "/usr/bin:/bin"]
      shell.standardOutput = output
      try shell.run()
      let printed = output.fileHandleForReading.readDataToEndOfFile()
      shell.waitUntilExit()
      return (shell.terminationStatus, String(decoding: printed, as: UTF8.self))
    }

    @discardableResult
    func download(_ way: String, hash: String? = DownloadTests.hash) throws -> (status: Int32, output: String) {
      let download = Download(url: "\(address)/\(way)/$(exit)'", path: DownloadTests.path, sha256: hash)
      return try shell(DownloadScript([download], workspace: directory.path).text + "\necho next")
    }

    func requests() throws -> String { try shell("curl -s \(address)/requests").output }

    func isWhole() throws -> Bool {
      try shell("sha256sum < '\(DownloadTests.path)'").output.hasPrefix(DownloadTests.hash)
    }

    func unsaved() throws -> [String] {
      let script = WorkspaceSurvey.script.replacing("cd /workspace", with: "cd .")
      return WorkspaceSurvey(output: try shell(script).output).exclusions(saving: []).filter { $0.hasPrefix("/models") }
    }
  }

  @Test(
    "a broken download continues where it can, and never joins two different files",
    arguments: [
      ("breaking", "breaking:0 breaking:40000 breaking:80000"), ("busy", "busy:0 busy:0"),
      ("without-ranges", "without-ranges:0 without-ranges:40000 without-ranges:0"),
      ("changing", "changing:0 changing:40000 changing:0"),
    ])
  func broken(way: String, requests: String) throws {
    let machine = try Machine()
    let result = try machine.download(way, hash: nil)
    #expect(result.status == 0 && result.output.hasSuffix("next\n"), "\(result)")
    #expect(try machine.isWhole() && machine.requests() == requests)
  }

  @Test(
    "a corrupt or missing file stops the start, and leaves nothing",
    arguments: [("corrupt", "its SHA-256 is not"), ("missing", "status 404")])
  func failed(way: String, reason: String) throws {
    let machine = try Machine()
    let result = try machine.download(way)
    #expect(result.status == 1 && result.output.contains(reason) && !result.output.contains("next"), "\(result)")
    #expect(try machine.shell("find . -type f ! -name '*.headers'").output == "")
    #expect(try machine.download("plain").status == 0 && machine.isWhole())
  }

  @Test("a file is fetched once and left out of saves, until the renter changes it")
  func kept() throws {
    let machine = try Machine()
    try machine.download("plain")
    try machine.download("plain")
    #expect(try machine.requests() == "plain:0" && machine.unsaved() == ["/" + Self.path])
    try machine.download("newer")
    #expect(try machine.requests() == "plain:0 newer:0")

    try machine.shell("echo trained > '\(Self.path)'")
    #expect(try machine.download("plain").output.contains("keeping") && machine.unsaved() == [])
    #expect(try machine.shell("cat '\(Self.path)'").output == "trained\n")
  }
}
