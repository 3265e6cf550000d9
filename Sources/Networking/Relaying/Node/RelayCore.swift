import Gossip
import Market
import NodeCrypto

/// All decisions about relays, as a value without I/O: relaying for others, finding out whether this node can be
/// dialled, choosing its relays, and reaching counterparties through theirs.
public struct RelayCore: Sendable {
  private(set) var service: RelayService
  private var check: ReachabilityCheck
  private var selection: RelaySelection
  private var dialer: CounterpartyDialer
  private var peers: [NodeID: RelayPeer] = [:]
  private var hasHadSeveralPeers = false
  /// The scopes in which it has had direct peers.
  private var peerScopes: Set<AddressScope> = []
  /// The relays that it was last connected to. A resting node has no others if a profile names none.
  private var recentRelays: [NodeAddress] = []
  private let own: NodeID
  private let hasWorker: Bool
  private var dialBacksByHost = RateLimiter<String>(TokenRate(perThousandSeconds: 100, burst: 16))
  private var dialBacks: TokenBucket
  /// Each call costs a connection until its handshake ends, so one relay must not be able to use them all up.
  private var callsByRelay = RateLimiter<NodeID>(TokenRate(perThousandSeconds: 5000, burst: 64))

  // What others were last told.
  private var isAvailable: Bool
  private var kept: [NodeID] = []
  private var published: RelayAction?

  /// A node without peers.
  ///
  /// - Parameters:
  ///   - port: where the node listens.
  ///   - advertisedHost: the host under which its owner says it is reached.
  ///   - usage: what it has relayed so far.
  ///   - gossip: says how many counterparties it dials.
  public init(
    own: NodeID, hasWorker: Bool, port: UInt16, advertisedHost: String?, limits: RelayLimits, usage: RelayUsage,
    gossip: GossipParameters = .standard, seed: UInt64, now: Timestamp
  ) {
    self.own = own
    self.hasWorker = hasWorker
    dialer = CounterpartyDialer(maximumTargets: gossip.direct.maximumWanted)
    service = RelayService(limits: limits, usage: usage)
    check = ReachabilityCheck(port: port, advertisedHost: advertisedHost)
    selection = RelaySelection(seed: seed)
    dialBacks = TokenBucket(TokenRate(perThousandSeconds: 5000, burst: 32), now: now)
    isAvailable = service.isAvailable
  }

  // MARK: Queries

  /// Whether the market reaches beyond this machine and its LAN.
  public var hasHadGlobalPeer: Bool { peerScopes.contains(.global) }

  /// Whether other nodes can dial this one.
  public var reachability: Reachability { check.result }

  /// The public addresses from which peers see this node connect, even if they cannot dial it there.
  public var publicHosts: [String] { check.publicHosts }

  /// The relays through which this node can be called.
  public var relays: [NodeAddress] { selection.chosen }

  /// The owner's limits.
  public var limits: RelayLimits { service.limits }

  /// What this node has relayed this month.
  public var usage: RelayUsage { service.budget.usage }

  /// Whether this node relays and has budget left for streams.
  public var carriesStreams: Bool { service.carriesStreams }

  /// Whether it has budget left for more than shells and last saves.
  public var carriesTransfers: Bool { service.carriesTransfers }
  /// How many pairs of nodes have used up their share for transfers.
  public var limitedPairCount: Int { service.limitedPairCount }

  public func peer(_ node: NodeID) -> RelayPeer? { peers[node] }

  /// Whether a node has no way to reach this one. The loss of an only peer does not show whose network has failed.
  public func isCutOff(from node: NodeID) -> Bool {
    guard peers[node] == nil, hasHadSeveralPeers else { return false }
    return peers.isEmpty || (reachability == .unreachable && relays.isEmpty)
  }

  /// The circuits that this node carries or is setting up for others.
  public var circuitCount: Int { service.circuits.count }

  /// The relays through which to try reaching a node, the most promising first.
  ///
  /// - Parameter published: the relays in the node's profile.
  public func routes(to node: NodeID, published: [NodeAddress], now: Timestamp) -> [NodeAddress] {
    var known = published.filter { mayDial($0.address) }
    if let peer = peers[node], let relay = peer.relay, peer.direction == .outbound {
      known.insert(NodeAddress(node: relay, address: peer.address), at: 0)
    }
    let usual = selection.connected.isEmpty ? recentRelays : selection.connected
    return dialer.routes(published: known, connected: usual, now: now).filter { $0.node != node }
  }

