import Files
import Foundation
import Market
import Serving

/// What is kept of a service, in `services/NAME` of the node's directory. `serve` writes what is wanted, and the
/// service's runner what has become of it. Commands and the node read both.
package struct ServiceFolder: Sendable {
  private static let parent = "services"

  package let name: String
  package let directory: DataDirectory

  /// Nil unless the name is valid. It is short enough to become part of a token's name.
  package init?(_ name: String, in directory: DataDirectory) {
    guard name.wholeMatch(of: /[a-z0-9][a-z0-9-]{0,22}/) != nil else { return nil }
    self.name = name
    self.directory = DataDirectory(path: URL(fileURLWithPath: directory.path).path)
  }

  package static func all(in directory: DataDirectory) throws(FileError) -> [ServiceFolder] {
    try Folder.names(in: directory.resolve(parent)).compactMap { ServiceFolder($0, in: directory) }.filter(\.exists)
  }

  package func file(_ entry: String) -> String { "\(directory.path)/\(Self.parent)/\(name)/\(entry)" }

  private func has(_ entry: String) -> Bool { access(file(entry), F_OK) == 0 }

  package var exists: Bool { has("service.json") }
  package var isToStop: Bool { has("stop") }
  /// Whether nothing is left to do for it.
  package var isDone: Bool { !has("versions") }

  package var record: StateFile<Service> { StateFile(file("service.json"), version: 1, onDamage: onDamage) }
  package var stateFile: StateFile<ServiceState> { StateFile(file("state.json"), version: 1, onDamage: onDamage) }

  private var onDamage: DamageResponse {
    .refuse(advice: "Stop its replicas with `p2pnode service \(name) stop`, then remove the service's folder")
  }

  package func service() throws(FileError) -> Service {
    guard let service = try record.load() else { throw .unreadable(path: record.path, errno: ENOENT) }
    return service
  }

  package func state() throws(FileError) -> ServiceState { try stateFile.load() ?? ServiceState() }

  package var runner: BackgroundCommand {
    BackgroundCommand(["service", name, "run"], lockedIn: file(""), for: directory)
  }

  /// Starts the runner, unless one runs or none is needed.
  package func resume() throws { if !isDone { try runner.start() } }

  /// When its owner last started, changed or resumed it. Only those commands write this file.
  package var consentMs: Timestamp? { FileVersion(of: record.path)?.modifiedMs }

  /// Whether a state that was read from this folder still describes the service.
  package func isCurrent(_ state: ServiceState) -> Bool {
    guard !isDone, has("state.json") else { return true }
    guard !stateFile.isOutdated, runner.isRunning, let startTime = runner.startTime else { return false }
    return state.isCurrent(runnerStart: startTime, now: .now)
  }
}
