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
/// | calling | the target accepts with the ticket | joined |
/// | calling | no answer in time | refused |
/// | joined | its time or a budget runs out, or relaying is turned off | closed |
/// | any | the caller's connection closes | none |
struct RelayService: Sendable {
  struct Circuit: Sendable {
    let requester: Requester
    let target: NodeID
    let purpose: CircuitPurpose
    /// Until when the two nodes have a live trade. After that, their daily allowance applies.
    var liveUntil: Timestamp
    var deadline: Timestamp
    var isJoined = false
    var pacer = Pacer()

    var pair: NodePair { NodePair(requester.node, target) }
  }

  /// How long a target has to accept a call or to reply to an echo. It is shorter than the transport keeps a leg.
  static let answerMilliseconds: Int64 = 6000
  /// The lifetime of a circuit without a live trade.
  static let briefMilliseconds: Int64 = 600_000
  static let maximumEchoes = 256

  var limits: RelayLimits
  private(set) var meter: TrafficMeter
  private(set) var circuits: [RequestID: Circuit] = [:]
  private(set) var echoes: [RequestID: (target: NodeID, deadline: Timestamp)] = [:]
  private(set) var allowances = PairAllowances()
  private(set) var requestsByOrigin = RateLimiter<Origin>(TokenRate(perThousandSeconds: 8000, burst: 64))
  /// These two keep one caller, or all strangers, from using up the messages that a target takes from its relay.
  private var callsByPair = RateLimiter<NodePair>(TokenRate(perThousandSeconds: 4000, burst: 48))
  private var echoesByTarget = RateLimiter<NodeID>(TokenRate(perThousandSeconds: 2000, burst: 12))

  init(limits: RelayLimits, usage: RelayUsage) {
    self.limits = limits
    meter = TrafficMeter(usage: usage)
  }

  /// Whether the node tells its peers that it relays.
  var isAvailable: Bool { limits.isEnabled && meter.hasBudget(for: .link, limits) }

  /// Whether streams can still pass this month.
  var carriesStreams: Bool { limits.isEnabled && meter.hasBudget(for: .stream, limits) }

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
    guard let facts, facts.isRecent(now: now), requester.node != request.target,
      facts.parties == [requester.node, request.target]
    else { throw .noTrade }
    let pair = NodePair(requester.node, request.target)
    let isLive = now < facts.liveUntil
    guard isLive || request.purpose == .link else { throw .tradeNotLive }
    guard meter.hasBudget(for: request.purpose, limits), isLive || allowances.hasAllowance(pair, now: now) else {
      throw .budgetSpent
    }
    if isLive { extend(pair, until: facts.liveUntil) }
    guard hasRoom(for: requester) else { throw .tooManyCircuits }
    guard callsByPair.allows(pair, now: now) else { throw .tooManyRequests }
    circuits[requester.id] = Circuit(
      requester: requester, target: request.target, purpose: request.purpose, liveUntil: facts.liveUntil,
      deadline: now + Self.answerMilliseconds)
  }

  /// Joins a circuit; false if `node` was not called with this ticket.
  mutating func accept(_ ticket: RequestID, from node: NodeID, now: Timestamp) -> Bool {
    guard var circuit = circuits[ticket], circuit.target == node, !circuit.isJoined else { return false }
    circuit.isJoined = true
    circuit.deadline = now < circuit.liveUntil ? circuit.liveUntil : now + Self.briefMilliseconds
    circuits[ticket] = circuit
    return true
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

  mutating func remove(_ id: RequestID) {
    circuits[id] = nil
    echoes[id] = nil
  }

  private func hasRoom(for requester: Requester) -> Bool {
    let ofNode = circuits.values.count { $0.requester.node == requester.node }
    let ofOrigin = circuits.values.count { $0.requester.origin == requester.origin }
    return circuits.count < limits.circuits && ofNode < limits.circuitsPerNode && ofOrigin < 2 * limits.circuitsPerNode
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
  mutating func charge(_ byteCount: Int, to id: RequestID, now: Timestamp) -> Int64? {
    guard var circuit = circuits[id], circuit.isJoined, meter.hasBudget(for: circuit.purpose, limits) else {
      return nil
    }
    if now >= circuit.liveUntil {
      guard allowances.hasAllowance(circuit.pair, now: now) else { return nil }
      allowances.charge(byteCount, to: circuit.pair)
    }
    let pause = meter.charge(byteCount, circuit: &circuit.pacer, limits, now: now)
    circuits[id] = circuit
    return pause
  }

  /// Ends the circuits and echoes that are overdue, and all of them if relaying is off.
  mutating func expire(now: Timestamp, into actions: inout [RelayAction]) {
    meter.advance(to: now)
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
