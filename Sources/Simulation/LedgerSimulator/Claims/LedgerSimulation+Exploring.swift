import Accounts
import Leases
import Market
import Profiles

/// A small case of claims: one lease of two GPUs, its holder, a buyer and a lender, and a fixed sequence of moves.
public struct ClaimScript: Sendable, CustomStringConvertible {
  /// Something that one of the parties does, or that happens to it.
  public enum Move: CaseIterable, Sendable {
    case resellAll, resellOneGPU, withdraw, pledge, share, accept, decline, repay, foreclose, buy, holderEnds, buyerEnds
    case loanFallsDue, leaseBegins, everybodyPays, providerCrashes, providerIsRestored, holderIsRestored,
      lenderIsRestored
  }

  /// The moves that lead to the positions from which all continuations are explored.
  private static let openings: [[Move]] = [
    [], [.resellAll], [.resellOneGPU, .buy], [.resellOneGPU, .leaseBegins], [.pledge],
    [.pledge, .accept, .everybodyPays],
    [.pledge, .accept, .everybodyPays, .loanFallsDue, .foreclose], [.share, .accept],
  ]

  let opening: [Move]
  let moves: [Move]
  /// Whether each move follows the one before while its messages are still under way.
  let isRacing: Bool

  /// The moves, for a report.
  public var description: String {
    let parts = [opening, moves].map { $0.map { "\($0)" }.joined(separator: ", ") }
    return "after [\(parts[0])]: \(parts[1])\(isRacing ? ", at once" : "")"
  }

  /// Plays every possible sequence of up to `depth` moves after each opening.
  ///
  /// - Returns: how many scripts were played, and those that broke a rule.
  public static func explore(depth: Int) -> (count: Int, broken: [(ClaimScript, LedgerSimulation.Violation)]) {
    var waiting = openings.flatMap { opening in [false, true].map { Self(opening: opening, moves: [], isRacing: $0) } }
    var count = 0
    var broken: [(ClaimScript, LedgerSimulation.Violation)] = []
    while let script = waiting.popLast() {
      let run = LedgerSimulation(script: script)
      guard !run.isAbandoned else { continue }
      count += 1
      if let violation = run.violations.first { broken.append((script, violation)) }
      guard run.violations.isEmpty, script.moves.count < depth else { continue }
      waiting += Move.allCases.map {
        Self(opening: script.opening, moves: script.moves + [$0], isRacing: script.isRacing)
      }
    }
    return (count, broken)
  }
}

extension LedgerSimulation {
  private static let dueTime = start + 2 * hour
  private static let leaseDelay = 3 * hour
  /// The time between two racing moves, in milliseconds. A message takes at least as long.
  private static let raceMilliseconds: Int64 = 20

  private var holder: Owner { owners[1] }
  private var buyer: Owner { owners[2] }
  private var lender: Owner { owners[3] }

  /// Schedules a script.
  ///
  /// - Returns: when it is over.
  func plan(_ script: ClaimScript) -> Timestamp {
    isNetworkFaulty = false
    let policy = addResellingProvider(earlyEnd: .wholeWindow)
    for _ in 0..<3 { addOwner(policy: policy) }
    guard let lease = sell(gpus: 2, slots: 3, after: Self.leaseDelay, to: holder) else { return now }
    after(Self.minute) { [self] in payProvider(by: holder, ahead: lease.sale.terms.total.micros) }
    let pause = 3 * Self.minute
    let pauses =
      script.opening.map { _ in pause } + script.moves.map { _ in script.isRacing ? Self.raceMilliseconds : pause }
    after(pause) { [self] in
      for owner in owners { owner.backup = owner.disk }
      play(Array(zip(script.opening + script.moves, pauses))[...], on: lease)
    }
    // A restored provider waits up to a day for the parties of its claims.
    for hours: Int64 in [5, 8, 30, 33] { after(hours * Self.hour) { [self] in settleAccounts() } }
    return now + 36 * Self.hour
  }

