import Files
import NodeFiles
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
  /// After a restore: the milliseconds in which offers may have been placed that are missing here.
  var lostSpan: Range<Int64>?
  var meter = PowerMeter()

  static func file(in directory: DataDirectory) -> StateFile<StandingJournal> {
    let advice = "Remove it, start the node, and cancel its offers"
    return StateFile(directory.resolve("standing.json"), version: 1, onDamage: .refuse(advice: advice))
  }
}
