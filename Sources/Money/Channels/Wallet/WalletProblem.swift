import Market
import NodeCrypto

/// Something about a wallet that needs its owner's attention.
public enum WalletProblem: Hashable, Sendable {
  /// The chain cannot be read.
  case outage(ChainError)
  /// The chain cannot be searched for earlier deposits.
  case searchFailing(ChainError)
  /// The wallet has gas for only so many transactions.
  case lowGas(transactions: Int64)
  /// An action keeps failing.
  case blocked(WalletAction.Kind, Obstacle.Cause)
  /// A transaction is not being mined. The text is the server's, if it has refused it.
  case stuck(WalletAction.Kind, rejection: String?)
  /// What is owed to a provider cannot be covered.
  case uncovered(provider: NodeID, DepositRefusal)
}

extension WalletCore {
  /// How long a passing fault may last before it is a problem.
  static let graceMilliseconds: TimeSpan = 300_000
  /// With gas for fewer transactions than this, the owner is warned.
  static let comfortableTransactions: Int64 = 20

  /// Whether the chain has not been readable for a while, or will never be with these settings.
  func isCutOff(for grace: TimeSpan = graceMilliseconds, now: Timestamp) -> Bool {
    guard let outage else { return false }
    switch outage.error {
    case .wrongChain, .unsuitable: return true
    case .unreachable, .lagging, .rateLimited, .refused: return snapshot == nil || now >= outage.since + grace
    }
  }

  /// A renter can do without gas until it wants its money elsewhere.
  private var needsGas: Bool {
    let funded = memory.channels.filter { $0.state?.isEmpty == false }
    if destination != nil { return snapshot?.tokenMicros ?? 0 > 0 || !funded.isEmpty }
    return policy.payout != nil || funded.contains(where: \.isIncoming)
  }

  /// What needs the owner's attention.
  public func problems(_ demand: WalletDemand, now: Timestamp) -> [WalletProblem] {
    if let outage, isCutOff(now: now) { return [.outage(outage.error)] }
    var problems: [WalletProblem] = []
    if let searchOutage = finder.outage, now >= searchOutage.since + Self.graceMilliseconds {
      problems.append(.searchFailing(searchOutage.error))
    }
    if needsGas, let affordable = affordableTransactions, affordable < Self.comfortableTransactions {
      problems.append(.lowGas(transactions: affordable))
    }
    let lasting = obstacles.filter { now >= $0.value.since + Self.graceMilliseconds }
    // A renter's deposit that fails is the renter's problem.
    for kind in WalletAction.Kind.allCases where kind != .sponsoredDeposit {
      let first = lasting.filter { $0.key.kind == kind }.min { $0.key.target < $1.key.target }
      if let first { problems.append(.blocked(kind, first.value.cause)) }
    }
    if let first = pendingTransactions.first, now >= first.time + Self.graceMilliseconds, resendAt > now {
      problems.append(.stuck(first.subject.kind, rejection: rejection))
    }
    guard snapshot != nil, successor == nil else { return problems }
    for rental in demand.rentals where rental.terms?.asset == asset && rental.owedMicros > 0 {
      var debt = rental
      debt.bookedMicros = 0
      debt.purchaseMicros = 0
      if case .refused(let refusal) = plan(for: debt, demand, now: now) {
        problems.append(.uncovered(provider: rental.provider, refusal))
      }
    }
    return problems
  }
}
