import Dispatch
import Gossip
import Logging
import Market
import NIOCore
import NodeCore
import NodeCrypto
import Profiles
import Records
import Relaying
import ServiceLifecycle
import Synchronization
import Transport

/// ``RelayCore`` with its I/O around it.
///
/// Events are handled in order on a queue of their own. The core is behind a lock as well, because event loops charge
/// each relayed chunk to it directly.
final class RelayRuntime: Sendable {
  private static let tick = Duration.seconds(1)
  /// The usage is saved when it has grown by this much, so that a crash forgets little of it.
  private static let unsavedByteLimit: Int64 = 16 << 20

  let node: NodeRuntime
  let ledger: LedgerRuntime
  let clock: NodeClock
  let transport: Transport
  let listening: HostPort
  let advertisedHost: String?
  let limits: @Sendable (NodeSettings) -> RelayLimits
  let logger: Logger
  let core: Mutex<RelayCore>
  let results: CounterFamily
  let onIntroduction = Callback<Introduction>()
  let onCut = Callback<(peer: NodeID, relay: NodeID)>()

  let lan: LANDiscovery
  /// The attempts to link that are under way.
  let linkAttempts = Mutex<[NodeID: Task<Bool, Never>]>([:])
  private let usageFile: RelayUsageFile
  private let savedUsage: Mutex<RelayUsage>
  private let queue = DispatchQueue(label: "p2pnode.relay")
  /// The connections of requests to this node.
  private let legs = Mutex<[RequestID: RelayLeg]>([:])

  init(_ context: NodeContext, ledger: LedgerRuntime, limits: @escaping @Sendable (NodeSettings) -> RelayLimits)
    async throws
  {
    self.ledger = ledger
    node = context.node
    transport = context.transport
    listening = context.listening
    clock = context.clock
    logger = context.logger
    advertisedHost = context.settings.advertise
    self.limits = limits
    lan = LANDiscovery(context)
    usageFile = RelayUsageFile(context.directory, logger: logger)
    let now = clock.now
    let usage = try usageFile.load() ?? RelayUsage(month: Month(of: now))
    savedUsage = Mutex(usage)
    core = Mutex(
      RelayCore(
        own: node.own, hasWorker: context.settings.worker != nil, port: UInt16(clamping: listening.port),
        advertisedHost: advertisedHost, limits: limits(context.settings),
        usage: usage, gossip: context.settings.gossip, seed: Sodium.randomNumber(), now: now))
    results = CounterFamily("p2pnode_relay_requests_total", label: "result", in: node.instruments.registry)
    node.acceptRelayLeg.set { self.accept($0) }
    await node.observe { self.nodeUpdated($0) }
    await ledger.dial(with: { await self.meet($0) })
    await ledger.observe { update in
      if case .counterparties(let nodes) = update { self.post(.wanted(nodes)) }
    }
  }

  // MARK: Input, from any thread

  func post(_ event: RelayEvent) { queue.async { self.handle(event) } }

  @WriterActor private func nodeUpdated(_ update: NodeUpdate) {
    switch update {
    case .greeted(let id, _): if let peer = node.core.peer(id), peer.hasGreeted { greeted(peer) }
    case .heard(.relay(let bytes), let peer): received(bytes, from: peer)
    case .disconnected(let connection): post(.disconnected(connection: connection))
    default: break
    }
  }

  @WriterActor private func greeted(_ peer: Peer) {
    // The hello of a resting node offers no relay messages.
    let speaksRelay = peer.features.contains(.relay) && node.core.restState != .resting
    var relayPeer = RelayPeer(
      node: peer.node, connection: peer.connection, address: peer.address, direction: peer.direction,
      relay: peer.relay, speaksRelay: speaksRelay, connectedAt: peer.connectedAt)
    relayPeer.hasWorker = peer.delivery == .worker
    if peer.features.contains(.rollCall) { relayPeer.listens = peer.listens }
    post(.connected(relayPeer))
  }

  /// A peer has sent a relay message. One that cannot be read is ignored, since a later version may add kinds.
  private func received(_ bytes: [UInt8], from peer: NodeID) {
    guard let message = try? RelayMessage(decoding: bytes) else { return results["unreadable"].increment() }
    post(.received(message, from: peer))
  }

  /// A node has opened a connection with the purpose "relay".
  private func accept(_ leg: RelayLeg) {
    Task {
      guard let bytes = try? await leg.receive(), let request = try? RelayRequest(decoding: bytes) else {
        results["unreadable"].increment()
        return leg.close()
      }
      let requester = Requester(
        id: RequestID(Sodium.randomNumber()), node: leg.node, origin: Origin("\(leg.origin)"),
        usesIPv6: leg.address?.ipv6Site != nil)
      queue.async { self.serve(request, from: requester, on: leg) }
    }
  }

  // MARK: On the queue

