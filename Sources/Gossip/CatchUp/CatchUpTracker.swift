import Market
import NodeCrypto
import Wire

/// How far a node that has started, or has been cut off, is from knowing the market.
public enum CatchUp: Equatable, Sendable {
  /// No peer has said yet what there is.
  case waitingForPeers
  /// The book is partial.
  case fetchingFeeds(fetched: Int, total: Int)
  /// The book is whole, and the receipts for the spot index are arriving.
  case fetchingPrices
}

/// Decides when a node holds the feeds that its peers have.
///
/// A **round** is one comparison with a peer, and the fetching of what it has shown to be missing. What the peer advertises
/// later does not count, or a busy market would never be caught up with. At least one round has to be complete.
///
/// | another round is waited for | because |
/// |---|---|
/// | only if this node dialled its peer, once such a round is complete | anybody can dial in |
/// | only while its peer keeps delivering, and for two minutes at most | advertised heads cost a liar nothing |
struct CatchUpTracker: Sendable {
  /// What has become of a feed that a peer advertised.
  enum TargetState {
    case reached
    case awaited
    /// The peer has not delivered it, or there was no room to note the advertised head.
    case lost
  }

  struct Target: Sendable {
    let author: NodeID
    let sequence: UInt64
  }

  struct Round: Sendable {
    let isDialled: Bool
    var attempt = 1
    var isCompared = false
    /// Whether the peer's heartbeats are here. Without them, every idle provider would count as silent.
    var areHeartbeatsFetched: Bool = false
    /// Whether the peer was far behind itself.
    var isPeerPartial = false
    /// Whether the peer names all its feeds, the most urgent first.
    var isOrdered = false
    /// The feeds that may still be missing, of `total`.
    var targets: [Target] = []
    var total = 0
    var lostCount = 0
    /// Whether its peer has let a request time out. What is lost may then exist after all.
    var hasTimedOut = false
    /// When its progress is judged next; nil until its comparison has begun.
    var checkAt: Timestamp?
    /// The entries that its peer has delivered since the last check.
    var recentEntries = 0
    /// The entries that any peer had delivered at the last check.
    var entriesAtCheck = 0
    var idleChecks = 0

    var hasFeeds: Bool { isCompared && targets.isEmpty }
  }

  static let checkMilliseconds: TimeSpan = 10_000
  static let longestWaitMilliseconds: TimeSpan = 120_000
  /// How long dials are waited for when only one peer has answered.
  private static let secondOpinionMilliseconds: TimeSpan = 1000
  /// A peer that brings fewer entries between two checks is not waited for, if another round is complete.
  private static let slowestEntries = 100
  /// A round ends after this many checks in which no peer has brought anything.
  private static let maximumIdleChecks = 3
  /// A round with losses is repeated once, and then as long as each repetition times out or brings this many feeds.
  private static let worthwhileFeeds = 1000
  /// With a gap this long, most heads differ, and asking for all of them is cheaper than comparing.
  private static let farBehindMilliseconds: TimeSpan = 3_600_000
  /// A node that lacks more feeds than this tells its peers not to measure themselves by it.
  private static let partialFeeds = 16

  private(set) var isBehind = true
  private(set) var rounds: [ConnectionID: Round] = [:]
  /// Whether the node had missed so much when its first round began; nil until then.
  private(set) var isFarBehind: Bool?
  private var completedRounds = 0
  private var hasCompletedDialled = false
  private var firstCompletion: Timestamp?
  private var entries = 0

  var isPartial: Bool { rounds.values.contains { $0.targets.count > Self.partialFeeds } }

  /// How far the largest round is; nil when the node has caught up. O(missing feeds).
  func progress(state: (ConnectionID, Target) -> TargetState) -> CatchUp? {
    guard isBehind else { return nil }
    let largest = rounds.max { ($0.value.total, $0.key) < ($1.value.total, $1.key) }
    guard let (connection, round) = largest, round.total > 0 else { return .waitingForPeers }
    let missing = round.targets.count { state(connection, $0) != .reached }
    return .fetchingFeeds(fetched: round.total - missing, total: round.total)
  }

  /// The next moment at which time alone changes something.
  func nextDue(after now: Timestamp) -> Timestamp? {
    guard isBehind else { return nil }
    var moments = rounds.values.compactMap(\.checkAt)
    if let firstCompletion {
      moments += [firstCompletion + Self.secondOpinionMilliseconds, firstCompletion + Self.longestWaitMilliseconds]
    }
    return moments.filter { $0 > now }.min()
  }

  mutating func finish() {
    self = CatchUpTracker()
    isBehind = false
  }

