import Accounts
import Gossip
import Logging
import Market
import NIOCore
import NodeCore
import NodeCrypto
import Profiles
import Records
import Relaying
import Settlement
import Transport

/// This node as an end of circuits.
extension RelayRuntime {
  /// Opens a stream to a counterparty through the first relay that can reach it.
  func openStream(
    to peer: NodeID, for purpose: CircuitPurpose, on eventLoop: (any EventLoop)?
  ) async throws(StreamError) -> any Channel {
    try await throughRelays(to: peer, for: purpose, reach: await node.reach(of: peer), on: eventLoop) { leg in
      try await self.transport.openStream(to: peer, through: leg)
    }
  }

  /// Connects to a counterparty: directly if it publishes an address that answers, otherwise through a relay.
  func link(with peer: NodeID) async {
    let reach = await node.reach(of: peer)
    if await dial(peer, at: reach.addresses) { return }
    do {
      _ = try await throughRelays(to: peer, for: .link, reach: reach, on: nil) { leg in
        try await self.transport.dial(peer, through: leg)
      }
    } catch {
      logger.debug("could not reach a counterparty", metadata: ["node": "\(peer.short())", "why": "\(error)"])
    }
  }

  /// Connects to a node at the first of its published addresses that answers.
  func dial(_ peer: NodeID, at addresses: [PeerAddress]) async -> Bool {
    for address in addresses where core.withLock({ $0.mayDial(address) }) {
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
    if receipt == nil {
      guard purpose == .link, await node.read({ core, _ in core.requiresCover(peer) }) else {
        throw .unreachable(["relays serve only the parties of a trade"])
      }
    }
    let request = CircuitRequest(target: peer, purpose: purpose, receipt: receipt)
    var reasons: [String] = []
    var shortage: StreamError?
    for relay in relays {
      do {
        return try await use(openCircuit(request, at: relay, on: eventLoop))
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

  private func openCircuit(
    _ request: CircuitRequest, at relay: NodeAddress, on eventLoop: (any EventLoop)?
  ) async throws -> RelayLeg {
    let leg = try await openLeg(to: relay, on: eventLoop)
    do {
      try await leg.ask(.circuit(request))
      return leg
    } catch is DisconnectReason where request.purpose == .lastSave {
      // A relay of an earlier version hangs up on a request that it cannot read.
      let plain = CircuitRequest(target: request.target, purpose: .stream, receipt: request.receipt)
      return try await openCircuit(plain, at: relay, on: eventLoop)
    }
  }

  /// Asks a relay what it would carry to a node; nil from an earlier version, which is only asked whether it is there.
  func terms(of relay: NodeAddress, to peer: NodeID) async throws -> RelayTerms? {
    do {
      return try await openLeg(to: relay).ask(.terms(peer)).terms
    } catch is DisconnectReason {
      try await openLeg(to: relay).ask(.ping(peer))
      return nil
    }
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