  private func play(_ moves: ArraySlice<(ClaimScript.Move, Int64)>, on lease: Deal) {
    guard let (move, pause) = moves.first else { return }
    guard let duration = make(move, on: lease) else { return abandon() }
    after(duration + pause) { [self] in play(moves.dropFirst(), on: lease) }
  }

  /// - Returns: how long the move takes; nil if it is not possible.
  private func make(_ move: ClaimScript.Move, on lease: Deal) -> Int64? {
    switch move {
    case .loanFallsDue: now < Self.dueTime ? Self.dueTime - now : nil
    case .leaseBegins: now < lease.sale.terms.start ? lease.sale.terms.start - now : nil
    default: act(move, on: lease) ? 0 : nil
    }
  }

  /// - Returns: whether the move is possible.
  private func act(_ move: ClaimScript.Move, on lease: Deal) -> Bool {
    switch move {
    case .resellAll: return resell(lease, gpus: nil)
    case .resellOneGPU: return resell(lease, gpus: 1)
    case .pledge: return pledge(lease)
    case .share:
      let earnings = Claim.Earnings(period: Period(since: now, until: now + Self.day), gpuClass: nil)
      let draft = ClaimDraft.share(
        earnings, investor: lender.key, basisPoints: 6001, capMicros: 1_900_000, priceMicros: 7)
      return grant(draft, by: provider) != nil
    case .withdraw: return instructFirst(.withdraw, by: holder) || instructFirst(.withdraw, by: provider)
    case .accept: return instructFirst(.accept, by: lender)
    case .decline: return instructFirst(.decline, by: lender)
    case .repay: return instructFirst(.repay, by: holder)
    case .foreclose: return instructFirst(.foreclose, by: lender)
    case .buy: return openListings.contains { buy(from: $0, slots: 2, by: buyer) != nil }
    case .holderEnds: return end(lease)
    case .buyerEnds: return deals.last { $0.renter === buyer }.map(end) ?? false
    case .everybodyPays: settleAccounts()
    case .providerCrashes: crash(provider, for: 10)
    case .providerIsRestored: return restoreOnce(provider)
    case .holderIsRestored: return restoreOnce(holder)
    case .lenderIsRestored: return restoreOnce(lender)
    case .loanFallsDue, .leaseBegins: return false
    }
    return true
  }

  private func resell(_ lease: Deal, gpus: Int64?) -> Bool {
    var selection = HoursSelection()
    selection.gpus = gpus
    return grant(.resale(lease.sale.trade, selection, ask: Price(micros: 2_600_003), terms: ResaleTerms()), by: holder)
      != nil
  }

  private func pledge(_ lease: Deal) -> Bool {
    let loan = Claim.Loan(dueTime: Self.dueTime, warningBasisPoints: 12_000)
    let draft = ClaimDraft.pledge(
      lease.sale.trade, HoursSelection(), lender: lender.key, loan, loanMicros: 1_000_000, debtMicros: 1_100_001,
      ask: nil,
      terms: ResaleTerms())
    return grant(draft, by: holder) != nil
  }

  private func instructFirst(_ action: ClaimAction, by owner: Owner) -> Bool {
    openActions(of: owner).first { $0.action == action }.map { instruct(action, on: $0.claim, by: owner) } ?? false
  }

  private func end(_ deal: Deal) -> Bool {
    guard !deal.isGivenBack else { return false }
    giveBack(deal)
    return deal.isGivenBack
  }

  /// Two nodes that both lose their disks can lose a document for good, so a script has one restore.
  private func restoreOnce(_ owner: Owner) -> Bool {
    guard occurrences[.backupRestore] == nil, owner.core != nil else { return false }
    count(.backupRestore)
    stop(owner)
    owner.disk = owner.backup
    start(owner, isRestored: true)
    return true
  }
}
