import CommandSupport
import Files
import Foundation
import Jobs
import Market
import NodeAPI
import NodeCrypto
import NodeFiles
import Programs
import WorkerProtocol

/// What commands change in a job's folder.
extension JobFolder {
  /// What the user has changed since the launch. Only the runner writes `job.json`, so this has a file of its own.
  struct Wishes: Codable, Sendable {
    var budgetMicros: Int64?
    var unattendedUntilMs: Timestamp?
    /// When the user last let it continue after a restore.
    var resumedMs: Timestamp?
  }

  /// How long a runner may take to stop a job, beyond the task's grace period.
  private static let stopSeconds = 45

  static func newID() -> JobID { JobID(Hex.encode(Sodium.randomBytes(count: 4))) }

  /// The job whose id begins with some digits.
  ///
  /// - Parameter token: the API token that must have launched it; nil for the owner.
  init(named digits: String, in directory: DataDirectory, of token: String?) throws {
    let found = try Self.all(in: directory, beginningWith: digits, of: token)
    guard found.count == 1, !digits.isEmpty else {
      throw CommandFailure("the job", is: digits, allowed: "the first digits of one that `p2pnode jobs` lists")
    }
    self = found[0]
  }

  private var wishesFile: StateFile<Wishes> { StateFile(file("wishes.json"), version: 1, onDamage: .refuse()) }

  /// The socket that leads to a replica's server. It is relative to the node's directory, because the path of a socket is
  /// limited to 107 bytes.
  var serverSocket: String { "jobs/\(id)/server.sock" }
  /// The one that leads to its machine's ssh server.
  var machineSocket: String { "jobs/\(id)/machine.sock" }

  func secrets() throws(FileError) -> Secrets {
    guard let secrets = try secretsFile.load() else { throw .unreadable(path: secretsFile.path, errno: ENOENT) }
    return secrets
  }

  func create(_ job: Job, secrets: Secrets, upload: Upload? = nil) throws {
    try Folder.create(file("private/sent"))
    do { try captureFiles(of: job.task, from: upload) } catch {
      try Program.remove(file(""))
      throw error
    }
    try job.createResultsFolder()
    try secretsFile.save(secrets)
    try WholeFile.replace(file("log"), with: "")
    try record.save(job)
  }

  /// Tells the runner to stop the job, or to give back the machine of one that is over, and waits a while until it has.
  func stop() async throws {
    try requestStop()
    let job = try job()
    guard job.state.isOver else { return try await waitUntilStopped() }
    try await require("released its machine") { $0.machines.last?.isReleased ?? true }
  }

  /// Waits a while for a job that has been told to stop.
  func waitUntilStopped() async throws {
    try await require("stopped", within: Self.stopSeconds + Int(job().task.graceMs.seconds)) {
      $0.state.isOver || record.isOutdated
    }
  }

  func wishes() throws -> Wishes { try wishesFile.load() ?? Wishes() }

  /// Changes the wishes, and waits a while until the runner has followed them.
  func wish(_ change: (inout Wishes) -> Void) async throws {
    var wishes = try wishes()
    change(&wishes)
    try wishesFile.save(wishes)
    // A job that is behind others has no runner yet, and only a runner writes the job.
    try runner.start()
    try await require("taken the change") { job in
      let hasBudget = wishes.budgetMicros ?? job.budgetMicros == job.budgetMicros
      return job.state.isOver || (hasBudget && wishes.unattendedUntilMs == job.unattendedUntilMs)
    }
  }

  /// Waits until the job has done something, and throws if it does not in time.
  func require(_ deed: String, within seconds: Int = stopSeconds, _ isDone: (Job) -> Bool) async throws {
    try await wait(seconds: seconds, until: isDone)
    guard try !isDone(job()) else { return }
    throw CommandFailure(
      TerminalText.clean("job \(id) has not \(deed) yet, and keeps trying. It says: \(try document().note)"))
  }

  /// Waits until the job is over or something else holds, but no longer than the given time.
  func wait(seconds: Int, until holds: (Job) -> Bool = \.state.isOver) async throws {
    try resume()
    for _ in 0..<seconds * 10 {
      if try holds(job()) { return }
      try await Task.sleep(for: .milliseconds(100))
    }
  }
}

extension JobFolder.Secrets {
  var registryLogin: RegistryLogin? {
    RegistryLogin(environment: Dictionary(variables.map { ($0[0], $0[1]) }) { $1 })
  }

  /// Takes the variables for the task's buckets from this process.
  init(token: String?, variables: [String: String], for task: JobTask) {
    let storageVariables = task.buckets == nil ? nil : Rclone.variables(in: ProcessInfo.processInfo.environment)
    self.init(token: token, variables: variables.map { [$0, $1] }, storageVariables: storageVariables)
  }
}
