import Accounts
import Channels
import HeapModule
import Market
import NodeCrypto
import Profiles

/// A provider, its customers and a crowd of cheats, over weeks or months of virtual time.
///
/// Every node runs the real `LedgerCore` on a virtual disk and network. The provider's worker and the market are models:
/// trades settle at once, within the limits that the provider's ledger sets. All chance comes from the seed.
public final class LedgerSimulation {
  /// How the customers of a run pay.
  public enum Scenario: String, CaseIterable, Sendable {
    /// On credit and by hand, over three months.
    case credit
    /// From deposits, with every node's real `WalletCore` on a model of a chain.
    case deposits
    /// By hand, while they resell and pledge their hours and hold shares of the provider.
    case claims
  }

  /// A rule that a run has broken.
  public struct Violation: Hashable, Sendable {
    /// The rule.
    public let rule: String
    /// What was found.
    public let detail: String
  }

  /// What has happened in a run, so that a test can tell that the runs are hard enough.
  public enum Occurrence: Hashable, CaseIterable, Sendable {
    case lease, payment, correction, waiver, pause, lapse, lockout, crash, rotation, backupRestore, keyRestore
    case cheatAdmitted, cheatRefused, doubt
    case killedInRound, replacement, reorganisation, pausedToken, depositFound, refund, withdrawalAfterNotice
    case earlyClaim, dishonestWithdrawal, replayedVoucher
    case resale, selfDealing, shareProceeds, transfer, repayment, foreclosure
  }

  private struct Step: Comparable {
    let time: Timestamp
    let number: Int
    let act: () -> Void

    static func == (left: Step, right: Step) -> Bool { left.number == right.number }
    static func < (left: Step, right: Step) -> Bool { (left.time, left.number) < (right.time, right.number) }
  }

  static let minute: Int64 = 60_000
  static let hour = 60 * minute
  static let day = 24 * hour
  static let network = NetworkID(word0: 1, word1: 2, word2: 3, word3: 4)
  static let start = Timestamp(milliseconds: 1_800_000_000_000)

  /// The rules that the run has broken.
  public private(set) var violations: [Violation] = []
  /// How often each thing has happened.
  public private(set) var occurrences: [Occurrence: Int] = [:]

  private(set) var now = LedgerSimulation.start
  private var chance: SplitMix64
  private var steps = Heap<Step>()
  private var stepCount = 0

  /// The provider comes first.
  var owners: [Owner] = []
  var ownersByKey: [NodeID: Owner] = [:]
  var handovers: [(old: NodeID, new: NodeID)] = []
  var deals: [Deal] = []
  var dealsByTrade: [TradeID: Deal] = [:]
  var audit = Audit()
  /// Whether messages are lost, doubled and delayed.
  var isNetworkFaulty = true
  let chain = ModelChain()
  /// Every channel that a deposit was mined for.
  var fundedChannels: [ChannelID: Channel] = [:]
  /// The deposits that the provider's profile offers to take.
  var depositTerms: ChannelTerms?
  /// The provider's latest profile with its claims, which the network keeps when the provider loses its disk.
  var providerProfile: SignedProfile?
  /// The claim of each resale offer.
  var claimsByOffer: [OrderID: ClaimID] = [:]
  /// When the provider's node looks at its claims next, or did last.
  var claimsFollowedAt = Timestamp.zero
  /// Whether the run was given up, because its script has a move that is not possible.
  private(set) var isAbandoned = false

  var provider: Owner { owners[0] }

  /// Runs one seed to its end, and judges it.
  public init(seed: UInt64, scenario: Scenario) {
    chance = SplitMix64(seed: seed)
    switch scenario {
    case .credit: run(until: plan(), judge)
    case .deposits: run(until: planDeposits(), judgeDeposits)
    case .claims: run(until: planClaims(), judgeClaims)
    }
  }

  /// Plays a script to its end, and judges it.
  init(script: ClaimScript) {
    chance = SplitMix64(seed: 1)
    run(until: plan(script), judgeClaims)
  }

  private func run(until end: Timestamp, _ judge: () -> Void) {
    while let step = steps.popMin(), step.time <= end, violations.isEmpty, !isAbandoned {
      now = step.time
      step.act()
    }
    if violations.isEmpty, !isAbandoned { judge() }
    // The steps refer to the run.
    steps = Heap()
  }

  func abandon() { isAbandoned = true }

  func after(_ milliseconds: Int64, _ act: @escaping () -> Void) {
    stepCount += 1
    steps.insert(Step(time: now + max(0, milliseconds), number: stepCount, act: act))
  }

  func draw(_ range: ClosedRange<Int64>) -> Int64 { .random(in: range, using: &chance) }
  func happens(oneIn count: Int64) -> Bool { draw(1...count) == 1 }
  func pick<Element>(_ elements: [Element]) -> Element? { elements.randomElement(using: &chance) }
  func newIdentity() -> Identity { Identity(seed: (0..<32).map { _ in UInt8(draw(0...255)) }) }

  func count(_ occurrence: Occurrence) { occurrences[occurrence, default: 0] += 1 }

  func require(_ holds: Bool, _ rule: String, _ detail: @autoclosure () -> String) {
    if !holds { violations.append(Violation(rule: rule, detail: detail())) }
  }
}
