import Market

/// The single GPUs that the owner has taken back. Each keeps its own end, whatever power events come in between.
struct OwnersGPUs: Codable, Equatable {
  private struct Entry: Codable, Equatable {
    let id: String
    /// Nil until the owner sells again.
    let untilMs: Timestamp?
  }

  private var entries: [Entry] = []

  /// Ascending.
  var ids: [String] { entries.map(\.id).sorted() }

  /// When the first of them goes on sale again by itself.
  var firstEndMs: Timestamp? { entries.compactMap(\.untilMs).min() }

  mutating func take(_ ids: Set<String>, untilMs: Timestamp?) {
    entries.removeAll { ids.contains($0.id) }
    entries += ids.sorted().map { Entry(id: $0, untilMs: untilMs) }
  }

  mutating func releaseExpired(nowMs: Timestamp) {
    entries.removeAll { entry in entry.untilMs.map { $0 <= nowMs } == true }
  }
}
