import Gossip
import Market

/// Limits the bytes that a node spends on sending its network file: 4 MiB at once, and 256 KiB per second.
struct NetworkFileBudget {
  /// What a request costs at least, which limits the requests for a small file to 4 per second.
  private static let minimumBytes = 64 << 10

  private var bytes = TokenBucket(TokenRate(perThousandSeconds: 1000 * (256 << 10), burst: 4 << 20), now: .zero)

  /// Takes the cost of one transfer from the budget; false if it is not there.
  mutating func spend(bytes count: Int, now: Timestamp) -> Bool { bytes.spend(max(count, Self.minimumBytes), now: now) }
}
