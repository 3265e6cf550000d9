import Files
import Market
import NodeFiles
import Standing
import Supplying

/// What standing offers keep over a restart: `standing.json` in the data directory.
struct StandingJournal: Codable, Equatable {
  private var offers: [String: Int] = [:]
  private var placing: [String: Int] = [:]
  private var lostSpan: Range<Timestamp>?
  var followed: [String: FollowedPrice] = [:]
  /// What `idle.earns_command` printed last, so that the floor holds when it fails at a start.
  var idleEarnings: String?
  var meter = PowerMeter()
  var ownersGpus: OwnersGPUs?

  /// The supply core's part.
  var record: StandingRecord {
    get {
      var record = StandingRecord()
      record.offers = Dictionary(hexKeyed: offers)
      record.placing = Dictionary(hexKeyed: placing)
      record.lostSpan = lostSpan
      return record
    }
    set {
      offers = newValue.offers.hexKeyed()
      placing = newValue.placing.hexKeyed()
      lostSpan = newValue.lostSpan
    }
  }

  static func file(in directory: DataDirectory) -> StateFile<StandingJournal> {
    let advice = "Remove it, start the node, and cancel its offers"
    return StateFile(directory.resolve("standing.json"), version: 1, onDamage: .refuse(advice: advice))
  }
}