  /// Whether to dial an address from a profile. One on this machine or a private network is dialled only if the whole
  /// market is there, so that a stranger cannot make it probe its surroundings.
  public func mayDial(_ address: PeerAddress) -> Bool {
    let scope = address.scope
    return scope == .global || (!hasHadGlobalPeer && peerScopes.contains(scope))
  }

  // MARK: Events

  /// Counts bytes that were read from a circuit. O(1).
  ///
  /// - Returns: for how many milliseconds to pause reading; nil if the circuit has to close.
  public mutating func charge(_ byteCount: Int, to circuit: RequestID, now: Timestamp) -> TimeSpan? {
    service.charge(byteCount, to: circuit, now: now)
  }

  /// Handles one event and appends the actions.
  public mutating func handle(_ event: RelayEvent, now: Timestamp, into actions: inout [RelayAction]) {
    switch event {
    case .connected(let peer): connected(peer, now: now, into: &actions)
    case .disconnected(let connection):
      guard let peer = peers.values.first(where: { $0.connection == connection }) else { return }
      forget(peer.node, now: now)
      dialer.disconnected(peer, now: now)
    case .received(let message, let node):
      guard let peer = directPeer(node) else { return }
      receive(message, from: peer, now: now, into: &actions)
    // Strangers can cause the next three at will, so planning waits for the timer.
    case .requested(let request, let requester): return serve(request, from: requester, now: now, into: &actions)
    case .tradeChecked(let request, let requester, let facts):
      return call(request, from: requester, facts: facts, now: now, into: &actions)
    case .closed(let id): return service.remove(id, into: &actions)
    case .wanted(let nodes): dialer.want(nodes, now: now)
    case .attemptEnded(let node): dialer.attemptEnded(node, now: now)
    case .relayFailed(let relay): dialer.noteFailure(of: relay, now: now)
    case .limits(let limits): service.limits = limits
    case .listeningOnIPv6(let address): service.ipv6 = address
    case .portMappingChanged(let publicPort): check.restart(publicPort: publicPort)
    case .timer: break
    }
    plan(now: now, into: &actions)
  }

  /// The peer with this id, if it is connected without a relay and reads relay messages.
  private func directPeer(_ node: NodeID) -> RelayPeer? {
    peers[node].flatMap { $0.relay == nil && $0.speaksRelay ? $0 : nil }
  }

  private mutating func connected(_ peer: RelayPeer, now: Timestamp, into actions: inout [RelayAction]) {
    forget(peer.node, now: now)
    peers[peer.node] = peer
    if peers.count > 1 { hasHadSeveralPeers = true }
    guard peer.relay == nil else { return }
    peerScopes.insert(peer.scope)
    check.connected(peer)
    if isAvailable, takesOffers(peer) { actions.append(.send(.available(true), to: peer.node)) }
  }

  /// Only a peer that has dialled this node knows that it can open a leg to it.
  private func takesOffers(_ peer: RelayPeer) -> Bool {
    peer.speaksRelay && peer.relay == nil && peer.direction == .inbound
  }

  private mutating func forget(_ node: NodeID, now: Timestamp) {
    guard peers.removeValue(forKey: node) != nil else { return }
    check.disconnected(node)
    selection.disconnected(node, now: now)
  }

  private mutating func receive(
    _ message: RelayMessage, from peer: RelayPeer, now: Timestamp, into actions: inout [RelayAction]
  ) {
    switch message {
    case .available(true):
      let wasKnown = selection.relay(peer.node) != nil
      selection.offered(by: peer)
      recentRelays = selection.connected
      if !wasKnown, selection.connected.count == 1 { dialer.regainedRelay(now: now) }
    case .available(false): selection.withdrawn(by: peer.node)
    case .call(let ticket, let caller):
      guard let relay = relayAddress(of: peer), callsByRelay.allows(peer.node, now: now) else { return }
      actions.append(.accept(ticket: ticket, caller: caller, relay: relay))
    case .introduction(let ticket, let caller, let ipv6):
      guard let relay = relayAddress(of: peer), callsByRelay.allows(peer.node, now: now) else { return }
      let introduction = Introduction(
        ticket: ticket, caller: caller, relay: relay, ipv6: ipv6, isCounterparty: dialer.wants(caller))
      actions.append(.meet(introduction))
    case .transferCut(let other):
      guard selection.relay(peer.node) != nil, dialer.wants(other) else { return }
      // The next stream tries the other relays first.
      dialer.noteFailure(of: peer.node, now: now)
      actions.append(.noteCut(with: other, relay: peer.node))
    case .echo(let id): actions.append(.send(.echoReply(id), to: peer.node))
    case .echoReply(let id): if service.finishEcho(id, from: peer.node) { actions.append(.answer(id, nil)) }
    case .check(let port):
      guard dialBacksByHost.allows(peer.address.host, now: now), dialBacks.spend(1, now: now) else { return }
      actions.append(.dialBack(NodeAddress(node: peer.node, address: PeerAddress(host: peer.address.host, port: port))))
    case .seenAs(let address): check.seen(at: address.host, by: peer.node)
    case .checkFailed: check.failed(by: peer.node, now: now)
    }
  }

