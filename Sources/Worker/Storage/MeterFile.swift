import Foundation

/// The meters on disk. What a loss of power takes of them is not charged.
struct MeterFile {
  /// How often running meters are written, in milliseconds.
  private static let interval: Int64 = 60_000

  private let url: URL
  private var writtenMs: Int64 = 0
  var meters: LeaseMeters

  init(in storage: String) {
    url = URL(fileURLWithPath: storage + "/meters.json")
    meters = (try? JSONDecoder().decode(LeaseMeters.self, from: Data(contentsOf: url))) ?? LeaseMeters()
  }

  /// Writes the meters when that is due. On a full disk they run on in memory.
  mutating func write(atOnce: Bool, now: Int64) {
    guard atOnce || now - writtenMs >= Self.interval else { return }
    writtenMs = now
    try? JSONEncoder().encode(meters).write(to: url, options: .atomic)
  }
}
