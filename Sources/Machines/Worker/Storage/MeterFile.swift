import Files
import Foundation
import Market
import WorkerCore

/// The meters on disk. What a loss of power takes of them is not charged.
struct MeterFile {
  /// How often running meters are written, in milliseconds.
  private static let interval: TimeSpan = 60_000

  private let file: StateFile<LeaseMeters>
  private let log: @Sendable (String) -> Void
  private var writtenMs: Timestamp = 0
  private var isFailing = false
  var meters: LeaseMeters

  init(in storage: String, log: @escaping @Sendable (String) -> Void) throws {
    self.log = log
    file = StateFile(storage + "/meters.json", version: 1, keys: .useDefaultKeys, onDamage: .setAside(warn: log))
    meters = try file.load() ?? LeaseMeters()
  }

  /// Writes the meters when that is due. If that fails, they keep running in memory.
  mutating func write(atOnce: Bool, now: Timestamp) {
    guard atOnce || now - writtenMs >= Self.interval else { return }
    writtenMs = now
    do {
      try file.save(meters)
      isFailing = false
    } catch {
      if !isFailing { log("the meters cannot be saved, so a crash would lose time that is not billed yet: \(error)") }
      isFailing = true
    }
  }
}