  private func serve(_ request: RelayRequest, from requester: Requester, on leg: RelayLeg) {
    legs.withLock { $0[requester.id] = leg }
    handle(.requested(request, requester))
    leg.onClose {
      self.queue.async {
        self.legs.withLock { $0[requester.id] = nil }
        self.handle(.closed(requester.id))
      }
    }
  }

  private func leg(_ id: RequestID) -> RelayLeg? { legs.withLock { $0[id] } }

  private func handle(_ event: RelayEvent) {
    dispatchPrecondition(condition: .onQueue(queue))
    var actions: [RelayAction] = []
    core.withLock { $0.handle(event, now: clock.now, into: &actions) }
    for action in actions { perform(action) }
  }

  private func perform(_ action: RelayAction) {
    switch action {
    case .send(let message, let peer): send(message, to: peer)
    case .checkTrade(let request, let requester):
      Task {
        let facts = await node.tradeFacts(of: request, from: requester.node)
        queue.async {
          // A caller that has left meanwhile must not hold a circuit.
          if self.leg(requester.id) != nil { self.handle(.tradeChecked(request, requester, facts)) }
        }
      }
    case .answer(let id, let refusal):
      results[refusal?.metricLabel ?? "pinged"].increment()
      leg(id)?.finish(with: RelayAnswer(refusal: refusal).encoded())
    case .join(let caller, let callee): join(caller, callee)
    case .introduce(let caller, let callee): introduce(caller, callee)
    case .state(let terms, let id): leg(id)?.finish(with: RelayAnswer(terms: terms).encoded())
    case .report(let roll, let id): leg(id)?.finish(with: RelayAnswer(roll: roll).encoded())
    case .meet(let introduction): onIntroduction(introduction)
    case .noteCut(let peer, let relay): onCut((peer, relay))
    case .close(let id): leg(id)?.close()
    case .accept(let ticket, let caller, let relay): Task { await acceptCall(ticket, from: caller, at: relay) }
    case .dialBack(let peer): Task { await dialBack(peer) }
    case .connect(let counterparty):
      Task {
        await link(with: counterparty)
        post(.attemptEnded(counterparty))
      }
    case .keep(let relays): node.post(.keepRelays(relays))
    case .publish(let addresses, let relays):
      node.updateProfile { $0.reach = Reach(addresses: addresses, relays: relays) }
    }
  }

  func send(_ message: RelayMessage, to peer: NodeID) { node.post(.tell(peer, .relay(message.encoded()))) }

  /// Both dial when their answer arrives. The difference between those moments is at most the time that a packet takes
  /// from one to the other, so their SYNs cross. The legs stay open meanwhile, which keeps the routers' ports.
  private func introduce(_ caller: RequestID, _ callee: RequestID) {
    results["introduced"].increment()
    let toCaller = RelayAnswer(address: leg(callee)?.address).encoded()
    let toCallee = RelayAnswer(address: leg(caller)?.address).encoded()
    leg(caller)?.send(toCaller)
    leg(callee)?.send(toCallee)
  }

  private func join(_ caller: RequestID, _ callee: RequestID) {
    guard let callerLeg = leg(caller), let calleeLeg = leg(callee) else {
      for id in [caller, callee] { leg(id)?.close() }
      return
    }
    results["joined"].increment()
    transport.join(caller: callerLeg, callee: calleeLeg, answer: RelayAnswer(refusal: nil).encoded()) { byteCount in
      let pause = self.core.withLock { $0.charge(byteCount, to: caller, now: self.clock.now) }
      return pause.map { TimeAmount.milliseconds($0.milliseconds) }
    }
  }
}

extension RelayRuntime {
  func run() async throws {
    let responder = await lan.startAnswering()
    defer { responder?.close(promise: nil) }
    await Periodic.run(every: Self.tick) {
      self.post(.timer)
      self.saveUsage(ifGrownBy: Self.unsavedByteLimit)
    }
    saveUsage(ifGrownBy: 1)
  }

  private func saveUsage(ifGrownBy byteCount: Int64) {
    savedUsage.withLock { saved in
      let usage = core.withLock { $0.usage }
      let savedBytes = saved.month == usage.month ? saved.bytes : 0
      guard usage.bytes - savedBytes >= byteCount else { return }
      // A failure is tried again with the next portion, and not every second.
      saved = usage
      do {
        try usageFile.save(usage)
      } catch {
        logger.warning("could not save the relay traffic count", metadata: ["why": "\(error)"])
      }
    }
  }
}

extension RelayRefusal {
  var metricLabel: String {
    switch self {
    case .disabled: "disabled"
    case .targetNotConnected: "target_not_connected"
    case .noTrade: "no_trade"
    case .tradeNotLive: "trade_not_live"
    case .tooManyCircuits: "too_many_circuits"
    case .tooManyRequests: "too_many_requests"
    case .budgetSpent: "budget_spent"
    case .targetSilent: "target_silent"
    }
  }
}
