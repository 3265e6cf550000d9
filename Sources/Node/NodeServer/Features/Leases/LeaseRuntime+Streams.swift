import Foundation
import Gossip
import Leases
import NIOCore
import NIOPosix
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import Transport
import WorkerProtocol

/// What a lease's streams are for: the renter's way in and the log.
extension LeaseRuntime {

  /// How long to wait before a log is asked for again.
  private static let logPause = Duration.seconds(1)

  /// Prepares what opens and serves streams. To be called before the first event.
  func connect(over transport: Transport) {
    let tickets = StreamTickets(eventLoop: MultiThreadedEventLoopGroup.singleton.any()) { [node] provider, ticket in
      guard await node.read({ core, _ in core.peer(provider) != nil }) else { return false }
      node.post(.tell(provider, .streamRequest(ticket.bytes)))
      return true
    }
    opener = StreamOpener(transport: transport, routes: self, tickets: tickets)
    server = StreamServer(
      gate: self, workerSocket: worker?.path, tickets: tickets, networkFile: NetworkFileServer(file: node.genesis.file),
      logger: logger)
    followProgress()
  }

  /// The socket through which programs of this machine reach leases.
  func streamSocket(of directory: DataDirectory) throws -> StreamSocket {
    guard let opener else { preconditionFailure("a socket for streams without a way to open them") }
    return StreamSocket(
      path: try NodeSocket.streamPath(inDataDirectory: directory.path), opener: opener, logger: logger)
  }

  /// Keeps what a lease's start command writes, for as long as it has one and can be used.
  func keepLog(of lease: LeaseView) {
    guard let opener, lease.record.setup?.setup.writesLog == true else { return }
    let trade = lease.sale.trade
    logFollowers.start(for: trade) { [self] in
      var pause = Self.logPause
      while let lease = await onQueue({ self.core.lease(trade) }), !lease.state(now: NodeRuntime.now).isOver,
        lease.record.setup?.setup.writesLog == true
      {
        let stream = try? await logQuota.open(to: lease.sale.terms.provider) {
          try await opener.open(.log, of: trade.hex)
        }
        if let stream {
          try? await copyLog(of: trade, from: stream)
          pause = Self.logPause
          stream.close(promise: nil)
        }
        try? await Task.sleep(for: pause)
        pause = min(pause * 2, Self.logPause * 30)
      }
    }
  }

  private func copyLog(of trade: TradeID, from stream: any Channel) async throws {
    logs.begin(trade, start: try await stream.line(UInt32.self, within: StreamServer.workerSeconds))
    try await stream.eventLoop.submit { [logs] in
      try stream.pipeline.syncOperations.addHandler(LogWriter(trade: trade, logs: logs))
      stream.read()
    }.get()
    try await stream.closeFuture.get()
  }

  /// Opens a stream for a renter that cannot reach this node.
  func call(_ renter: NodeID, _ ticket: [UInt8]) {
    guard let server, let transport = node.transport, let ticket = StreamTicket(bytes: ticket) else { return }
    Task {
      // A node without a lease here gets no connection.
      let lease = await onQueue { self.core.leaseInUse(with: renter) }
      guard let lease else { return }
      let address = await node.read { core, _ in core.peer(renter)?.relay == nil ? core.address(of: renter) : nil }
      let route = LeaseRoute(
        trade: lease.sale.trade, node: renter, addresses: address.map { [$0] } ?? [], relays: node.relays)
      await server.call(renter, at: route, ticket: ticket, transport: transport)
    }
  }
}

extension LeaseRuntime: LeaseGate {
  func admit(_ lease: TradeID, _ service: WorkerStream.Service, for renter: NodeID) async -> String? {
    await onQueue {
      guard let known = self.core.lease(lease), known.own == .provider, known.sale.terms.buyer == renter else {
        return "no lease \(lease.short()) of this node is known here"
      }
      if known.isUnderReview, service == .check || service == .progress { return nil }
      if service == .progress, !known.state(now: NodeRuntime.now).isOver { return nil }
      switch self.core.access(to: lease, now: NodeRuntime.now) {
      case .shell: return nil
      case .check where service == .check: return nil
      case .fetch where service == .ssh: return nil
      case .check, .fetch, .none:
        let state = known.state(now: NodeRuntime.now)
        return "lease \(lease.short()) is \(state.name); it can be used when it is ready"
      }
    }
  }
}

extension LeaseRuntime: LeaseRoutes {
  func route(to lease: String) async throws -> LeaseRoute {
    let digits = LeaseDocument.digits(of: lease).lowercased()
    let found = await onQueue {
      self.sales.matching(digits).filter { self.core.lease($0.trade)?.own == .renter }
    }
    guard let sale = found.first, found.count == 1, !digits.isEmpty else {
      throw StreamError.refused(
        found.count > 1
          ? "\(found.count) leases start with \(digits); type more digits"
          : "no rented lease with a machine matches \(digits.isEmpty ? "\"\"" : digits); `leases` lists your leases")
    }
    let current = await onQueue { self.current(sale) }
    return await route(to: current)
  }

  func noteEntry(into lease: TradeID, _ outcome: EntryOutcome) { ledger.post(.lease(.entered(lease, outcome))) }

  /// The lease in which the machine of a lease that is over goes on.
  private func current(_ sale: Sale) -> Sale {
    guard NodeRuntime.now >= sale.terms.end,
      let next = core.successor(of: sale)
    else { return sale }
    return current(next.sale)
  }

  private func route(to sale: Sale) async -> LeaseRoute {
    let provider = sale.terms.provider
    let (peer, address) = await node.read { core, _ in (core.peer(provider), core.address(of: provider)) }
    let isLinkedDirectly = peer != nil && peer?.relay == nil
    // If the link is inbound or relayed, a dial to the provider may hang at its router.
    let isDialable = peer == nil || (isLinkedDirectly && peer?.direction == .outbound)
    let addresses = isDialable ? address.map { [$0] } ?? [] : []
    return LeaseRoute(
      trade: sale.trade, node: provider, addresses: addresses, isLinkedDirectly: isLinkedDirectly, relays: node.relays)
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

extension LeaseState {
  /// The state's name in documents.
  var name: String {
    switch self {
    case .scheduled: "scheduled"
    case .preparing: "preparing"
    case .ready: "ready"
    case .paused: "paused"
    case .withheld: "withheld"
    case .ended: "ended"
    case .failed: "failed"
    }
  }
}

extension Setup {
  /// Whether the container's log can have anything in it: a command's output, or why the image does not run. A job tells
  /// the latter by itself, and with a group it needs the streams for its shells.
  fileprivate var writesLog: Bool { !command.isEmpty || (!image.isEmpty && group.isEmpty) }
}
