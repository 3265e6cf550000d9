/// Finds the blocks in which a wallet has done something, from its nonce and its balance in old blocks. That needs no logs.
///
/// The nonce only rises, so it reveals each of the wallet's own transactions. Between two of those, a change of the balance
/// reveals a deposit that somebody else has submitted. Each takes about twenty questions in a year of blocks.
struct Bisection: Sendable {
  enum Step: Equatable {
    case ask(WalletFigure, block: Int64)
    /// This is the latest block in which the wallet has changed.
    case read(block: Int64)
    /// It has not changed.
    case finished
  }

  private var samples: [WalletFigure: [Int64: Int64]] = [:]

  mutating func note(_ figure: WalletFigure, at block: Int64, value: Int64) {
    samples[figure, default: [:]][block] = value
  }

  /// What to do next about some blocks. A wallet has nothing in the chain's first block.
  func step(in blocks: ClosedRange<Int64>) -> Step {
    let before = max(0, blocks.lowerBound - 1)
    let transaction = latestChange(of: .nonce, after: before, through: blocks.upperBound)
    let transfer: Step
    switch transaction {
    case .ask: return transaction
    case .read(let block): transfer = latestChange(of: .balance, after: block, through: blocks.upperBound)
    case .finished: transfer = latestChange(of: .balance, after: before, through: blocks.upperBound)
    }
    return transfer == .finished ? transaction : transfer
  }

  private func latestChange(of figure: WalletFigure, after first: Int64, through last: Int64) -> Step {
    guard first < last else { return .finished }
    var known = (samples[figure] ?? [:]).filter { (first...last).contains($0.key) }
    if first == 0 { known[0] = 0 }
    guard let latest = known[last] else { return .ask(figure, block: last) }
    guard let different = known.filter({ $0.value != latest }).keys.max() else {
      return known[first] == nil ? .ask(figure, block: first) : .finished
    }
    let same = known.keys.filter { $0 > different }.min() ?? last
    return same == different + 1 ? .read(block: same) : .ask(figure, block: different + (same - different) / 2)
  }

  /// Forgets what a search has passed.
  mutating func forget(from block: Int64) { samples = samples.mapValues { $0.filter { $0.key < block } } }
}
