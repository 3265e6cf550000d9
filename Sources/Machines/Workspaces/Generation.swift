/// An earlier state of a mirror's files. Its folder is named after it.
package struct Generation: Hashable, Sendable {
  private static let pinnedSuffix = "-kept"
  private static let hourMs: Int64 = 3_600_000
  private static let pinnedLifeMs: Int64 = 7 * 86_400_000
  /// How many pinned generations are kept whatever their age, and for how many hours another one is kept.
  private static let keptCount = 3

  /// When a save replaced it.
  package let replacedMs: Int64
  /// Whether a machine started from it, it has local edits, or the next save was much smaller. No machine can push such a
  /// state out.
  package let isPinned: Bool

  package init(replacedMs: Int64, isPinned: Bool) {
    self.replacedMs = replacedMs
    self.isPinned = isPinned
  }

  init?(name: String) {
    let isPinned = name.hasSuffix(Self.pinnedSuffix)
    guard let replacedMs = Int64(name.dropLast(isPinned ? Self.pinnedSuffix.count : 0)) else { return nil }
    self.init(replacedMs: replacedMs, isPinned: isPinned)
  }

  var name: String { "\(replacedMs)\(isPinned ? Self.pinnedSuffix : "")" }

  /// The generations that are no longer kept.
  package static func expired(among all: [Generation], nowMs: Int64) -> [Generation] {
    let newestFirst = all.sorted { $0.replacedMs > $1.replacedMs }
    let pinned = newestFirst.filter(\.isPinned)
    var hours: Set<Int64> = []
    let hourly = newestFirst.filter { !$0.isPinned && hours.insert($0.replacedMs / hourMs).inserted }
    let recent = pinned.filter { nowMs - $0.replacedMs < pinnedLifeMs }
    let kept = Set(recent + pinned.prefix(keptCount) + hourly.prefix(keptCount))
    return newestFirst.filter { !kept.contains($0) }
  }
}
