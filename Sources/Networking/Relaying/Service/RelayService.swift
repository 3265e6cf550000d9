import Gossip
import Market
import NodeCrypto

/// The node as a relay for others: who gets a circuit, and for how long and how many bytes.
///
/// The model is libp2p's circuit relay v2, with a trade in place of a reservation. The relay never dials: it calls the
/// target over the connection that the target already has, and the target opens the second leg.
///
/// | circuit | event | next |
/// |---|---|---|
/// | none | a request with an acceptable trade | calling |
/// | calling | the target accepts with the ticket | joined, or none after an introduction |
/// | calling | no answer in time | refused |
/// | joined | its time or a budget runs out, or relaying is turned off | closed |
/// | any | the caller's connection closes | none |
struct RelayService: Sendable {
  struct Circuit: Sendable {
    let requester: Requester
    let target: NodeID
    let purpose: CircuitPurpose
    let user: RelayBudget.User
    /// Until when the two nodes have a live trade. After that, their daily allowance applies.
    var liveUntil: Timestamp
    var deadline: Timestamp
    var isJoined = false
    var isOverBudget = false
    var pacer = Pacer()

    var pair: NodePair { NodePair(requester.node, target) }
    /// Whether the relay knows of no trade between the two.
    var isBetweenStrangers: Bool { liveUntil == .zero }
  }

  /// How long a target has to accept a call or to reply to an echo. It is shorter than the transport keeps a leg.
  static let answerMilliseconds: TimeSpan = 6000
  /// The lifetime of a circuit without a live trade.
  static let briefMilliseconds: TimeSpan = 600_000
  static let maximumEchoes = 256

  var limits: RelayLimits
  /// Where it introduces nodes over IPv6.
  var ipv6: PeerAddress?
  private(set) var budget: RelayBudget
  private var meter = TrafficMeter()
  /// The bytes beyond a quiet circuit's that still count as a shell's, such as a long listing.
  private var shellBursts = RateLimiter<NodePair>(TokenRate(perThousandSeconds: 256_000, burst: 1 << 20))
  private(set) var circuits: [RequestID: Circuit] = [:]
  private(set) var echoes: [RequestID: (target: NodeID, deadline: Timestamp)] = [:]
  private(set) var allowances = PairAllowances()
  private(set) var requestsByOrigin = RateLimiter<Origin>(TokenRate(perThousandSeconds: 8000, burst: 64))
  /// These two keep one caller, or all strangers, from using up the messages that a target takes from its relay.
  private var callsByPair = RateLimiter<NodePair>(TokenRate(perThousandSeconds: 4000, burst: 48))
  private var echoesByTarget = RateLimiter<NodeID>(TokenRate(perThousandSeconds: 2000, burst: 12))

  init(limits: RelayLimits, usage: RelayUsage) {
    self.limits = limits
    budget = RelayBudget(usage: usage)
  }

  /// Whether the node tells its peers that it relays.
  var isAvailable: Bool { limits.isEnabled && budget.remainingBytes(for: .link, limits) > 0 }

  /// Whether streams can still pass this month.
  var carriesStreams: Bool { limits.isEnabled && budget.remainingBytes(for: .shell, limits) > 0 }

  var limitedPairCount: Int { budget.limitedPairCount(limits) }
  var carriesTransfers: Bool { limits.isEnabled && budget.remainingBytes(for: .transfer, limits) > 0 }

  func terms(for requester: Requester, to target: NodeID) -> RelayTerms {
    let user = RelayBudget.User(caller: requester.node, target: target, origin: requester.origin)
    let refusal: RelayRefusal? =
      !hasBudget(for: .shell, of: user) ? .budgetSpent : hasRoom(for: requester) ? nil : .tooManyCircuits
    return RelayTerms(
      refusal: refusal, transferBytes: budget.remainingBytes(for: .transfer, of: user, limits),
      megabitsPerSecond: limits.megabitsPerSecond, ipv6: ipv6)
  }

  private func hasBudget(for traffic: RelayBudget.Traffic, of user: RelayBudget.User) -> Bool {
    budget.remainingBytes(for: traffic, of: user, limits) > 0
  }

  // MARK: Requests

