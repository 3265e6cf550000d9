import Files
import Foundation
import Market
import NodeAPI
import Programs
import WorkerProtocol

/// What the node keeps for an API token that is used from another computer, in `team/NAME` of its directory.
package struct TeamFolder: Sendable {
  package static let parent: String = "team"
  /// A lease lets in this many of the computers that have used its token last.
  private static let keptKeys: Int = 4

  package let path: String
  private let token: String
  private let directory: DataDirectory

  /// - Parameter token: the name of a token that exists, which is safe in a path.
  package init(_ token: String, in directory: DataDirectory) {
    self.token = token
    self.directory = directory
    path = URL(fileURLWithPath: directory.resolve("\(Self.parent)/\(token)")).path
  }

  package static func all(in directory: DataDirectory) throws(FileError) -> [TeamFolder] {
    try Folder.names(in: directory.resolve(parent)).filter { !$0.hasPrefix(".") }.map { TeamFolder($0, in: directory) }
  }

  /// Has a folder for each running command.
  package var commands: String { path + "/commands" }
  /// Has a folder for each job's outputs.
  package var results: String { "\(path)/\(JobFolder.results)" }

  /// The jobs whose outputs are here.
  private func jobs() throws(FileError) -> [JobFolder] {
    try Folder.names(in: results).filter { !$0.hasPrefix(".") }.map { JobFolder(JobID($0), in: directory) }
  }

  /// Deletes the outputs and the log of a job that is done.
  package func discard(_ job: JobFolder) throws {
    if job.exists { try WholeFile.replace(job.file("log"), with: "[its log and its outputs have been deleted]\n") }
    try Program.remove("\(results)/\(job.id)")
  }

  /// Results that nobody has downloaded are the only copy, so only the limit on disk bounds them.
  package func discardResults(fromBeforeMs oldestMs: Timestamp) throws {
    for job in try jobs() where job.isDone {
      // A launch that was interrupted may have left results without a job.
      let lastChange = FileVersion(of: job.file("log")) ?? FileVersion(of: "\(results)/\(job.id)")
      guard let lastChange, lastChange.modifiedMs < oldestMs else { continue }
      if try !job.exists || DownloadLog(of: job).hasAll(in: ResultFolder(of: job.job())) { try discard(job) }
    }
    for workspace in workspaces {
      let document = workspace.document
      guard document.state == .stopped, document.savedMs ?? 0 < oldestMs else { continue }
      if try DownloadLog(of: workspace).hasAll(in: ResultFolder(of: workspace)) { try workspace.delete() }
    }
  }

  /// A command's text for a reader at another computer, whose client has the results in a folder of the same name.
  package func hidingPath(in text: Data) -> Data {
    let prefix = Data("\(path)/".utf8)
    var hidden = text
    while let range = hidden.range(of: prefix) { hidden.removeSubrange(range) }
    return hidden
  }

  // MARK: Room

  private static func limitFile(in directory: DataDirectory) -> String { directory.resolve("\(parent)/.limit") }

  /// The setting `team.disk` as the node has last read it, for the runners of jobs; nil if it has not said.
  package static func publishedLimitBytes(in directory: DataDirectory) -> Int64? {
    let text = try? WholeFile.readIfPresent(limitFile(in: directory))
    return text.flatMap { Int64(String(decoding: $0, as: UTF8.self)) }
  }

  /// Writes nothing while no token has been used from another computer.
  package static func publish(limitBytes: Int64, in directory: DataDirectory) throws(FileError) {
    guard access(directory.resolve(parent), F_OK) == 0, publishedLimitBytes(in: directory) != limitBytes else { return }
    try WholeFile.replace(limitFile(in: directory), with: "\(limitBytes)")
  }

  /// The folders of the token's jobs and the copies of its rentals count too.
  package func room(limitBytes: Int64) -> TeamRoom {
    let paths = [path] + ((try? jobs()) ?? []).map { $0.file("") } + workspaces.map(\.path)
    return TeamRoom(limitBytes: limitBytes, usedBytes: Program.usedBytes(in: paths))
  }

  private var workspaces: [WorkspaceFolder] {
    ((try? WorkspaceFolder.all(in: directory)) ?? []).filter { (try? $0.attachment())?.token == token }
  }

  // MARK: Keys

  private var keysFile: String { path + "/keys" }

  /// The ssh keys for the token's new leases. They stay out of ``LeaseKeys``, which go into every lease.
  package func keys() throws(FileError) -> [String] {
    let text = String(decoding: try WholeFile.readIfPresent(keysFile) ?? [], as: UTF8.self)
    return text.split(separator: "\n").compactMap { SSHPublicKey(String($0))?.key }
  }

  package func remember(_ key: SSHPublicKey) throws(FileError) {
    let known = try keys()
    guard known.last != key.key else { return }
    let latest = (known.filter { $0 != key.key } + [key.key]).suffix(Self.keptKeys)
    try WholeFile.replace(keysFile, with: latest.joined(separator: "\n") + "\n")
  }
}