  /// - Parameter gap: the milliseconds since the latest entry that this node holds.
  mutating func add(_ connection: ConnectionID, isDialled: Bool, gap: TimeSpan) {
    isFarBehind = isFarBehind ?? (gap > Self.farBehindMilliseconds)
    rounds[connection] = Round(isDialled: isDialled)
  }

  mutating func remove(_ connection: ConnectionID) { rounds[connection] = nil }

  mutating func beganComparison(with connection: ConnectionID, isOrdered: Bool, now: Timestamp) {
    rounds[connection]?.checkAt = now + Self.checkMilliseconds
    rounds[connection]?.isOrdered = isOrdered
  }

  /// Notes a part of the peer's answer.
  mutating func heard(_ targets: [Target], on connection: ConnectionID, isPartial: Bool, isLast: Bool, now: Timestamp) {
    guard var round = rounds.removeValue(forKey: connection) else { return }
    // The end of a long ordered list is history or a flood. It is fetched too, but nothing waits for it.
    let limit =
      round.isOrdered ? GossipParameters.Fetching.maximumUnknown : GossipParameters.Fetching.maximumAdvertisedHeads
    let awaited = targets.prefix(max(0, limit - round.total))
    round.targets += awaited
    round.total += awaited.count
    round.isPeerPartial = round.isPeerPartial || isPartial
    round.isCompared = isLast
    if firstCompletion == nil { round.checkAt = now + Self.checkMilliseconds }
    rounds[connection] = round
  }

  mutating func noteEntry(from connection: ConnectionID) {
    entries += 1
    rounds[connection]?.recentEntries += 1
  }

  mutating func noteHeartbeats(from connection: ConnectionID) { rounds[connection]?.areHeartbeatsFetched = true }

  mutating func noteTimeout(on connection: ConnectionID) { rounds[connection]?.hasTimedOut = true }

  /// Moves the rounds on. Amortised O(1) for each round.
  ///
  /// - Returns: the connections whose rounds begin again, and need another comparison.
  mutating func advance(now: Timestamp, isDialling: Bool, state: (ConnectionID, Target) -> TargetState)
    -> [ConnectionID]
  {
    var repeated: [ConnectionID] = []
    for connection in rounds.keys.sorted() {
      guard var round = rounds.removeValue(forKey: connection) else { continue }
      while let target = round.targets.last {
        let state = state(connection, target)
        if state == .awaited { break }
        if state == .lost { round.lostCount += 1 }
        round.targets.removeLast()
      }
      switch judge(&round, now: now) {
      case .continues: rounds[connection] = round
      case .abandoned: break
      case .complete:
        completedRounds += 1
        hasCompletedDialled = hasCompletedDialled || round.isDialled
        firstCompletion = firstCompletion ?? now
      case .repeats:
        rounds[connection] = Round(isDialled: round.isDialled, attempt: round.attempt + 1)
        repeated.append(connection)
      }
    }
    if isOver(now: now, isDialling: isDialling) { finish() }
    return isBehind ? repeated : []
  }

  private enum Outcome { case continues, complete, repeats, abandoned }

  private func judge(_ round: inout Round, now: Timestamp) -> Outcome {
    if round.hasFeeds, round.areHeartbeatsFetched { return outcome(ofEnded: round) }
    guard let checkAt = round.checkAt, checkAt <= now else { return .continues }
    if firstCompletion != nil, round.recentEntries < Self.slowestEntries { return .abandoned }
    guard round.isCompared else { return .repeats }
    round.idleChecks = entries == round.entriesAtCheck ? round.idleChecks + 1 : 0
    round.entriesAtCheck = entries
    round.recentEntries = 0
    round.checkAt = now + Self.checkMilliseconds
    guard round.idleChecks >= Self.maximumIdleChecks else { return .continues }
    round.lostCount += round.targets.count
    round.hasTimedOut = true
    return outcome(ofEnded: round)
  }

  private func outcome(ofEnded round: Round) -> Outcome {
    guard round.isPeerPartial || round.lostCount > 0 || !round.areHeartbeatsFetched else { return .complete }
    let wasWorthwhile = round.total - round.lostCount >= Self.worthwhileFeeds
    if firstCompletion != nil, !wasWorthwhile { return .abandoned }
    // Only a peer's own answer shows that it lacks a feed. Silence may be an overloaded peer, or line.
    let isInconclusive = round.isPeerPartial || round.hasTimedOut
    return isInconclusive || round.attempt == 1 || wasWorthwhile ? .repeats : .complete
  }

  private func isOver(now: Timestamp, isDialling: Bool) -> Bool {
    guard let firstCompletion else { return false }
    if now - firstCompletion >= Self.longestWaitMilliseconds { return true }
    if rounds.values.contains(where: { $0.isDialled || !hasCompletedDialled }) { return false }
    return completedRounds > 1 || !isDialling || now - firstCompletion >= Self.secondOpinionMilliseconds
  }
}
