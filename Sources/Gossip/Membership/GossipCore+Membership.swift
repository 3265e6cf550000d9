import Market
import NodeCrypto
import Wire

/// The membership joined to connections and messages.
extension GossipCore {
  // MARK: What others ask

  /// The links of the overlay, ascending by node: to these entries are broadcast, and with these heads are compared.
  public var neighbours: [Peer] { peers.neighbours }

  /// The addresses to keep over a restart: first those of the neighbours that this node chose itself.
  public var keptAddresses: [(address: PeerAddress, node: NodeID)] {
    membership.keptAddresses.map { ($0.address, $0.node) }
  }

  /// Takes `count` units from a peer's budget; false when there are fewer, and then the caller ignores what they are
  /// for.
  public mutating func spend(_ kind: BudgetKind, count: Int, peer: NodeID, now: Timestamp) -> Bool {
    membership.score.spend(kind, count: count, peer: peer, now: now)
  }

  /// Notes a fault that an honest peer commits seldom. When there were too many of late, the connection ends, without a
  /// ban.
  public mutating func penalize(
    _ peer: NodeID, _ penalty: Penalty, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    guard membership.score.penalize(peer, penalty, now: now) else { return }
    update(now: now, into: &effects) { membership, actions in
      membership.giveUpUnreliable(peer, now: now, into: &actions)
      membership.plan(now: now, into: &actions)
    }
  }

  /// Keeps direct connections to these nodes, and no longer to others: the counterparties of undecided trades. A node
  /// that cannot be reached directly still gets everything through the overlay.
  public mutating func wants(directly nodes: [NodeID], now: Timestamp, into effects: inout [GossipEffect]) {
    update(now: now, into: &effects) { membership, actions in membership.want(nodes, now: now, into: &actions) }
  }

  /// Notes that a peer was the first to bring an entry of `author`.
  mutating func noteFirst(of author: NodeID, by peer: NodeID, now: Timestamp) {
    membership.useful(peer, now: now)
    membership.noteWay(to: author, by: peer)
  }

  // MARK: Dials

  /// An attempt to open a connection has reached a node; its connection has been reported by
  /// ``connected(_:node:address:direction:now:into:)``.
  public mutating func dialed(_ address: PeerAddress, node: NodeID, now: Timestamp) {
    membership.dialed(address, node: node, now: now)
  }

  /// An attempt to open a connection has failed.
  public mutating func dialFailed(
    _ address: PeerAddress, isOwn: Bool, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    update(now: now, into: &effects) { membership, actions in
      membership.dialFailed(address, isOwn: isOwn, now: now, into: &actions)
    }
  }

  /// Adds an address from an earlier run; the most trusted come first and are dialled first.
  public mutating func learn(_ address: PeerAddress, now: Timestamp) {
    membership.learn(address, isBootstrap: false, now: now)
  }

  /// Adds a bootstrap address while the node runs, and dials it at once.
  public mutating func join(through address: PeerAddress, now: Timestamp, into effects: inout [GossipEffect]) {
    if hasNobodyToAsk { catchUp = CatchUpTracker() }
    update(now: now, into: &effects) { membership, actions in
      membership.join(through: address, now: now, into: &actions)
    }
  }

  // MARK: Connections

  /// Ends a connection for which there is no room, and says where else to try.
  mutating func turnAway(_ connection: ConnectionID, now: Timestamp, into effects: inout [GossipEffect]) {
    let addresses = membership.giveAway(
      parameters.walks.maximumAddresses, to: own, isNewcomer: true, now: now)
    greet(connection, into: &effects)
    effects.send(MembershipMessage.disconnect(addresses: addresses).wire, to: connection, priority: .answer)
    effects.append(.disconnect(connection: connection, cause: .full(maximum: parameters.views.maximumConnections)))
  }

