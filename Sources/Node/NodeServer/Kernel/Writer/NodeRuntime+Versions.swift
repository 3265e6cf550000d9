import Gossip
import Logging
import NodeAPI

extension NodeRuntime {
  /// A refused node keeps calling, so each is logged only when its conflict begins.
  func logVersionConflicts() {
    let conflicts = read { core, now in core.versionConflicts.recent(now: now) }
    for conflict in conflicts where !loggedVersionConflicts.contains(conflict.node) {
      logger.warning("\(VersionConflictDocument(conflict).text)")
    }
    loggedVersionConflicts = Set(conflicts.map(\.node))
  }
}

extension VersionConflictDocument {
  init(_ conflict: VersionConflict) {
    self.init(node: conflict.node.hex, agent: conflict.agent, refusal: conflict.refusal)
  }
}