  /// The cheap checks, which come before any signature is verified.
  mutating func screen(_ requester: Requester, isTargetConnected: Bool, now: Timestamp) throws(RelayRefusal) {
    guard limits.isEnabled else { throw .disabled }
    guard requestsByOrigin.allows(requester.origin, now: now) else { throw .tooManyRequests }
    guard isTargetConnected else { throw .targetNotConnected }
  }

  /// Reserves a circuit. The caller of this method then calls the target.
  ///
  /// - Parameter facts: nil if the receipt is invalid.
  mutating func admit(
    _ request: CircuitRequest, from requester: Requester, facts: TradeFacts?, now: Timestamp
  ) throws(RelayRefusal) {
    guard limits.isEnabled else { throw .disabled }
    guard requester.node != request.target else { throw .noTrade }
    let trade = facts.flatMap { $0.isRecent(now: now) && $0.parties == [requester.node, request.target] ? $0 : nil }
    let circuit = Circuit(
      requester: requester, target: request.target, purpose: request.purpose,
      user: RelayBudget.User(caller: requester.node, target: request.target, origin: requester.origin),
      liveUntil: trade?.liveUntil(for: request.purpose) ?? .zero, deadline: now + Self.answerMilliseconds)
    let isLive = now < circuit.liveUntil
    if let trade, now < trade.liveUntil { extend(circuit.pair, until: trade.liveUntil) }
    if request.purpose == .introduction {
      // It carries no traffic, and a buyer needs one to learn of the path before it trades.
      guard isLive || echoesByTarget.allows(request.target, now: now) else { throw .tooManyRequests }
    } else {
      guard trade != nil else { throw .noTrade }
      try checkCapacity(for: circuit, isLive: isLive, now: now)
    }
    guard callsByPair.allows(circuit.pair, now: now) else { throw .tooManyRequests }
    circuits[requester.id] = circuit
  }

  private mutating func checkCapacity(for circuit: Circuit, isLive: Bool, now: Timestamp) throws(RelayRefusal) {
    guard isLive || circuit.purpose == .link else { throw .tradeNotLive }
    guard traffic(of: 0, isQuiet: true, on: circuit, now: now) != nil,
      isLive || allowances.hasAllowance(circuit.pair, from: circuit.requester.origin, now: now)
    else { throw .budgetSpent }
    guard hasRoom(for: circuit.requester) else { throw .tooManyCircuits }
    guard circuit.isBetweenStrangers else { return }
    guard hasRoomForStranger(from: circuit.requester.origin) else { throw .tooManyCircuits }
    guard echoesByTarget.allows(circuit.target, now: now) else { throw .tooManyRequests }
  }

  /// Joins a circuit or makes an introduction, if the sender was called with this ticket.
  mutating func accept(_ ticket: RequestID, from callee: Requester, now: Timestamp) -> RelayAction {
    guard var circuit = circuits[ticket], circuit.target == callee.node, !circuit.isJoined else {
      return .close(callee.id)
    }
    guard circuit.purpose != .introduction else {
      circuits[ticket] = nil
      return .introduce(caller: ticket, callee: callee.id)
    }
    circuit.isJoined = true
    circuit.deadline = now < circuit.liveUntil ? circuit.liveUntil : now + Self.briefMilliseconds
    circuits[ticket] = circuit
    return .join(caller: ticket, callee: callee.id)
  }

  mutating func startEcho(_ id: RequestID, to target: NodeID, now: Timestamp) throws(RelayRefusal) {
    guard echoes.count < Self.maximumEchoes, echoesByTarget.allows(target, now: now) else { throw .tooManyRequests }
    echoes[id] = (target, now + Self.answerMilliseconds)
  }

  /// Ends an echo; false if `node` was not sent this one.
  mutating func finishEcho(_ id: RequestID, from node: NodeID) -> Bool {
    guard echoes[id]?.target == node else { return false }
    echoes[id] = nil
    return true
  }