  /// Lets `change` change the membership, and carries out the resulting actions.
  mutating func update(
    now: Timestamp, into effects: inout [GossipEffect],
    _ change: (inout Membership, inout [MembershipAction]) -> Void
  ) {
    var actions: [MembershipAction] = []
    change(&membership, &actions)
    for action in actions {
      switch action {
      case .send(let message, let node):
        guard let connection = peers.connection(to: node) else { continue }
        effects.send(message.wire, to: connection, priority: .answer)
      case .dial(let address): effects.append(.dial(address))
      case .close(let node, let cause):
        guard let connection = peers.connection(to: node) else { continue }
        effects.append(.disconnect(connection: connection, cause: cause))
        forget(connection)
        plan(now: now, into: &effects)
      case .linked(let node, let kind): linked(node, kind, now: now, into: &effects)
      }
    }
  }

  private mutating func linked(
    _ node: NodeID, _ kind: LinkKind, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    guard let peer = peers[node] else { return }
    let connection = peer.connection
    peers.note(link: kind, on: connection)
    guard !isResting else { return }
    broadcast.connected(connection, takesAll: kind != .direct, now: now)
    if peer.relay == nil { startBulletins(with: peer, now: now, into: &effects) }
    if peer.link == .direct, kind != .direct, isCaughtUp { bulletins.askForHeartbeats(on: connection, into: &effects) }
    // History is not fetched at a relay's expense.
    guard peer.link == nil, peer.relay == nil else { return }
    feedSearch.linked(peer, peers: peers, feeds: feeds, into: &effects)
    // A comparison shows to both sides what they lack, but only the side that begins it knows when it is over.
    let isDialled = peer.direction == .outbound
    if catchUp.isBehind { catchUp.add(connection, isDialled: isDialled, gap: now - feeds.latestTime) }
    if isDialled || catchUp.isBehind || doubt != nil { compare(with: connection, now: now, into: &effects) }
  }

  // MARK: Messages

  mutating func receivedHello(_ wire: WireHello, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect])
    throws(Misbehaviour)
  {
    let hello = try Hello(wire, from: peer, maximumAgentBytes: parameters.maximumAgentBytes)
    guard !hello.isOutdated(minimumProtocol: minimumProtocol) else {
      return refuse(outdated: peer, agent: hello.agent, now: now, into: &effects)
    }
    versionConflicts.noteAccepted(peer.node)
    peers.noteGreeting(on: peer.connection)
    if ownFeed.noteHello(now: now) { clocks.awaitSummary(now: now) }
    if !isResting { receivedOwnHead(hello, from: peer, now: now, into: &effects) }
    peers.note(hello, on: peer.connection)
    if skipsHistory, hello.features.contains(.history) { antiEntropy.skippingPeers.insert(peer.node) }
    effects.append(.greeted(peer.node, hello.delivery))
    guard let address = try hello.address(of: peer) else { return }
    if hello.isAddressBelieved(of: peer) {
      peers.note(listens: address, on: peer.connection)
      membership.claimed(address, by: peer.node, now: now)
    } else {
      membership.hear([NodeAddress(node: peer.node, address: address)], from: peer.node, now: now)
    }
  }

  /// Notes how much a peer holds of this node's own feed, before this node writes to it.
  private mutating func receivedOwnHead(
    _ hello: Hello, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    do throws(Misbehaviour) {
      guard let head = try hello.ownHead() else { return }
      takeHead(of: peer, author: own, sequence: head.sequence)
      if let held = feeds.feed(of: own)?.id(at: head.sequence), held != head.entry {
        suspect(peer, [(own, head.sequence)], now: now, into: &effects)
      }
      plan(now: now, into: &effects)
    } catch {
      punish(peer.connection, error.description, now: now, into: &effects)
    }
  }

  mutating func receivedMembership(
    _ message: WirePeerMessage.OneOf_Message, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]
  ) throws(Misbehaviour) {
    if case .disconnect(let farewell) = message, !farewell.refusal.isEmpty {
      return receivedRefusal(farewell.refusal, from: peer, now: now, into: &effects)
    }
    let read: MembershipMessage
    do {
      read = try MembershipMessage(wire: message, walks: parameters.walks)
    } catch {
      if case .linkKind(let kind) = error, kind > 0 { return }
      throw Misbehaviour(error.description)
    }
    update(now: now, into: &effects) { membership, actions in
      membership.received(read, from: peer.node, now: now, into: &actions)
    }
  }
}
