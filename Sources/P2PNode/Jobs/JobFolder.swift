import Foundation
import Jobs
import NodeAPI
import NodeServer
import Programs
import Store

/// What is kept of a job, in `jobs/ID` of the node's directory. Its runner writes there, and every terminal can read it.
struct JobFolder: Sendable {
  /// What is deleted when the job is done.
  struct Secrets: Codable, Sendable {
    let token: String?
    /// Each a name and a value.
    let variables: [[String]]
  }

  /// The folder for the outputs of all jobs that are launched in one directory.
  static let results = "p2pnode-results"

  let id: String
  let directory: DataDirectory

  init(_ id: String, in directory: DataDirectory) {
    self.id = id
    self.directory = DataDirectory(path: URL(fileURLWithPath: directory.path).path)
  }

  /// The job whose id begins with some digits.
  init(named digits: String, in directory: DataDirectory) throws {
    let found = Self.all(in: directory).filter { $0.id.hasPrefix(digits.lowercased()) }
    guard found.count == 1, !digits.isEmpty else {
      throw JobError("the job", is: digits, allowed: "the first digits of one that `p2pnode jobs` lists")
    }
    self = found[0]
  }

  static func all(in directory: DataDirectory) -> [JobFolder] {
    ((try? FileManager.default.contentsOfDirectory(atPath: directory.path + "/jobs")) ?? []).map {
      JobFolder($0, in: directory)
    }.filter { $0.has("job.json") }
  }

  func file(_ name: String) -> String { "\(directory.path)/jobs/\(id)/\(name)" }
  private func has(_ name: String) -> Bool { access(file(name), F_OK) == 0 }

  func job() throws -> Job { try NodeJSON.decode(from: InputFile.read(file("job.json"), limit: 64 << 20)) }
  func secrets() throws -> Secrets {
    try NodeJSON.decode(from: InputFile.read(file("private/secrets"), limit: 64 << 20))
  }
  func save(_ job: Job) throws { try PrivateFile.write(NodeJSON.text(job), to: file("job.json")) }

  func create(_ job: Job, secrets: Secrets) throws {
    try FileManager.default.createDirectory(
      atPath: file("private/sent"), withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    try FileManager.default.createDirectory(atPath: job.results, withIntermediateDirectories: true)
    // Neither git nor the next job takes them along.
    try Data("*\n".utf8).write(
      to: URL(fileURLWithPath: job.results).deletingLastPathComponent().appendingPathComponent(".gitignore"))
    try PrivateFile.write(NodeJSON.text(secrets), to: file("private/secrets"))
    try PrivateFile.write("", to: file("log"))
    try save(job)
  }

  /// Whether nothing is left to do for it.
  var isDone: Bool { !has("private/secrets") }
  func markDone() throws { try FileManager.default.removeItem(atPath: file("private")) }

  var isToStop: Bool { has("stop") }

  /// Tells the runner to stop, and waits for a while until it has.
  func stop() async throws {
    try PrivateFile.write("", to: file("stop"))
    try await wait(seconds: 45)
  }

  /// Waits until the job is over, or the time.
  func wait(seconds: Int) async throws {
    try resume()
    for _ in 0..<seconds * 10 where try !job().state.isOver { try await Task.sleep(for: .milliseconds(100)) }
  }

  /// Starts the runner, unless one runs or none is needed. It belongs to no terminal.
  func resume() throws {
    guard !isDone, (try? DirectoryLock(directory: file(""))) != nil else { return }
    try Program.run("setsid", ["--fork", SSHHosts.program, "job", id, "run", "--data", directory.path])
  }

  /// Starts the runners that a restart has ended, except where this process could not write the outputs.
  static func resumeAll(in directory: DataDirectory) {
    for folder in all(in: directory) where !folder.isDone && access((try? folder.job().results) ?? "", W_OK) == 0 {
      try? folder.resume()
    }
  }

  func append(toLog bytes: some Sequence<UInt8>) throws {
    let log = try FileHandle(forWritingTo: URL(fileURLWithPath: file("log")))
    defer { try? log.close() }
    try log.seekToEnd()
    try log.write(contentsOf: Data(bytes))
  }

  /// Up to `count` bytes of a file from an offset on; a negative one counts from the end.
  static func read(_ path: String, from offset: Int, count: Int = 65_536) throws -> Data {
    let file = try FileHandle(forReadingFrom: URL(fileURLWithPath: path))
    defer { try? file.close() }
    try file.seek(toOffset: UInt64(offset < 0 ? max(0, Int(file.seekToEnd()) + offset) : offset))
    return try file.read(upToCount: count) ?? Data()
  }
}

/// A job as `--json` and the tools of `mcp` show it.
struct JobDocument: Encodable {
  let id, name, state, note, currency, results: String
  let token, host: String?
  let status: Int32?
  let createdMs, spentMicros, budgetMicros: Int64
  /// The providers of its machines, one after the other.
  let providers: [String]
  let leases: [String]

  init(_ job: Job) {
    (id, state, note, currency, results) = (job.id, job.state.rawValue, job.note, job.currency, job.results)
    name = job.task.name.isEmpty ? String(job.task.run.prefix { !$0.isNewline }) : job.task.name
    (token, host, status) = (job.token, job.machines.last?.leases.first?.host, job.status)
    (createdMs, spentMicros, budgetMicros) = (job.createdMs, job.spentMicros, job.budgetMicros)
    (providers, leases) = (
      job.machines.compactMap(\.leases.first?.counterparty), job.machines.flatMap(\.members).flatMap(\.leases).map(\.id)
    )
  }
}
