import Files
import Foundation
import NodeAPI
import NodeFiles
import Programs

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

  func version(_ number: Int) -> VersionFolder { VersionFolder(service: self, number: number) }

  var versionFolders: [VersionFolder] {
    ((try? Folder.names(in: file("versions"))) ?? []).compactMap(Int.init).map(version)
  }

  func log(_ line: String) throws {
    let time = Date().formatted(.iso8601)
    try FileHandle.append("\(time) \(TerminalText.clean(line))\n".utf8, toFile: file("log"))
  }

  func resume() throws { if !isDone { try runner.start() } }

  func requestStop() throws { try WholeFile.replace(file("stop"), with: "") }

  func markDone() throws { try Program.remove(file("versions")) }

  /// Lets a service that has failed count as stopped, so that it is no longer reported as trouble.
  func dismissFailure() throws {
    var known = try state()
    known.failure = nil
    known.warnings = []
    try stateFile.save(known)
  }

  /// Starts the runners that a restart has ended.
  ///
  /// - Returns: why each of the other services cannot continue.
  static func resumeAll(in directory: DataDirectory) -> [String] {
    all(in: directory).filter { !$0.isDone }.compactMap { folder in
      do {
        // A runner has no terminal on which to report that it cannot start.
        _ = try (folder.service(), folder.state())
        try folder.resume()
        return nil
      } catch {
        return "\(error)"
      }
    }
  }
}

extension JobFolder {
  /// Whether it is a replica that a running service still needs. A service whose files are damaged needs none.
  var isServing: Bool {
    guard let role = try? job().replica, let service = ServiceFolder(role.service, in: directory),
      (try? service.service()) != nil, let fleet = try? service.state().fleet
    else { return false }
    return fleet.replicas.contains { $0.job == id && $0.phase != .stopping } && service.runner.isRunning
  }
}

extension DataDirectory {
  /// Makes it this process's working directory.
  func makeCurrent() throws(FileError) {
    guard chdir(path) == 0 else { throw .unreadable(path: path, errno: errno) }
  }
}
