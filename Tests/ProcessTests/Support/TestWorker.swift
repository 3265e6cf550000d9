import Foundation
import NodeAPI

/// A worker with stand-in GPUs, which runs real containers. All that it runs is gone with it.
final class TestWorker: Sendable {
  /// Why no worker can run here; nil where one can.
  static let obstacle: String? = {
    if geteuid() != 0 { return "only root can run containers" }
    let needed = ["/usr/bin/podman", "/usr/sbin/dropbear", "/usr/bin/ssh"]
    return needed.first { !FileManager.default.isExecutableFile(atPath: $0) }.map {
      "\($0) is not here; run: make setup"
    }
  }()

  let directory: TemporaryDirectory
  let socket: String
  let gpus: [LeasedGPUDocument]
  private let image: String
  private let options: [String]

  /// A worker with so many stand-ins of the market's first class.
  init(gpus count: Int) async throws {
    directory = try TemporaryDirectory()
    socket = directory.file("worker.sock")
    gpus = (1...count).map {
      LeasedGPUDocument(id: "stand-in-\($0)", name: "NVIDIA H100 80GB HBM3", memoryMib: 81_559)
    }
    let standIns = try directory.write(try NodeJSON.encode(gpus), to: "gpus.json")
    let recipe = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
      .appendingPathComponent("../../../scripts/testnet-image").standardizedFileURL.path
    let made = try await FinishedCommand.run(recipe, [], within: .seconds(300))
    guard made.isSuccess else { throw UnexpectedResult(command: [recipe], result: made) }
    image = made.output.trimmingCharacters(in: .whitespacesAndNewlines)
    options = [
      "worker", "--socket", socket, "--storage", directory.file("storage"), "--stand-in", standIns, "--image", image,
      "--disk", "1", "--runtime", "runc",
    ]
  }

  /// Starts the process, which takes up the leases of the one before.
  func start() async throws -> ChildProcess {
    let process = try ChildProcess(
      executable: NodeBinary.path, arguments: options, environment: NodeBinary.environment, input: .pipe,
      output: directory.file("out"), error: directory.file("err"))
    try await eventually("the worker listens") {
      if let exit = process.exit { throw TimeoutError(description: "the worker ended with \(exit): \(log)") }
      return FileManager.default.fileExists(atPath: socket)
    }
    return process
  }

  /// Ends the process with its leases.
  func remove(_ process: ChildProcess) async throws {
    process.send(SIGKILL)
    try await eventually("the worker ends") { process.exit != nil }
    _ = try await NodeBinary.run(["worker", "--storage", directory.file("storage"), "--clear"])
  }

  /// What the worker has written.
  var log: String {
    FileManager.default.contents(atPath: directory.file("err")).map { String(decoding: $0, as: UTF8.self) } ?? ""
  }
}
