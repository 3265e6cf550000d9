import Market
import NodeAPI
import NodeCrypto

/// Limits the notices of each kind with a token bucket, so that one noisy kind cannot drown the others.
///
/// Of the notices that exceed the limit, the latest is held and released with the next token. So the last word about a
/// machine that keeps failing and recovering is always its present state.
struct NoticeThrottle: Sendable {
  /// A notice that may be passed on.
  struct Release: Equatable {
    let notice: Notice
    /// When it was noticed.
    let time: Timestamp
    /// How many notices it has displaced while it was held.
    var skipped = 0

    func document(node: NodeID) -> NoticeDocument { notice.document(node: node, time: time, skipped: skipped) }
  }

  private struct Bucket {
    /// When the bucket will be full again.
    var fullAt = Timestamp.zero
    var held: Release?
  }

  private let burst: Int64
  private let intervalMilliseconds: TimeSpan
  private var buckets: [Notice.Kind: Bucket] = [:]

  /// Allows `burst` notices of a kind at once, and then one in each interval.
  init(burst: Int64, intervalMilliseconds: TimeSpan) {
    self.burst = burst
    self.intervalMilliseconds = intervalMilliseconds
  }

  /// The notices that wait for a token.
  var held: [Release] { Notice.Kind.allCases.compactMap { buckets[$0]?.held } }

  /// Takes new notices, and returns those that may be passed on now, including held ones.
  mutating func admit(_ notices: [Notice], now: Timestamp) -> [Release] {
    var released = Notice.Kind.allCases.compactMap { release($0, now: now) }
    for notice in notices {
      let skipped = buckets[notice.kind]?.held.map { $0.skipped + 1 } ?? 0
      buckets[notice.kind, default: Bucket()].held = Release(notice: notice, time: now, skipped: skipped)
      if let next = release(notice.kind, now: now) { released.append(next) }
    }
    return released
  }

  private mutating func release(_ kind: Notice.Kind, now: Timestamp) -> Release? {
    guard let bucket = buckets[kind], let held = bucket.held else { return nil }
    let fullAt = max(bucket.fullAt, now) + intervalMilliseconds
    guard fullAt - now <= burst * intervalMilliseconds else { return nil }
    buckets[kind] = Bucket(fullAt: fullAt, held: nil)
    return held
  }
}
