import Files
import Foundation
import Serving

/// What is kept of a service, in `services/NAME` of the node's directory. `serve` writes what is wanted, and the
/// service's runner what has become of it. Commands and the node read both.
package struct ServiceFolder: Sendable {
  /// What the runner knows.
  package struct State: Codable, Hashable, Sendable {
    package var fleet = Fleet()
    package var traffic = Traffic()
    /// By provider, in milliseconds.
    package var roundTrips: [String: Int64] = [:]
    /// What the owner should act on while the service runs.
    package var warnings: [String] = []
    /// Why it has ended, unless its owner has stopped it.
    package var failure: String?

    /// The failure, or else the warnings.
    package var problems: [String] { failure.map { ["The service has failed: \($0)."] } ?? warnings }
  }

  private static let parent = "services"

  package let name: String
  package let directory: DataDirectory

  /// Nil unless the name is valid. It is short enough to become part of a token's name.
  package init?(_ name: String, in directory: DataDirectory) {
    guard name.wholeMatch(of: /[a-z0-9][a-z0-9-]{0,22}/) != nil else { return nil }
    self.name = name
    self.directory = DataDirectory(path: URL(fileURLWithPath: directory.path).path)
  }

  package static func all(in directory: DataDirectory) -> [ServiceFolder] {
    let names = (try? Folder.names(in: directory.resolve(parent))) ?? []
    return names.sorted().compactMap { ServiceFolder($0, in: directory) }.filter(\.exists)
  }

  package func file(_ entry: String) -> String { "\(directory.path)/\(Self.parent)/\(name)/\(entry)" }

  private func has(_ entry: String) -> Bool { access(file(entry), F_OK) == 0 }

  package var exists: Bool { has("service.json") }
  package var isToStop: Bool { has("stop") }
  /// Whether nothing is left to do for it.
  package var isDone: Bool { !has("versions") }

  package var record: StateFile<Service> { StateFile(file("service.json"), version: 1, onDamage: onDamage) }
  package var stateFile: StateFile<State> { StateFile(file("state.json"), version: 1, onDamage: onDamage) }

  private var onDamage: DamageResponse {
    .refuse(advice: "Stop its replicas with `p2pnode jobs stop`, then remove the service's folder")
  }

  package func service() throws(FileError) -> Service {
    guard let service = try record.load() else { throw .unreadable(path: record.path, errno: ENOENT) }
    return service
  }

  package func state() throws(FileError) -> State { try stateFile.load() ?? State() }

  package var runner: BackgroundCommand {
    BackgroundCommand(["service", name, "run"], lockedIn: file(""), for: directory)
  }
}