  /// Where to accept a call. It is the host at the other end of the connection, so a call cannot direct this node anywhere
  /// else.
  private func relayAddress(of peer: RelayPeer) -> NodeAddress? {
    guard peer.direction == .inbound else { return selection.relay(peer.node) }
    return peer.listens.map { NodeAddress(node: peer.node, address: $0) }
  }

  // MARK: Relaying

  /// Whether a node would accept a call. One that this node has dialled may still be out of the caller's reach.
  private func canCall(_ node: NodeID) -> Bool {
    directPeer(node).map { takesOffers($0) || $0.listens != nil } ?? false
  }

  private func attendance(of node: NodeID) -> Attendance {
    guard node != own else { return hasWorker ? .withWorker : .withoutWorker }
    guard service.limits.isEnabled, canCall(node), let peer = peers[node] else { return .absent }
    return peer.hasWorker ? .withWorker : .withoutWorker
  }

  private mutating func serve(
    _ request: RelayRequest, from requester: Requester, now: Timestamp, into actions: inout [RelayAction]
  ) {
    do throws(RelayRefusal) {
      switch request {
      case .circuit(let circuit):
        try service.screen(requester, isTargetConnected: canCall(circuit.target), now: now)
        actions.append(.checkTrade(circuit, requester))
      case .ping(let target):
        try service.screen(requester, isTargetConnected: canCall(target), now: now)
        try service.startEcho(requester.id, to: target, now: now)
        actions.append(.send(.echo(requester.id), to: target))
      case .terms(let target):
        try service.screen(requester, isTargetConnected: canCall(target), now: now)
        actions.append(.state(service.terms(for: requester, to: target), to: requester.id))
      case .rollCall(let nodes): actions.append(.report(nodes.map(attendance), to: requester.id))
      case .accept(let ticket): actions.append(service.accept(ticket, from: requester, now: now))
      case .dialBack(let host):
        check.reached(by: requester.node, at: host, now: now)
        actions.append(.close(requester.id))
      }
    } catch {
      actions.append(.answer(requester.id, error))
    }
  }

  private mutating func call(
    _ request: CircuitRequest, from requester: Requester, facts: TradeFacts?, now: Timestamp,
    into actions: inout [RelayAction]
  ) {
    do throws(RelayRefusal) {
      guard canCall(request.target) else { throw .targetNotConnected }
      try service.admit(request, from: requester, facts: facts, now: now)
      let message: RelayMessage =
        request.purpose == .introduction
        ? .introduction(ticket: requester.id, caller: requester.node, ipv6: requester.usesIPv6 ? service.ipv6 : nil)
        : .call(ticket: requester.id, caller: requester.node)
      actions.append(.send(message, to: request.target))
    } catch {
      actions.append(.answer(requester.id, error))
    }
  }

  // MARK: Planning

  private mutating func plan(now: Timestamp, into actions: inout [RelayAction]) {
    service.expire(now: now, into: &actions)
    if isAvailable != service.isAvailable {
      isAvailable = service.isAvailable
      for node in peers.keys.sorted() where peers[node].map(takesOffers) == true {
        actions.append(.send(.available(isAvailable), to: node))
      }
    }
    check.plan(now: now, into: &actions)
    let wanted = selection.plan(needsRelays: check.result == .unreachable, now: now)
    if wanted != kept {
      kept = wanted
      actions.append(.keep(wanted))
    }
    if let publication, publication != published {
      published = publication
      actions.append(publication)
    }
    dialer.plan(isConnected: { [peers] in peers[$0] != nil }, now: now, into: &actions)
  }

  /// What to publish; nil while the profile should stay as it is. Profile updates are rationed, so a node that has
  /// lost all of its peers saves its update for the next relay.
  private var publication: RelayAction? {
    switch check.result {
    case .unknown, .reachable(nil): nil
    case .reachable(let address?): .publish(addresses: [address], relays: [])
    case .unreachable: peers.values.contains { $0.relay == nil } ? .publish(addresses: [], relays: relays) : nil
    }
  }
}
