import Gossip
import Market
import NodeAPI
import NodeCore
import NodeMetrics

/// How much of the market the node has: whether it has caught up, and whether it turns new keys away.
extension MarketFeature: NoticeSource {
  static let metrics = [
    MetricDefinition(
      "p2pnode_catching_up", .gauge, labels: [.init("stage", CatchUpDocument.Stage.knownCases.map(\.rawValue))],
      "1 for the current stage of catching up with the market; all are 0 once the node has caught up"),
    MetricDefinition(
      "p2pnode_catch_up_feeds", .gauge, labels: [.init("state", ["fetched", "total"])],
      "Progress while the node fetches feeds to catch up; 0 at other times"),
    MetricDefinition("p2pnode_new_keys", .gauge, "Keys that count against the allowance for new keys"),
    MetricDefinition("p2pnode_new_keys_bytes", .gauge, "Bytes of the allowance for new keys that are in use"),
    MetricDefinition("p2pnode_new_keys_limit_bytes", .gauge, "The allowance for new keys"),
  ]

  func samples() async -> [MetricSample] {
    let progress = await gate.progress
    let newKeys = await node.newKeys
    let stages = CatchUpDocument.Stage.knownCases.map { stage in
      MetricSample("p2pnode_catching_up", [stage.rawValue], isTrue: stage == progress?.stage)
    }
    return stages + [
      MetricSample("p2pnode_catch_up_feeds", ["fetched"], progress?.fetchedFeeds ?? 0),
      MetricSample("p2pnode_catch_up_feeds", ["total"], progress?.totalFeeds ?? 0),
      MetricSample("p2pnode_new_keys", newKeys.keys),
      MetricSample("p2pnode_new_keys_bytes", newKeys.usedBytes),
      MetricSample("p2pnode_new_keys_limit_bytes", newKeys.allowanceBytes),
    ]
  }

  func findings(unknownTo board: NoticeBoard, now: Timestamp) async -> Findings? {
    let isFull = await node.newKeys.full
    return Findings(problems: isFull ? [Notice(.newKeys, NewKeysDocument.fullWarning)] : [])
  }
}

extension NodeRuntime {
  var newKeys: NewKeysDocument {
    let usage = core.newKeyUsage
    return NewKeysDocument(
      keys: usage.keyCount, usedBytes: Int64(usage.usedBytes), allowanceBytes: Int64(usage.allowanceBytes),
      full: usage.isFull)
  }
}
