import Accounts
import Coordination
import Foundation
import Gossip
import Leases
import Logging
import Market
import NIOCore
import NIOPosix
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import Relaying
import WorkerProtocol

/// What a lease's streams are for: the renter's way in and the log.
extension LeaseRuntime {

  /// How long to wait before a log is asked for again.
  private static let logBackoff = Backoff(first: .second, longest: .second * 30)
  /// How long before its end a lease may use a relay's reserve.
  private static let lastSaveMilliseconds: TimeSpan = 180_000

  /// Keeps what a lease's start command writes, for as long as it has one and can be used.
  func keepLog(of lease: LeaseView) {
    guard lease.record.setup?.setup.writesLog == true else { return }
    let trade = lease.sale.trade
    logFollowers.start(for: trade) { @LedgerActor [self] in
      var pause = Self.logBackoff.first
      while let lease = core.lease(trade), !lease.state(now: clock.now).isOver,
        lease.record.setup?.setup.writesLog == true
      {
        let stream = try? await logQuota.open(to: lease.sale.terms.provider) { @Sendable [opener] in
          try await opener.open(.log, of: trade.hex)
        }
        if let stream {
          try? await copyLog(of: trade, from: stream)
          pause = Self.logBackoff.first
          stream.close(promise: nil)
        }
        try? await Task.sleep(for: .milliseconds(pause))
        pause = Self.logBackoff.pause(after: pause)
      }
    }
  }

  private nonisolated func copyLog(of trade: TradeID, from stream: any Channel) async throws {
    logs.begin(trade, start: try await stream.line(UInt32.self, within: StreamServer.workerSeconds))
    try await stream.eventLoop.submit { [logs] in
      try stream.pipeline.syncOperations.addHandler(LogWriter(trade: trade, logs: logs))
      stream.read()
    }.get()
    try await stream.closeFuture.get()
  }

  /// Opens a stream for a renter that cannot reach this node.
  func call(_ renter: NodeID, _ ticket: [UInt8]) async {
    // A node without a lease here gets no connection.
    guard let ticket = StreamTicket(bytes: ticket), let lease = core.leaseInUse(with: renter) else { return }
    let address = await node.read { core, _ in core.peer(renter)?.relay == nil ? core.address(of: renter) : nil }
    let route = LeaseRoute(
      trade: lease.sale.trade, node: renter, addresses: address.map { [$0] } ?? [], paths: paths, isCallBack: true)
    do {
      try await server.call(renter, at: route, ticket: ticket, transport: context.transport)
    } catch {
      logger.info("could not connect back to a renter", metadata: ["node": "\(renter.short())", "why": "\(error)"])
      handle(.path(to: renter, .callFailed))
      await paths.noteFailure(error, with: renter)
    }
  }

  /// Tells the leases whose renters have no way to reach this node.
  func reportCutOffRenters() {
    for renter in core.counterparties where paths.isCutOff(from: renter) { handle(.path(to: renter, .cutOff)) }
  }
}

extension LeaseRuntime: LeaseGate {
  func noteStream(from renter: NodeID, to lease: TradeID) async {
    guard core.counterparty(of: lease, as: .provider) == renter else { return }
    paths.noteStream(with: renter)
    handle(.path(to: renter, .streamArrived))
  }

  func admit(_ lease: TradeID, _ service: WorkerStream.Service, for renter: NodeID) async -> String? {
    guard let known = core.lease(lease), known.own == .provider, known.sale.terms.buyer == renter else {
      return "no lease \(lease.short()) of this node is known here"
    }
    if known.isUnderReview, [.check, .speed, .progress].contains(service) { return nil }
    if service == .progress, !known.state(now: clock.now).isOver { return nil }
    if known.state(now: clock.now) == .ready {
      // The renter may come while the documents that admit it are still being written.
      await ledger.changes.waitUntil(atMost: .seconds(5)) { @Sendable in
        await LedgerActor.run { self.core.access(to: lease, now: self.clock.now) != .none }
      }
    }
    switch core.access(to: lease, now: clock.now) {
    case .shell: return nil
    case .check where service == .check || service == .speed: return nil
    case .fetch where service == .ssh || service == .erase: return nil
    case .check where known.record.isAccepted:
      return "lease \(lease.short()) has lost its files, and your node has yet to confirm that; try again in a moment"
    case .check, .fetch, .none:
      let state = known.state(now: clock.now)
      return "lease \(lease.short()) is \(state.name); it can be used when it is ready"
    }
  }
}

