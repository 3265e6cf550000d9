import Gossip
import Market

/// A token bucket for each key, in bounded memory. The oldest bucket makes room for a new one.
struct RateLimiter<Key: Hashable & Sendable>: Sendable {
  static var capacity: Int { 1024 }

  private let rate: TokenRate
  private var buckets: [Key: TokenBucket] = [:]
  /// The keys as a ring, in which `oldest` is replaced next.
  private var keys: [Key] = []
  private var oldest = 0

  init(_ rate: TokenRate) { self.rate = rate }

  var count: Int { buckets.count }

  /// Takes tokens; false if there are too few.
  mutating func allows(_ key: Key, count: Int = 1, now: Timestamp) -> Bool {
    if buckets[key] == nil { add(key, now: now) }
    return buckets[key]?.spend(count, now: now) ?? false
  }

  private mutating func add(_ key: Key, now: Timestamp) {
    buckets[key] = TokenBucket(rate, now: now)
    guard keys.count == Self.capacity else { return keys.append(key) }
    buckets[keys[oldest]] = nil
    keys[oldest] = key
    oldest = (oldest + 1) % Self.capacity
  }
}