  /// Both ends hear of a transfer that was cut, since they see only a closed connection.
  mutating func remove(_ id: RequestID, into actions: inout [RelayAction]) {
    echoes[id] = nil
    guard let circuit = circuits.removeValue(forKey: id), circuit.isOverBudget, circuit.purpose.isStream else { return }
    actions.append(.send(.transferCut(with: circuit.target), to: circuit.requester.node))
    actions.append(.send(.transferCut(with: circuit.requester.node), to: circuit.target))
  }

  private func hasRoom(for requester: Requester) -> Bool {
    let carried = circuits.values.filter { $0.purpose != .introduction }
    let ofNode = carried.count { $0.requester.node == requester.node }
    let ofOrigin = carried.count { $0.requester.origin == requester.origin }
    return carried.count < limits.circuits && ofNode < limits.circuitsPerNode && ofOrigin < 2 * limits.circuitsPerNode
  }

  /// Strangers leave half of the circuits to leases.
  private func hasRoomForStranger(from origin: Origin) -> Bool {
    let carried = circuits.values.filter { $0.isBetweenStrangers && $0.purpose != .introduction }
    let ofOrigin = carried.count { $0.requester.origin == origin }
    return 2 * carried.count < limits.circuits && 2 * ofOrigin < limits.circuitsPerNode
  }

  /// A later trade keeps the pair's open circuits alive, so that a shell survives the extension of its lease.
  private mutating func extend(_ pair: NodePair, until end: Timestamp) {
    for (id, circuit) in circuits where circuit.pair == pair && circuit.liveUntil < end {
      circuits[id]?.liveUntil = end
      if circuit.isJoined { circuits[id]?.deadline = end }
    }
  }

  // MARK: Traffic and time

  /// Counts the bytes of a circuit. Returns for how many milliseconds it has to pause, or nil if it has to close.
  mutating func charge(_ byteCount: Int, to id: RequestID, now: Timestamp) -> TimeSpan? {
    guard var circuit = circuits[id], circuit.isJoined, !circuit.isOverBudget else { return nil }
    let isQuiet = TrafficMeter.staysQuiet(&circuit.pacer, with: byteCount, limits, now: now)
    let traffic = traffic(of: byteCount, isQuiet: isQuiet, on: circuit, now: now)
    circuit.isOverBudget = traffic == nil
    circuits[id] = circuit
    guard let traffic else { return nil }
    if now >= circuit.liveUntil {
      guard allowances.hasAllowance(circuit.pair, from: circuit.requester.origin, now: now) else { return nil }
      allowances.charge(byteCount, to: circuit.pair, from: circuit.requester.origin)
    }
    budget.charge(Int64(byteCount), of: traffic, to: circuit.user)
    let pause = meter.charge(byteCount, limits, now: now)
    return isQuiet ? 0 : pause
  }

  /// The kind of traffic whose budget covers some bytes; nil if there is none.
  private mutating func traffic(of byteCount: Int, isQuiet: Bool, on circuit: Circuit, now: Timestamp) -> RelayBudget
    .Traffic?
  {
    guard circuit.purpose.isStream else { return hasBudget(for: .link, of: circuit.user) ? .link : nil }
    if hasBudget(for: .transfer, of: circuit.user) { return .transfer }
    if circuit.purpose == .lastSave, hasBudget(for: .lastSave, of: circuit.user) { return .lastSave }
    guard hasBudget(for: .shell, of: circuit.user) else { return nil }
    // Streams are encrypted, so only their speed tells a shell from a transfer.
    return isQuiet || shellBursts.allows(circuit.pair, count: byteCount, now: now) ? .shell : nil
  }

  /// Ends the circuits and echoes that are overdue, and all of them if relaying is off.
  mutating func expire(now: Timestamp, into actions: inout [RelayAction]) {
    budget.advance(to: now)
    let isEnabled = limits.isEnabled
    let refusal: RelayRefusal = isEnabled ? .targetSilent : .disabled
    for id in circuits.filter({ $0.value.deadline <= now || !isEnabled }).keys.sorted() {
      let isJoined = circuits.removeValue(forKey: id)?.isJoined == true
      actions.append(isJoined ? .close(id) : .answer(id, refusal))
    }
    for id in echoes.filter({ $0.value.deadline <= now || !isEnabled }).keys.sorted() {
      echoes[id] = nil
      actions.append(.answer(id, refusal))
    }
  }
}