extension LeaseRuntime: LeaseLocator {
  func route(to lease: String) async throws -> LeaseRoute {
    let digits = LeaseDocument.digits(of: lease).lowercased()
    let found = leases(reachedAs: digits)
    guard let sale = found.first, found.count == 1, !digits.isEmpty else {
      throw StreamError.refused(
        found.count > 1
          ? "\(found.count) leases start with \(digits); type more digits"
          : "no rented lease with a machine matches \(digits.isEmpty ? "\"\"" : digits); `leases` lists your leases")
    }
    return await route(to: sale)
  }

  nonisolated func noteEntry(into lease: TradeID, _ outcome: EntryOutcome) {
    ledger.post(.lease(.entered(lease, outcome)))
  }

  /// The rented leases that a stream under a name could be for. Checks need an open lease itself, even before its start.
  func leases(reachedAs digits: String) -> [Sale] {
    ledger.core.sales(named: digits).compactMap { named in
      let isOpen = core.lease(named.trade)?.state(now: clock.now).isOver == false
      let reached = isOpen ? named : rental(of: named).lease(reachedAs: named.trade).sale
      return core.lease(reached.trade)?.own == .renter ? reached : nil
    }
  }

  private func route(to sale: Sale) async -> LeaseRoute {
    let provider = sale.terms.provider
    let (peer, address) = await node.read { core, _ in (core.peer(provider), core.address(of: provider)) }
    let isLinkedDirectly = peer != nil && peer?.relay == nil
    // If the link is inbound or relayed, a dial to the provider may hang at its router.
    let isDialable = peer == nil || (isLinkedDirectly && peer?.direction == .outbound)
    let addresses = isDialable ? address.map { [$0] } ?? [] : []
    var route = LeaseRoute(
      trade: sale.trade, node: provider, addresses: addresses, isLinkedDirectly: isLinkedDirectly, paths: paths)
    if !isLinkedDirectly, await isEnding(sale) { route.purpose = .lastSave }
    return route
  }

  /// Whether a lease's files have to be fetched now or never.
  private func isEnding(_ sale: Sale) async -> Bool {
    let isNearEnd = rental(of: sale).end - clock.now < Self.lastSaveMilliseconds
    if isNearEnd || core.lease(sale.trade)?.endTime != nil { return true }
    // The workspaces report a folder that cannot be read.
    let isStopping = try? await NIOThreadPool.singleton.runIfActive { [directory = context.directory] in
      try WorkspaceFolder.all(in: directory).contains { $0.isAsked(to: .stop) && $0.document.lease == sale.trade }
    }
    return isStopping == true
  }
}

/// Writes a log's stream to its file, and reads on when that is done.
private final class LogWriter: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private let trade: TradeID
  private let logs: LeaseLogs

  init(trade: TradeID, logs: LeaseLogs) {
    self.trade = trade
    self.logs = logs
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let channel = context.channel
    let bytes = Data(unwrapInboundIn(data).readableBytesView)
    logs.append(bytes, to: trade) { channel.read() }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if event as? ChannelEvent == .inputClosed { context.close(promise: nil) }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}

extension Setup {
  /// Whether the container's log can have anything in it: a command's output, or why the image does not run. A job tells
  /// the latter by itself, and with a group it needs the streams for its shells.
  fileprivate var writesLog: Bool { !command.isEmpty || (!image.isEmpty && group.isEmpty) }
}

extension StreamTickets {
  /// Sends its tickets through the node's links.
  convenience init(node: NodeRuntime) {
    self.init(eventLoop: MultiThreadedEventLoopGroup.singleton.any()) { provider, ticket in
      guard await node.read({ core, _ in core.peer(provider) != nil }) else { return false }
      node.post(.tell(provider, .streamRequest(ticket.bytes)))
      return true
    }
  }
}
