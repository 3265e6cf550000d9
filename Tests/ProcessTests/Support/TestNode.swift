import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeProcesses
import Synchronization

/// A node: its directory, its process and a client of its API.
final class TestNode: Sendable {
  static let passphrase = "correct horse battery staple"
  /// The environment with which a command can open a node's identity.
  static let environment = ["P2PNODE_PASSPHRASE": passphrase]

  let name: String
  /// The data directory.
  let directory: String
  let client: NodeClient

  private let logPrefix: String
  private let process = Mutex<ChildProcess?>(nil)
  private let variables = Mutex<[String: String]>([:])

  /// A node in a data directory.
  ///
  /// - Parameter logPrefix: the path of its logs, outside of its directory, which a test may fill up or replace.
  init(name: String, directory: String, logPrefix: String) {
    self.name = name
    self.directory = directory
    self.logPrefix = logPrefix
    // A test decides itself which requests to repeat.
    client = NodeClient(dataDirectory: directory, retryPauses: [])
  }

  func file(_ name: String) -> String { directory + "/" + name }

  /// Writes its `config.yaml`.
  func configure(_ settings: String) throws {
    try settings.write(toFile: file("config.yaml"), atomically: true, encoding: .utf8)
  }

  // MARK: Its process

  /// Starts the node without waiting for it.
  ///
  /// - Parameters:
  ///   - peers: addresses to dial first.
  ///   - options: further arguments.
  ///   - logFormat: the format of its log; nil lets the node choose.
  ///   - wrapper: turns the command line into one that runs it elsewhere.
  @discardableResult
  func launch(
    peers: [String] = [], listen: String = "127.0.0.1:0", options: [String] = [], logFormat: String? = "human",
    environment: [String: String] = TestNode.environment, through wrapper: ([String]) -> [String] = { $0 }
  ) throws -> ChildProcess {
    let arguments = ["run", "--data", directory, "--listen", listen, "--stop-with-stdin"]
    let format = logFormat.map { ["--log-format", $0] } ?? []
    let words = wrapper([NodeBinary.path] + arguments + peers.flatMap { ["--peer", $0] } + format + options)
    let started = try ChildProcess(
      executable: words[0], arguments: Array(words.dropFirst()),
      environment: NodeBinary.environment.merging(environment) { $1 }.merging(variables.withLock { $0 }) { $1 },
      input: .pipe, output: logPrefix + ".out",
      error: logPrefix + ".err")
    process.withLock { $0 = started }
    return started
  }

  /// Adds variables to the environment of its later starts.
  func setEnvironment(_ added: [String: String]) { variables.withLock { $0 = added } }

  /// Runs `restore`, and leaves the start to the test.
  func restore(_ words: String...) async throws -> FinishedCommand {
    try await NodeBinary.run(["restore", "--no-start", "--data", directory] + words, environment: Self.environment)
  }

  /// Starts the node and waits until it runs.
  ///
  /// - Returns: its first status.
  @discardableResult
  func start(peers: [String] = [], options: [String] = []) async throws -> StatusDocument {
    let started = try launch(peers: peers, options: options)
    let first: Result<StatusDocument, TimeoutError> = try await eventually("\(name) runs") {
      if let exit = started.exit { return .failure(TimeoutError(description: "\(name) ended with \(exit)")) }
      let status = try await client.call(API.status)
      return status.state == .running ? .success(status) : nil
    }
    return try first.get()
  }

  /// The id of the node's process; nil before its first start.
  var processIdentifier: Int32? { process.withLock { $0 }?.identifier }

  /// Whether the node's process is suspended by a signal. Its threads stop one by one, each when it next runs.
  var isStopped: Bool {
    get throws {
      guard let identifier = processIdentifier else { return false }
      let threads = "/proc/\(identifier)/task"
      return try FileManager.default.contentsOfDirectory(atPath: threads).allSatisfy {
        try String(contentsOfFile: "\(threads)/\($0)/stat", encoding: .utf8).contains(") T ")
      }
    }
  }

  /// Whether a connection to the node's socket has not been accepted yet.
  var hasWaitingConnection: Bool {
    get throws {
      let (stateColumn, connecting) = (5, "02")
      // `String(contentsOfFile:)` would stop after the first page of the list, which is some 60 sockets.
      let sockets = try FileHandle(forReadingFrom: URL(fileURLWithPath: "/proc/net/unix")).readToEnd() ?? Data()
      return String(decoding: sockets, as: UTF8.self).split(separator: "\n").contains {
        $0.hasSuffix(file("node.sock")) && $0.split(separator: " ")[stateColumn] == connecting
      }
    }
  }

  /// Sends a signal to the node's process.
  func send(_ signal: Int32) { process.withLock { $0 }?.send(signal) }

  /// Waits until the node's process has ended.
  func exit() async throws -> ChildProcess.Exit {
    let running = process.withLock { $0 }
    return try await eventually("the process of \(name) ends") { running?.exit }
  }

  /// Stops the node with a request.
  func stop() async throws -> ChildProcess.Exit {
    _ = try await client.call(API.stop)
    return try await exit()
  }

  /// Kills the node, which gets no chance to finish anything.
  func kill() async throws {
    send(SIGKILL)
    _ = try await exit()
  }

  /// Deletes the store of a node that is not running.
  func removeStore() throws {
    for name in try FileManager.default.contentsOfDirectory(atPath: directory) where name.hasPrefix("store.sqlite") {
      try FileManager.default.removeItem(atPath: file(name))
    }
  }

  /// Ends the node's process.
  func remove() {
    process.withLock { $0 }?.send(SIGKILL)
  }

  /// The node's standard error of all its runs.
  var log: String {
    FileManager.default.contents(atPath: logPrefix + ".err").map { String(decoding: $0, as: UTF8.self) } ?? ""
  }

  /// The node's standard output of all its runs.
  var output: String {
    FileManager.default.contents(atPath: logPrefix + ".out").map { String(decoding: $0, as: UTF8.self) } ?? ""
  }

  /// The last lines of the log.
  func logTail() -> String { log.split(separator: "\n").suffix(20).joined(separator: "\n") }

  // MARK: Commands

  /// Runs a command on the node.
  func command(_ words: String..., input: String = "") async throws -> FinishedCommand {
    try await NodeBinary.run(words + ["--data", directory], input: input)
  }

  /// The document that a command prints with `--json`.
  func document<Document: Decodable>(
    _ words: String..., as type: Document.Type = Document.self
  ) async throws -> Document {
    let command = try await NodeBinary.run(words + ["--data", directory, "--json"])
    guard command.isSuccess else { throw UnexpectedResult(command: words, result: command) }
    return try NodeJSON.decode(type, from: command.output.utf8)
  }

  /// The address at which peers reach the node.
  func address() async throws -> String {
    guard let address = try await client.call(API.status).listen else {
      throw TimeoutError(description: "\(name) is deaf")
    }
    return address
  }
}

/// A command failed that a test needs.
struct UnexpectedResult: Error, CustomStringConvertible {
  let command: [String]
  let result: FinishedCommand

  var description: String { "\(command.joined(separator: " ")): \(result)" }
}
