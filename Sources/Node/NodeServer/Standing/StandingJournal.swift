import Foundation
import NodeAPI
import Standing

/// What standing offers keep over a restart: `standing.json` in the data directory.
struct StandingJournal: Codable, Equatable {
  /// The offers that they have placed, by id, each with the number of its share.
  var offers: [String: Int] = [:]
  /// The same for offers under way, by idempotency key. After a crash the store tells which of them were placed.
  var placing: [String: Int] = [:]
  var followed: [String: FollowedPrice] = [:]
  /// What `idle.earns_command` printed last, so that the floor holds when it fails at a start.
  var idleEarnings: String?
  var meter = PowerMeter()
}

extension DataDirectory {
  var standingFile: String { path + "/standing.json" }
  /// Has the signed report of each power event that is over.
  var shedFolder: String { path + "/shed-reports" }

  /// A path of the configuration.
  func resolve(_ name: String) -> String { name.hasPrefix("/") ? name : "\(path)/\(name)" }

  func standingJournal() throws -> StandingJournal {
    guard access(standingFile, F_OK) == 0 else { return StandingJournal() }
    let bytes = try InputFile.read(standingFile, limit: 64 << 20)
    do { return try NodeJSON.decode(from: bytes) } catch {
      throw ConfigurationError.unreadable(
        "\(standingFile) is damaged: \(error). Remove it, start the node, and cancel its offers")
    }
  }
}
