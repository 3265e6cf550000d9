import Files
import Synchronization

/// How fast this machine has downloaded its latest large images.
final class DownloadSpeeds: Sendable {
  private struct Document: Codable {
    /// In Mbit/s, the oldest first.
    var speeds: [UInt32] = []
  }

  /// A smaller download shows mostly the registry's latency.
  private static let leastBytes: Int64 = 200_000_000
  private static let keptCount: Int = 5

  private let file: StateFile<Document>
  private let document: Mutex<Document>

  init(in storage: String, log: @escaping @Sendable (String) -> Void) throws {
    file = StateFile(storage + "/download-speeds.json", version: 1, onDamage: .setAside(warn: log))
    document = Mutex(try file.load() ?? Document())
  }

  /// The highest of them, since a slow registry says nothing about the line; nil before the first.
  var megabitsPerSecond: UInt32? { document.withLock { $0.speeds.max() } }

  func note(bytes: Int64, in duration: Duration) throws {
    guard bytes >= Self.leastBytes else { return }
    let seconds = max(1, duration / .seconds(1))
    let speed = UInt32(clamping: Int64(Double(bytes) * 8 / 1e6 / seconds))
    try document.withLock { document in
      document.speeds = Array((document.speeds + [max(1, speed)]).suffix(Self.keptCount))
      try file.save(document)
    }
  }
}
