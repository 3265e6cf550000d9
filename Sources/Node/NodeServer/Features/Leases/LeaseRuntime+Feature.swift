import Coordination
import NIOCore
import NodeAPI
import NodeMetrics
import Purchasing
import ServiceLifecycle
import TaskFiles

nonisolated extension LeaseRuntime: NodeFeature {
  static let settingsSections: [any SettingsSection.Type] = [ProfileSettings.self]
  static let metrics = [
    MetricDefinition(
      "p2pnode_leases", .gauge,
      labels: [
        .init("role", LeaseDocument.Role.knownCases.map(\.rawValue)),
        .init("state", LeaseDocument.State.knownCases.map(\.rawValue)),
      ],
      "This node's leases, including those that ended in the last week"),
    MetricDefinition(
      "p2pnode_lease_problems", .gauge, "Unfinished leases whose renter has reported a problem"),
    MetricDefinition("p2pnode_worker_connected", .gauge, "Whether the node is connected to a worker"),
  ]

  var routes: LeaseRoutes { LeaseRoutes(desk: self, tokens: tokens, clock: clock, directory: context.directory) }

  func addRoutes(to routes: inout Routes) {
    let leaseRoutes = self.routes
    leaseRoutes.addRoutes(to: &routes)
    routes.addResponse(API.leaseShell) { request in
      let lease = try await RentalFeature(leases: self).lease(toEnterBy: request).hex
      return try await request.webSocket { try await self.openShell(in: lease, for: request.context.channel) }
    }
    routes.add(API.requirements) { _ in MachineDemand.Figure.allCases.map(RequirementDocument.init) }
    routes.add(API.templates) { [node] _ in
      let classes = await node.document { $0.network().gpuClasses }
      return try ShippedTemplates.document(classes: classes, software: .loadForRequest())
    }
    routes.add(API.readTemplate) { [node] request in
      let yaml = Array(try await request.body().file)
      let classes = await node.document { $0.network().gpuClasses }
      do { return try Template(yaml, classes: classes).setup(software: .loadForRequest()) } catch let error
        as TaskFileError
      {
        throw Problem.badRequest("\(error)")
      }
    }
    let shell = OwnersShell(environment: context.configuration.environment)
    let commands = SSHCommandDocument(
      sshCommand: shell.sshCommand(for: context.directory), openCommand: shell.command("open", for: context.directory))
    routes.add(API.sshCommand) { _ in commands }
  }

  private func openShell(in lease: String, for client: any Channel) async throws -> any Channel {
    await idleStopper.noteConnection(client, to: lease, isBackground: false)
    do {
      return try await opener.open(.ssh, of: lease, on: client.eventLoop)
    } catch {
      throw Problem.notNow("The machine cannot be reached", "\(error)")
    }
  }

  func apply(_ settings: NodeSettings) async { await declare(settings.section()) }

  func samples() async -> [MetricSample] {
    let (tally, problemCount) = await tally()
    let counts = LeaseDocument.Role.knownCases.flatMap { role in
      LeaseDocument.State.knownCases.map { state in
        MetricSample("p2pnode_leases", [role.rawValue, state.rawValue], tally[role]?[state] ?? 0)
      }
    }
    return counts + [
      MetricSample("p2pnode_lease_problems", problemCount),
      MetricSample("p2pnode_worker_connected", isTrue: worker?.isConnected ?? false),
    ]
  }

  /// Only the live leases are worth a whole document.
  @LedgerActor private func tally() -> (leases: [LeaseDocument.Role: [LeaseDocument.State: Int]], problemCount: Int) {
    let now = clock.now
    var counts: [LeaseDocument.Role: [LeaseDocument.State: Int]] = [:]
    for sale in sales.matching("") {
      let state = LeaseDocument.State(of: sale, in: ledger.core, now: now)
      counts[sale.terms.provider == own ? .provider : .renter, default: [:]][state, default: 0] += 1
    }
    return (counts, ledger.core.liveSales.map { document($0, now: now) }.count { !$0.isOver && $0.problem != nil })
  }

  func makeEventSource() async -> (any EventSource)? {
    let watch = await LedgerWatch(ledger) { $0.leases }
    return DocumentEvents<LeaseDocument>(.leases, changes: ledger.changes) { @LedgerActor [self] isTick in
      let now = clock.now
      let trades = watch.take().union(isTick ? ledger.core.liveSales.map(\.trade) : [])
      let documents = trades.map { trade in
        (trade.hex, sales[trade].map { document($0, now: now).markedIfEndingSoon(atMs: now) })
      }
      return Dictionary(uniqueKeysWithValues: documents)
    }
  }

  func run() async throws {
    async let worker: Void = followWorker()
    async let progress: Void = cancelWhenGracefulShutdown { await self.followProgress() }
    async let idling: Void = Periodic.run(every: .milliseconds(IdleWatch.intervalMs)) {
      await self.idleStopper.observeAll()
    }
    let path = try NodeSocket.streamPath(inDataDirectory: context.directory.path)
    var socket = await StreamSocket(path: path, opener: opener, logger: logger)
    socket.noteConnection = { program, lease, isBackground in
      // The files of a lease can be fetched for days after its end.
      await self.node.wakeUp()
      await self.idleStopper.noteConnection(program, to: lease, isBackground: isBackground)
    }
    try await socket.run()
    _ = await (worker, progress, idling)
  }
}
