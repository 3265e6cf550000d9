import Market

/// When a transaction counts as final. Both conditions must hold.
public struct Finality: Hashable, Sendable {
  /// How many blocks it needs, counting its own.
  public let blocks: Int64
  /// How much older than the latest block its own must be. Chains change their pace, so this is the better measure.
  public let duration: TimeSpan

  public init(blocks: Int64 = 1, duration: TimeSpan = 0) {
    self.blocks = blocks
    self.duration = duration
  }
}

/// Finds a recent block that is final, usually at the first attempt.
struct FinalBlockFinder {
  /// Blocks are dated in whole seconds.
  private static let resolutionMilliseconds: TimeSpan = 1000
  /// Keeps a server's nonsense from causing an overflow.
  private static let greatestDepth: Int64 = 1 << 24

  private let finality: Finality
  /// How far below the head a final block is expected.
  private var depth: Int64 = 0
  private var latestFinal: Int64 = 0

  init(_ finality: Finality) { self.finality = finality }

  /// The block to try next.
  func candidate(below head: Int64) -> Int64 {
    let number = head - max(depth, finality.blocks - 1)
    return min(head, max(latestFinal, number))
  }

  /// Takes the age of a candidate, and learns the chain's pace from it.
  ///
  /// - Returns: whether the candidate is final.
  mutating func accepts(_ number: Int64, below head: Int64, ageMilliseconds age: TimeSpan) -> Bool {
    let tried = min(head - number, Self.greatestDepth)
    let wanted = finality.duration == 0 ? 0 : finality.duration + Self.resolutionMilliseconds
    depth = tried * wanted / max(age, Self.resolutionMilliseconds)
    guard age >= finality.duration || number <= latestFinal || tried == Self.greatestDepth else {
      depth = max(depth, tried + 1)
      return false
    }
    latestFinal = number
    return true
  }
}
