import Foundation
import NodeAPI
import NodeProcesses
import Synchronization
import WorkerProtocol

/// One member's computer. Everything on it is done by typing commands.
final class Computer: Sendable {
  private static let commandTimeout: Duration = .seconds(420)

  let name: String
  let home: String
  private let host: NATLab.Host
  private let lab: NATLab
  private let installed: Mutex<String>
  private let environment: [String: String]
  private let node = Mutex<ChildProcess?>(nil)
  private let worker = Mutex<WorkerProcess?>(nil)

  init(_ name: String, on host: NATLab.Host, of lab: NATLab, program: String, clock: TownClock, in folder: String)
    throws
  {
    self.name = name
    self.host = host
    self.lab = lab
    installed = Mutex(program)
    home = "\(folder)/\(name)"
    let own = [
      "HOME": home, "P2PNODE_DATA": "\(home)/node", "P2PNODE_PASSPHRASE": "rehearsal",
      "PATH": "/usr/sbin:/usr/bin:/sbin:/bin",
    ]
    environment = clock.environment.merging(own) { $1 }
    try FileManager.default.createDirectory(atPath: project, withIntermediateDirectories: true)
  }

  var program: String { installed.withLock { $0 } }
  var data: String { "\(home)/node" }
  /// The folder in which commands are typed.
  var project: String { "\(home)/project" }
  var id: String { get async throws { try await ask(StatusDocument.self, "status").node } }

  // MARK: Commands

  /// Runs p2pnode with the words of `line`, followed by `last` as one word.
  ///
  /// - Returns: its standard output.
  @discardableResult
  func type(_ line: String, _ last: String? = nil) async throws -> String {
    try await run([program] + line.split(separator: " ").map(String.init) + [last].compactMap(\.self))
  }

  func ask<Document: Decodable>(_: Document.Type, _ line: String) async throws -> Document {
    try NodeJSON.decode(Document.self, from: await type("\(line) --json").utf8)
  }

  func run(_ words: [String]) async throws -> String {
    let path = "\(home)/\(UUID())"
    defer { for file in ["\(path).out", "\(path).log"] { unlink(file) } }
    let child = try start(words, input: .file("/dev/null"), writingTo: path)
    let exit = await child.waitForExit(atMost: Self.commandTimeout)
    child.send(SIGKILL)
    let output = try String(contentsOfFile: "\(path).out", encoding: .utf8)
    guard exit == .status(0) else {
      let errors = try String(contentsOfFile: "\(path).log", encoding: .utf8)
      let end = exit.map { "ends with \($0)" } ?? "does not end"
      throw MonthError("on \(name), `\(words.dropFirst().joined(separator: " "))` \(end):\n\(errors)\(output)")
    }
    return output.trimmingCharacters(in: .newlines)
  }

  func start(_ words: [String], input: ChildProcess.Input = .pipe, writingTo path: String) throws -> ChildProcess {
    let command = lab.commandLine(on: host, ["env", "--chdir", project] + words)
    return try ChildProcess(
      executable: command[0], arguments: Array(command.dropFirst()), environment: environment, input: input,
      output: "\(path).out", error: "\(path).log")
  }

  // MARK: Setting up

  func configure(_ settings: String) throws {
    let path = "\(data)/config.yaml"
    let present = FileManager.default.contents(atPath: path) ?? Data()
    try (present + Data("\n\(settings)\n".utf8)).write(to: URL(fileURLWithPath: path))
  }

  /// Adds a worker, and the settings that `provide` would write.
  func provide(gpus: Int, at price: String, image: String) throws {
    let process = try installWorker(gpus: WorkerProcess.standIns(gpus), image: image)
    try configure(
      """
      worker: \(process.socket)
      credit: {early_end: used}
      standing: [{gpus: all, price: \(price), ahead: 28d}]
      """)
  }

  @discardableResult
  private func installWorker(gpus: [LeasedGPUDocument], image: String) throws -> WorkerProcess {
    let process = try WorkerProcess(
      executable: program, directory: home, image: image, gpus: gpus, options: ["--network", "none"])
    worker.withLock { $0 = process }
    return process
  }

  func replaceDisk(installing program: String, image: String) async throws {
    try await pullPlug()
    await remove()
    try FileManager.default.removeItem(atPath: data)
    installed.withLock { $0 = program }
    if worker.withLock({ $0 != nil }) { try installWorker(gpus: WorkerProcess.keptGPUs(in: home), image: image) }
  }

  // MARK: Power

  /// Also wakes it.
  func switchOn() async throws {
    try lab.send(SIGCONT, toAllOn: host)
    if let worker = worker.withLock({ $0 }), worker.identifier == nil {
      try await worker.start(environment: environment)
    }
    guard node.withLock({ $0 == nil }) else { return }
    let process = try start([program, "run", "--stop-with-stdin"], writingTo: data)
    node.withLock { $0 = process }
  }

  func sleep() throws { try lab.send(SIGSTOP, toAllOn: host) }

  func shutDown() async throws {
    try await type("stop")
    _ = await node.withLock { $0 }?.waitForExit(atMost: Self.commandTimeout)
    try await pullPlug()
  }

  func pullPlug() async throws {
    try lab.send(SIGKILL, toAllOn: host)
    _ = await node.withLock { $0.take() }?.waitForExit(atMost: Self.commandTimeout)
    await worker.withLock { $0 }?.kill()
  }

  /// Also wakes a node that rests.
  func waitUntilOnline() async throws {
    try await retrying {
      try await type("book")
      let status = try await ask(StatusDocument.self, "status")
      try require(status.state == .running && status.peers > 0 && status.catchUp == nil, "\(name) is not online")
      try require(status.frozenFeeds == 0, "\(name) has frozen an honest member")
    }
  }

  func remove() async {
    try? lab.send(SIGKILL, toAllOn: host)
    if let complaint = await worker.withLock({ $0 })?.stop() { print(complaint) }
  }
}
