import Files
import Foundation
import Jobs
import NodeAPI
import Store
import SystemPackage

/// What is kept of a job, in `jobs/ID` of the node's directory. The job's runner writes there; commands and the node
/// read it.
package struct JobFolder: Sendable {
  /// What is deleted when the job is done.
  package struct Secrets: Codable, Sendable {
    package let token: String?
    /// Each a name and a value.
    package let variables: [[String]]
    /// Those with which rclone reaches the job's buckets. They are never sent.
    package let storageVariables: [[String]]?

    package init(token: String?, variables: [[String]], storageVariables: [[String]]? = nil) {
      self.token = token
      self.variables = variables
      self.storageVariables = storageVariables
    }
  }

  static let parent = "jobs"
  /// The folder for the outputs of all jobs that are launched in one directory.
  package static let results: String = "p2pnode-results"
  package static let outdatedNote = "its folder cannot be written, so it buys nothing; check your disk"

  package let id: JobID
  package let directory: DataDirectory

  package init(_ id: JobID, in directory: DataDirectory) {
    self.id = id
    self.directory = DataDirectory(path: URL(fileURLWithPath: directory.path).path)
  }

  /// The jobs whose ids begin with `digits`. The digits are compared with the folders' names and never become part of
  /// a path.
  ///
  /// - Parameter token: the API token that must have launched them; nil for all.
  package static func all(in directory: DataDirectory, beginningWith digits: String = "", of token: String? = nil)
    throws(FileError) -> [JobFolder]
  {
    let ids = try names(in: directory).filter { $0.text.hasPrefix(digits.lowercased()) }
    let folders = ids.map { JobFolder($0, in: directory) }.filter(\.exists)
    // Whose job a damaged one is cannot be known.
    return folders.filter { token == nil || (try? $0.job())?.token == token }
  }

  static func names(in directory: DataDirectory) throws(FileError) -> [JobID] {
    try Folder.names(in: directory.resolve(parent)).map { JobID($0) }
  }

  package func file(_ name: String) -> String { "\(directory.path)/\(Self.parent)/\(id)/\(name)" }

  /// This file is the last that a launch writes.
  var exists: Bool { has("job.json") }

  /// Whether the folder has a file or a link of this name.
  package func has(_ name: String) -> Bool {
    Stat(ofEntry: file(name)) != nil
  }

  /// It holds the job's budget and what it has spent, so a job never continues without it.
  package var record: StateFile<Job> {
    let advice = "Check `p2pnode leases` for a machine that the job still rents, then remove the job's folder"
    return StateFile(file("job.json"), version: 1, onDamage: .refuse(advice: advice))
  }

  package func job() throws(FileError) -> Job {
    guard let job = try record.load() else { throw .unreadable(path: record.path, errno: ENOENT) }
    return job
  }

  package func document() throws(FileError) -> JobDocument {
    let job = try job()
    var document = JobDocument(job)
    guard record.isOutdated, !job.state.isOver else { return document }
    document.state = .unknown
    document.isQueued = false
    document.note = Self.outdatedNote
    return document
  }

  package var secretsFile: StateFile<Secrets> { StateFile(file("private/secrets"), version: 1, onDamage: .refuse()) }

  /// Whether nothing is left to do for it.
  package var isDone: Bool { !has("private/secrets") }
  package var isToStop: Bool { has("stop") }
  package var isToRelease: Bool { has("release") }
  /// Whether the machine that the job has kept is being given back, or has passed to another job.
  package var isMachineClaimed: Bool { has("claim") }

  /// Whether that machine has passed to another job.
  package var wasMachineTakenOver: Bool {
    let claimant = try? FileManager.default.destinationOfSymbolicLink(atPath: file("claim"))
    return claimant != nil && claimant != id.text
  }

  package var runner: BackgroundCommand {
    BackgroundCommand(["job", id.text, "run"], lockedIn: file(""), for: directory)
  }

  /// Starts the runner, unless one runs or none is needed.
  ///
  /// - Parameter queue: the present one, if the caller has read it already.
  package func resume(in queue: JobQueue? = nil) throws {
    guard !isDone else { return }
    let job = try job()
    if job.isQueued {
      let present = queue ?? OpenJobs(in: directory).queue
      guard present.needsRunner(job, isStopRequested: isToStop) else { return }
    }
    try runner.start()
  }

  /// Whether the job or its service has been told to stop. A replica does not rely on its service to pass that on.
  package func isStopRequested(as role: ReplicaRole?) -> Bool {
    isToStop || role.flatMap { ServiceFolder($0.service, in: directory) }?.isToStop == true
  }

  /// Tells the runner to stop the job, or to give back the machine of one that is over. A runner whose file is damaged
  /// may still be running, so it is told too.
  package func requestStop() throws {
    let known = try? job()
    try WholeFile.replace(file(known?.state.isOver == true ? "release" : "stop"), with: "")
    if known != nil { try resume() }
  }

  /// Gives a finished job the present costs of its leases. Until it is finished, its runner does that.
  ///
  /// - Returns: false if the runner has not exited yet.
  package func updateBills(from leases: [LeaseDocument]) throws -> Bool {
    guard isDone, try jobWithChangedBills(from: leases) != nil else { return true }
    guard let lock = try? DirectoryLock(directory: file("")) else { return false }
    defer { withExtendedLifetime(lock) {} }
    if let job = try jobWithChangedBills(from: leases) { try record.save(job) }
    return true
  }

  private func jobWithChangedBills(from leases: [LeaseDocument]) throws -> Job? {
    let stored = try job()
    var updated = stored
    updated.updateBills(from: leases, wasTakenOver: wasMachineTakenOver)
    return updated == stored ? nil : updated
  }

  /// The last `bytes` of the log, as plain text without control sequences.
  package func logTail(bytes: Int) throws -> String {
    var filter = LogFilter(keepsStyles: false)
    return filter.text(of: try Self.read(file("log"), from: -bytes, count: bytes))
  }

  /// Up to `count` bytes of a file from an offset on; a negative one counts from the end.
  package static func read(_ path: String, from offset: Int, count: Int = 65_536) throws -> Data {
    let file = try FileHandle(forReadingFrom: URL(fileURLWithPath: path))
    defer { try? file.close() }
    try file.seek(toOffset: UInt64(offset < 0 ? max(0, Int(file.seekToEnd()) + offset) : offset))
    return try file.read(upToCount: count) ?? Data()
  }
}
