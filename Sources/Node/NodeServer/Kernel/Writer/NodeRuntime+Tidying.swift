import Market
import NodeCore

extension NodeRuntime {
  /// Orders that are hashed at a time, which takes less than a millisecond.
  private static let tidiedOrderCount = 128

  /// Works on the book's digest while the writer is idle: hashes a few of the changed orders, then checks for inputs.
  /// Nobody waits for the digest, so entries that are being verified come first, too.
  func tidy() {
    guard !isTidying, pool.isIdle, !core.reduceDigestBacklog(by: Self.tidiedOrderCount) else { return }
    isTidying = true
    queue.async {
      self.isTidying = false
      if !self.inbox.withLock({ $0.isScheduled }) { self.tidy() }
    }
  }

  /// When the core is to be woken. The core is passed `inout` because reading it as a class's property may copy it.
  static func nextWake(of core: inout NodeCore) -> Timestamp { core.nextWake }
}
