import Files
import Foundation
import NodeAPI
import NodeFiles
import Programs
import Serving

/// What commands and the runner change in a service's folder.
extension ServiceFolder {
  /// One version's copies of the task's files, and its secrets.
  struct VersionFolder: SnapshotFolder {
    let service: ServiceFolder
    let number: Int

    var directory: DataDirectory { service.directory }
    var siblings: [VersionFolder] { service.versionFolders.filter { $0.number != number } }
    var secrets: StateFile<JobFolder.Secrets> { StateFile(file("private/secrets"), version: 1, onDamage: .refuse()) }

    func file(_ name: String) -> String { service.file("versions/\(number)/\(name)") }
  }

  private static let longestRequestLogBytes: Int64 = 32 << 20

  func version(_ number: Int) -> VersionFolder { VersionFolder(service: self, number: number) }

  var versionFolders: [VersionFolder] {
    ((try? Folder.names(in: file("versions"))) ?? []).compactMap(Int.init).map(version)
  }

  func log(_ line: String) throws { try append([line], toLog: file("log")) }

  /// Adds to the log of requests, of which one full predecessor is kept.
  func logRequests(_ lines: [String]) throws {
    guard !lines.isEmpty else { return }
    let path = file("requests.log")
    if LocalFiles.status(path)?.bytes ?? 0 > Self.longestRequestLogBytes { rename(path, path + ".1") }
    if LocalFiles.status(path) == nil { try WholeFile.replace(path, with: "") }
    try append(lines, toLog: path)
  }

  private func append(_ lines: [String], toLog path: String) throws {
    let time = Date().formatted(.iso8601)
    try FileHandle.append(lines.map { "\(time) \(TerminalText.clean($0))\n" }.joined().utf8, toFile: path)
  }

  func requestStop() throws { try WholeFile.replace(file("stop"), with: "") }

  func markDone() throws { try Program.remove(file("versions")) }

  /// Lets a service that has failed count as stopped, so that it is no longer reported as trouble.
  func dismissFailure() throws {
    var known = try state()
    known.failure = nil
    known.warnings = []
    try stateFile.save(known)
  }
}

extension JobFolder {
  /// Whether it is a replica that a running service still needs. A service whose files are damaged needs none.
  var isServing: Bool {
    guard let role = try? job().replica, let service = ServiceFolder(role.service, in: directory),
      (try? service.service()) != nil, let state = try? service.state()
    else { return false }
    return state.fleet.needs(job: id) && service.isCurrent(state)
  }
}

extension DataDirectory {
  /// Makes it this process's working directory.
  func makeCurrent() throws(FileError) {
    guard chdir(path) == 0 else { throw .unreadable(path: path, errno: errno) }
  }
}
