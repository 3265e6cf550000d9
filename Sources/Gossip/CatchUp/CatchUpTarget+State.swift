import NodeCrypto

extension CatchUpTracker.Target {
  /// What has become of it.
  ///
  /// - Parameter peer: who advertised it; nil when that peer has left.
  func state(
    advertisedBy peer: NodeID?, isArchived: Bool, feeds: Feeds, intake: Intake, antiEntropy: AntiEntropy,
    newKeys: NewKeyPool
  ) -> CatchUpTracker.TargetState {
    let feed = feeds.feed(of: author)
    let head = feed?.head.sequence ?? 0
    if head >= sequence || feed?.frozenFrom != nil || isArchived {
      return .reached
    }
    // Only the clock holds that entry back.
    if intake.waitingEntry(of: author, at: head + 1) != nil { return .reached }
    if let peer, antiEntropy.holds(peer, author: author, sequence: sequence) {
      return .awaited
    }
    // What the allowance has no room for would not come by asking again. The owner is told of that instead.
    return feed == nil && !newKeys.hasRoomForKey ? .reached : .lost
  }
}
