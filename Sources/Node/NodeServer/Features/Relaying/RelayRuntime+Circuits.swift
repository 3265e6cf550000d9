import Accounts
import Gossip
import Logging
import NIOCore
import NodeCore
import NodeCrypto
import Profiles
import Records
import Relaying
import Settlement
import Synchronization
import Transport

/// This node as an end of circuits.
extension RelayRuntime {
  /// How long one way of connecting is tried alone.
  private static let headStart: Duration = .seconds(1)
  /// A provider that has not answered in this time is not rented from.
  private static let meetingTimeout: Duration = .seconds(4)

  /// Opens a stream to a counterparty through the first relay that can reach it.
  func openStream(
    to peer: NodeID, for purpose: CircuitPurpose, on eventLoop: (any EventLoop)?
  ) async throws(StreamError) -> any Channel {
    try await throughRelays(to: peer, for: purpose, reach: await node.reach(of: peer), on: eventLoop) { leg in
      try await self.transport.openStream(to: peer, through: leg)
    }
  }

  /// Connects to a node that the owner is waiting for. Returns when it has sent its hello, or cannot be expected to.
  func meet(_ peer: NodeID) async {
    let hasGreeted: @Sendable (NodeCore) -> Bool = { $0.peer(peer)?.hasGreeted == true }
    let isBehindRouter = await !node.reach(of: peer).relays.isEmpty
    // The membership is dialling it too.
    if !isBehindRouter { await node.waitUntil(atMost: Self.headStart, hasGreeted) }
    let hasFailed = Mutex(false)
    if await node.read({ core, _ in core.peer(peer) == nil }) {
      Task {
        guard await !link(with: peer), isBehindRouter else { return }
        hasFailed.withLock { $0 = true }
        node.changes.signal()
      }
    }
    await node.waitUntil(atMost: Self.meetingTimeout) { core in hasGreeted(core) || hasFailed.withLock { $0 } }
  }

  /// Connects to a node: directly if it answers at an address, otherwise through a relay.
  @discardableResult
  func link(with peer: NodeID) async -> Bool {
    let attempt = linkAttempts.withLock { attempts in
      let attempt = attempts[peer] ?? Task { await attemptLink(with: peer) }
      attempts[peer] = attempt
      return attempt
    }
    return await attempt.value
  }

  private func attemptLink(with peer: NodeID) async -> Bool {
    defer { linkAttempts.withLock { $0[peer] = nil } }
    let reach = await node.reach(of: peer)
    // A router that drops the dial must not hold up the relay. A direct link that comes later replaces the relayed one.
    let direct = Task { await dial(peer, at: reach.addresses) }
    if await direct.value(within: Self.headStart) == true { return true }
    do {
      _ = try await throughRelays(to: peer, for: .link, reach: reach, on: nil) { leg in
        try await self.transport.dial(peer, through: leg)
      }
      return true
    } catch {
      logger.debug("could not reach a counterparty", metadata: ["node": "\(peer.short())", "why": "\(error)"])
      return await direct.value
    }
  }

  /// Connects to a node on this machine's LAN, or at the first of its published addresses that answers.
  func dial(_ peer: NodeID, at published: [PeerAddress]) async -> Bool {
    var addresses = core.withLock { published.filter($0.mayDial) }
    let isMarketOnInternet = core.withLock { $0.hasHadGlobalPeer }
    if isMarketOnInternet, let local = await lan.address(of: peer) { addresses.insert(local, at: 0) }
    for address in addresses {
      guard let connection = try? await transport.dial(host: address.host, port: Int(address.port), expecting: peer)
      else { continue }
      node.post([.dialed(connection, address)])
      return true
    }
    return false
  }

  func routes(to peer: NodeID, reach: Reach) -> [NodeAddress] {
    core.withLock { $0.routes(to: peer, published: reach.relays, now: clock.now) }.filter { $0.node != node.own }
  }

  /// Asks one relay after another for a circuit, until `use` succeeds on one.
  private func throughRelays<Value: Sendable>(
    to peer: NodeID, for purpose: CircuitPurpose, reach: Reach, on eventLoop: (any EventLoop)?,
    _ use: @Sendable (RelayLeg) async throws -> Value
  ) async throws(StreamError) -> Value {
    let relays = routes(to: peer, reach: reach)
    guard !relays.isEmpty else { throw .unreachable(["it has no known relay"]) }
    let receipt = await latestReceipt(with: peer)
    let request = CircuitRequest(target: peer, purpose: purpose, receipt: receipt)
    var reasons: [String] = []
    var shortage: StreamError?
    for relay in relays {
      do {
        let leg = try await openLeg(to: relay, on: eventLoop)
        try await leg.ask(.circuit(request))
        return try await use(leg)
      } catch {
        post(.relayFailed(relay.node))
        reasons.append("relay \(relay.node.short()): \(error)")
        if let refusal = error as? RelayRefusal, refusal.isShortage {
          shortage = .notRelayed(refusal.text(of: relay.node))
        }
      }
    }
    throw shortage ?? .unreachable(reasons)
  }

  /// Asks a relay what it would carry to a node.
  func terms(of relay: NodeAddress, to peer: NodeID) async throws -> RelayTerms? {
    try await openLeg(to: relay).ask(.terms(peer)).terms
  }

  /// The receipt of the trade with a node that ends last. Accounts keep receipts after the feeds have pruned them.
  func latestReceipt(with peer: NodeID) async -> Receipt? {
    await ledger.read { accounts in
      accounts.journal(of: peer).charges.values.max { $0.sale.terms.end < $1.sale.terms.end }?.receipt
    }
  }

  func openLeg(to peer: NodeAddress, on eventLoop: (any EventLoop)? = nil) async throws(TransportError) -> RelayLeg {
    try await transport.openRelayLeg(
      host: peer.address.host, port: Int(peer.address.port), expecting: peer.node, on: eventLoop)
  }

  func acceptCall(_ ticket: RequestID, from caller: NodeID, at relay: NodeAddress) async {
    do {
      transport.accept(caller, through: try await openLeg(to: relay), after: RelayRequest.accept(ticket).encoded())
    } catch {
      logger.debug(
        "could not accept a relayed connection", metadata: ["relay": "\(relay.node.short())", "why": "\(error)"])
    }
  }

  func dialBack(_ peer: NodeAddress) async {
    do {
      try await openLeg(to: peer).finish(with: RelayRequest.dialBack(host: peer.address.host).encoded())
    } catch .tooManyConnections, .shutDown {
      // This says nothing about the peer, which asks again later.
    } catch {
      send(.seenAs(peer.address), to: peer.node)
      send(.checkFailed, to: peer.node)
    }
  }
}

extension RelayRefusal {
  func text(of relay: NodeID) -> String { "relay \(relay.short()) refuses them because \(self)" }
}

extension RelayLeg {
  var address: PeerAddress? { remote.map { PeerAddress(host: $0.host, port: UInt16(clamping: $0.port)) } }

  /// Sends a request, and waits until the relay grants it. The leg is closed if it does not.
  @discardableResult
  func ask(_ request: RelayRequest) async throws -> RelayAnswer {
    send(request.encoded())
    do {
      let answer = try RelayAnswer(decoding: await receive())
      if let refusal = answer.refusal { throw refusal }
      return answer
    } catch {
      close()
      throw error
    }
  }
}
