import Market

/// An earlier state of a mirror's files. Its folder is named after it.
package struct Generation: Hashable, Sendable {
  private static let pinnedSuffix = "-kept"
  private static let permanentSuffix: String = "-whole"
  private static let pinnedLifeMs: TimeSpan = 7 * 86_400_000
  /// How many pinned generations are kept whatever their age, and for how many hours another one is kept.
  private static let keptCount = 3

  /// When a save replaced it.
  package let replacedMs: Timestamp
  /// Whether a machine started from it, it has local edits, or the next save was much smaller. No machine can push such a
  /// state out.
  package let isPinned: Bool
  /// Whether it has files of a kind that is no longer saved. Only the owner removes such a state.
  package let isPermanent: Bool

  package init(replacedMs: Timestamp, isPinned: Bool, isPermanent: Bool = false) {
    self.isPermanent = isPermanent
    self.replacedMs = replacedMs
    self.isPinned = isPinned
  }

  init?(name: String) {
    let digits = name.prefix(while: \.isNumber)
    let suffix = String(name.dropFirst(digits.count))
    guard let replacedMs = Int64(digits).map(Timestamp.init(milliseconds:)),
      ["", Self.pinnedSuffix, Self.permanentSuffix].contains(suffix)
    else {
      return nil
    }
    self.init(
      replacedMs: replacedMs, isPinned: suffix == Self.pinnedSuffix, isPermanent: suffix == Self.permanentSuffix)
  }

  var name: String { "\(replacedMs)\(isPermanent ? Self.permanentSuffix : isPinned ? Self.pinnedSuffix : "")" }

  /// The generations that are no longer kept.
  package static func expired(among all: [Generation], nowMs: Timestamp) -> [Generation] {
    let newestFirst = all.filter { !$0.isPermanent }.sorted { $0.replacedMs > $1.replacedMs }
    let pinned = newestFirst.filter(\.isPinned)
    var hours: Set<Timestamp> = []
    let hourly = newestFirst.filter { !$0.isPinned && hours.insert($0.replacedMs.roundedDown(to: .hour)).inserted }
    let recent = pinned.filter { nowMs - $0.replacedMs < pinnedLifeMs }
    let kept = Set(recent + pinned.prefix(keptCount) + hourly.prefix(keptCount))
    return newestFirst.filter { !kept.contains($0) }
  }
}
