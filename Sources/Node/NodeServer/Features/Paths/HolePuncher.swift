import Gossip
import Logging
import NIOCore
import NodeCrypto
import Relaying
import Synchronization
import Transport

/// Opens direct streams between two nodes behind routers, which a relay introduces to each other.
final class HolePuncher: Sendable {
  /// A relay introduces nodes over IPv6 on a port of its own, beyond those that nodes on one machine take. On its usual
  /// port, peers that dial it by name would switch to IPv6, and no longer learn whether they are reachable over IPv4.
  private static let ipv6PortOffset = 10

  private let relays: RelayRuntime
  private let guardian = Mutex(PunchGuard())
  private let hasTriedIPv6 = Atomic(false)

  /// - Parameter answersCalls: only a provider shows its address to nodes that ask for it.
  init(relays: RelayRuntime, answersCalls: Bool) {
    self.relays = relays
    relays.onIntroduction.set { introduction in
      if answersCalls { Task { await self.answer(introduction) } }
    }
  }

  /// The relay at its IPv6 address; nil unless this node can and may dial that.
  func rendezvous(with relay: NodeID, overIPv6 address: PeerAddress?) -> NodeAddress? {
    guard let address, address.ipv6Site != nil, PunchGuard.mayDial(address, ownHosts: LocalHost.addresses) else {
      return nil
    }
    return NodeAddress(node: relay, address: address)
  }

  func openStream(to peer: NodeID, at rendezvous: NodeAddress, on eventLoop: (any EventLoop)?) async throws
    -> any Channel
  {
    let request = CircuitRequest(target: peer, purpose: .introduction, receipt: await relays.latestReceipt(with: peer))
    let leg = try await relays.openLeg(to: rendezvous, on: eventLoop)
    return try await punch(to: peer, after: .circuit(request), on: leg, direction: .outbound)
  }

  private func answer(_ introduction: Introduction) async {
    guard guardian.withLock({ $0.admit(introduction, now: relays.clock.now) }) else { return }
    // Without IPv6 it answers over IPv4, which ends the caller's attempt at once.
    let relay = rendezvous(with: introduction.relay.node, overIPv6: introduction.ipv6) ?? introduction.relay
    let caller = introduction.caller
    do {
      let leg = try await relays.openLeg(to: relay)
      let stream = try await punch(to: caller, after: .accept(introduction.ticket), on: leg, direction: .inbound)
      guardian.withLock { $0.noteSuccess(of: introduction) }
      relays.node.acceptStream((stream, caller))
    } catch {
      relays.logger.debug("could not punch a connection", metadata: ["node": "\(caller.short())", "why": "\(error)"])
    }
  }

  private func punch(
    to peer: NodeID, after request: RelayRequest, on leg: RelayLeg, direction: ConnectionDirection
  ) async throws -> any Channel {
    defer { leg.close() }
    // Read beforehand, because the dial has to follow the answer at once.
    let ownHosts = LocalHost.addresses
    guard let address = try await leg.ask(request).address, PunchGuard.mayDial(address, ownHosts: ownHosts) else {
      throw StreamError.refused("the relay has named no public address")
    }
    let remote = Endpoint(host: address.host, port: Int(address.port))
    return try await relays.transport.punchStream(to: peer, at: remote, beside: leg, direction: direction)
  }

  /// Lets this node introduce others over IPv6, once it turns out to be a relay on all of its interfaces.
  func listenOnIPv6IfRelaying() async {
    let (reachability, limits) = relays.core.withLock { ($0.reachability, $0.limits) }
    guard case .reachable = reachability, limits.isEnabled, ["0.0.0.0", "::"].contains(relays.listening.host),
      !hasTriedIPv6.exchange(true, ordering: .relaxed),
      let port = UInt16(exactly: relays.listening.port + Self.ipv6PortOffset),
      let address = LocalHost.addresses.map({ PeerAddress(host: $0, port: port) }).first(where: { $0.ipv6Site != nil })
    else { return }
    do {
      try await relays.transport.listen(host: address.host, port: Int(port))
      relays.post(.listeningOnIPv6(address))
    } catch {
      relays.logger.notice("cannot introduce nodes over IPv6", metadata: ["why": "\(error)"])
    }
  }
}
