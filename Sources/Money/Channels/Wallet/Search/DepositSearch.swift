import Market

/// A search through old blocks for deposits that the wallet does not remember, from the newest block backwards.
struct DepositSearch: Equatable, Codable, Sendable {
  /// No node has made a deposit before December 2026.
  private static let earliestDeposit = Timestamp(milliseconds: 1_796_083_200_000)
  private static let widestSpan: Int64 = 1 << 20
  /// After so many answers in a row, a wider range is tried. The server may have refused the last one for another reason.
  private static let successesBeforeWidening = 8

  /// The blocks that are left.
  private(set) var blocks: ClosedRange<Int64>
  /// When the search begins; zero for at once.
  @StoredTime private(set) var notBefore: Timestamp
  private var span: Int64 = 1 << 13
  private var successes = 0

  init(blocks: ClosedRange<Int64>, notBefore: Timestamp = .zero) {
    self.blocks = blocks
    self.notBefore = notBefore
  }

  /// The blocks whose logs to ask for next.
  var logRange: ClosedRange<Int64> { max(blocks.lowerBound, blocks.upperBound - span + 1)...blocks.upperBound }

  /// Notes that a block and all later ones have been searched.
  ///
  /// - Returns: whether the search is finished.
  mutating func advance(past block: Int64, at time: Timestamp) -> Bool {
    guard block > blocks.lowerBound, time >= Self.earliestDeposit else { return true }
    blocks = blocks.lowerBound...block - 1
    return false
  }

  /// Notes that the server has searched ``logRange``.
  mutating func widen() {
    successes += 1
    if successes.isMultiple(of: Self.successesBeforeWidening) { span = min(2 * span, Self.widestSpan) }
  }

  /// Servers limit the range of a question, and no two of them say so in the same way. A single block would need no logs,
  /// but reading every block takes too long.
  ///
  /// - Returns: false if the range is as narrow as it gets.
  mutating func narrow() -> Bool {
    let count = Int64(logRange.count)
    span = max(2, count / 2)
    successes = 0
    return span < count
  }
}

extension WalletMemory {
  /// How many of the newest blocks are searched a second time, in case a server that lags has left some of their logs out.
  /// Base makes as many in ``WalletCore/lagMilliseconds``.
  private static let repeatedBlocks: Int64 = 3000

  /// Begins to search the blocks since the last one that the wallet remembers.
  mutating func beginSearch(through latest: Int64, now: Timestamp) {
    let blocks = min(block, latest)...latest
    let newest = blocks.clamped(to: latest - Self.repeatedBlocks...latest)
    searches.append(DepositSearch(blocks: blocks))
    searches.append(DepositSearch(blocks: newest, notBefore: now + WalletCore.lagMilliseconds))
  }
}
