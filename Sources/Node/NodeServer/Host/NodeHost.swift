import Foundation
import Gossip
import Hummingbird
import Logging
import Market
import NIOPosix
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import ServiceLifecycle
import Store
import SystemPackage
import Transport
import UnixSignals

/// Puts a node together, runs it, and takes it apart again in order.
package struct NodeHost {
  /// What the command line asks for.
  package struct Options {
    let directory: DataDirectory
    let settings: NodeSettings
    let source: ConfigurationSource
    let stopsWithStandardInput: Bool
    let startsPaused: Bool
    let passphrase: @Sendable () throws -> SecretBytes
    let announce: @Sendable (String) -> Void

    /// - Parameters:
    ///   - settings: the settings at the start.
    ///   - source: where they come from, to read them again on SIGHUP.
    ///   - stopsWithStandardInput: whether the node stops when standard input closes.
    ///   - startsPaused: whether to pause trading first. Without it, an earlier pause lasts.
    ///   - passphrase: asks for the identity's passphrase, once everything else is known to be in order.
    ///   - announce: tells a person what the node has started, in place of a log line.
    package init(
      directory: DataDirectory, settings: NodeSettings, source: ConfigurationSource, stopsWithStandardInput: Bool,
      startsPaused: Bool, passphrase: @escaping @Sendable () throws -> SecretBytes,
      announce: @escaping @Sendable (String) -> Void
    ) {
      self.directory = directory
      self.settings = settings
      self.source = source
      self.stopsWithStandardInput = stopsWithStandardInput
      self.startsPaused = startsPaused
      self.passphrase = passphrase
      self.announce = announce
    }
  }

  private static let membersOfServer = 2000

  private let options: Options
  private let log: NodeLog
  private let instruments: NodeInstruments
  private let logger: Logger

  package init(options: Options, log: NodeLog, instruments: NodeInstruments) {
    self.options = options
    self.log = log
    self.instruments = instruments
    logger = log.logger()
  }

  private var settings: NodeSettings { options.settings }

  /// Runs the node until it is told to stop.
  package func run() async throws {
    try ProcessHardening.disableCoreDumps()
    try Sodium.selfTest()
    // From here on SIGHUP no longer ends the process.
    let hangups = await UnixSignalsSequence(trapping: .sighup)
    if let http = settings.http, !http.isLoopback, !settings.httpAllowsRemote {
      throw NodeStartError.remoteHTTP(http.description)
    }
    let directory = options.directory
    let genesis = try directory.genesis()
    // Refuses another user's directory before anything is written to it.
    _ = try IdentityFile.nodeID(inDirectory: directory.path)
    let lock = try DirectoryLock(directory: directory.path)
    defer { withExtendedLifetime(lock) {} }
    if options.startsPaused { try directory.setPaused(true) }
    let socketPath = try NodeSocket.path(inDataDirectory: directory.path)
    let addresses = try MarketAddresses(in: directory)
    let passphrase = try options.passphrase()
    let store = try KeyRotation.openStore(of: directory, genesis: genesis)
    let identity = try IdentityFile.load(fromDirectory: directory.path, passphrase: passphrase)
    let memory = try MachineMemory(of: identity.nodeID)
    let origin = try StoreOrigin(of: store, node: identity.nodeID, in: directory, memory: memory)
    let isServer = isServer(genesis: genesis, addresses: addresses)
    let memberLimit = settings.members ?? (isServer ? Self.membersOfServer : settings.gossip.views.inboundLimit)
    var configuration = configuration(genesis: genesis, addresses: addresses, identity: identity, store: origin)
    configuration.gossip.serve(members: memberLimit)
    configuration.hasCrashed = store.wasLeftOpen
    let runtime = await NodeRuntime(
      configuration: configuration, store: store, directory: directory, memory: memory, clock: log.clock,
      logger: logger, instruments: instruments)

    if let warning = directory.fileSystemWarning { logger.warning("\(warning)") }
    for warning in settings.warnings {
      logger.warning("a setting looks like a mistake", metadata: ["what": "\(warning)"])
    }
    try await runtime.restore()

    var limits = settings.transport
    let furtherMembers = memberLimit - settings.gossip.views.inboundLimit
    limits.maximumConnections += furtherMembers
    limits.maximumConnectionsFromLoopback += furtherMembers
    let transport = Transport(
      identity: identity, network: genesis.networkID, configuration: limits,
      eventLoopGroup: MultiThreadedEventLoopGroup.singleton,
      logger: logger, delegate: runtime)
    let plan = ListenPlan(
      listen: settings.listen, own: addresses.own, bootstrap: addresses.bootstrap(of: genesis),
      isThisMachine: { $0 == settings.advertise || LocalHost.contains($0) })
    let endpoint = try await listen(on: transport, at: plan.candidates)
    let listening = HostPort(host: endpoint.host, port: endpoint.port)
    let known = try store.addresses().compactMap { PeerAddress($0) }
    let isBootstrap = addresses.own != nil || genesis.bootstrap.contains(listening.description)
    let context = NodeContext(
      node: runtime, identity: identity, origin: origin, directory: directory, configuration: options.source,
      settings: settings, transport: transport, listening: listening, isBootstrap: isBootstrap,
      isServer: isBootstrap || isServer || directory.isMarkedAsServing,
      events: EventHub(instruments: instruments))
    try prepareSocket(socketPath)
    // A killed node may have left its address and token, which are no longer valid.
    unlink(directory.accessFile)
    try await serve(context, known: known, socketPath: socketPath, hangups: hangups)
  }

  private func serve(
    _ context: NodeContext, known: [PeerAddress], socketPath: String, hangups: UnixSignalsSequence
  ) async throws {
    let stop = Latch()
    let features = try await Features(context)
    let api = await APIServer(
      context, features: features.all, tokens: features.tokens, waker: features.rest, log: log,
      requestStop: stop.open)
    let hangupListener = HangupListener(reloader: api.reloader, hangups: hangups, terminalIsGone: stop.open)
    let node = NodeService(
      runtime: context.node, transport: context.transport, port: context.listening.port, known: known,
      events: context.events)
    // The first message says that the node accepts commands, although the TCP listener is ready earlier.
    let announced = Latch()
    var socket = api.application(socketPath: socketPath, logger: quietLogger) {
      announce(context.node, listening: context.listening)
      announced.open()
    }
    if settings.http != nil {
      // A new token's link needs the TCP listener's address. If that listener fails, it stops the node itself.
      socket.beforeServerStarts { _ = try? await api.dashboard.access() }
    }

    // Services stop in reverse order: the node, which answers the waiting requests, stops before the API.
    let essential: [any Service] = [socket, httpService(of: api, after: announced), node]
    let others: [any Service] = features.all + [hangupListener, api.operations]
    // Without a name, each would be described by reflection, which is a third of a start.
    let services = (essential + others).enumerated().map { index, service in
      ServiceGroupConfiguration.ServiceConfiguration(
        service: service, successTerminationBehavior: index < essential.count ? .gracefullyShutdownGroup : .ignore,
        serviceName: "\(type(of: service))")
    }
    let group = ServiceGroup(
      configuration: .init(services: services, gracefulShutdownSignals: [.sigterm, .sigint], logger: quietLogger))
    stop.whenOpen { Task { await group.triggerGracefulShutdown() } }
    if options.stopsWithStandardInput { watchStandardInput(stop) }
    defer { unlink(socketPath) }
    try await Periodic.$pace.withValue(context.pace) { try await group.run() }
  }

  /// Announces that the node runs, with its id, network and addresses.
  private func announce(_ runtime: NodeRuntime, listening: HostPort) {
    let genesis = runtime.genesis
    guard log.format == .human else {
      return log.write(
        .notice, "running",
        [
          "node": "\(runtime.own)", "network": "\(genesis.name)", "network_id": "\(genesis.networkID)",
          "listening": "\(listening)", "data": "\(options.directory.path)", "version": "\(Version.current)",
        ])
    }
    options.announce(
      """
      node       \(runtime.own)
      market     \(TerminalText.clean(genesis.name)) (\(genesis.networkID.short()))
      listening  \(listening)
      data       \(options.directory.path)
      Running. Trade on it with: p2pnode console --data \(options.directory.path.shellWord)
      """)
  }

  private func httpService(of api: APIServer, after announced: Latch) -> HTTPService {
    let directory = options.directory
    // `p2pnode dashboard` prints the link of a listener that it has asked for.
    let isAnnounced = log.format == .human && settings.http != nil
    return HTTPService(api: api, settings: settings, directory: directory, logger: quietLogger) {
      [log, announce = options.announce] link in
      announced.whenOpen {
        guard isAnnounced else { return log.write(.notice, "the API is served over TCP", ["address": "\(link)"]) }
        announce("dashboard  \(link)/, opened by: p2pnode dashboard --data \(directory.path.shellWord)")
      }
    }
  }

  private func configuration(genesis: Genesis, addresses: MarketAddresses, identity: Identity, store: StoreOrigin)
    -> NodeConfiguration
  {
    let bootstrap =
      settings.peers.isEmpty
      ? addresses.bootstrap(of: genesis)
      : settings.peers.compactMap { PeerAddress($0.description) }
    var configuration = NodeConfiguration(
      genesis: genesis, identity: identity, agent: "p2pnode \(Version.current)", listenPort: 0,
      advertisedHost: settings.advertise ?? addresses.own?.host, bootstrap: bootstrap,
      seed: Sodium.randomNumber(), keepsHistory: settings.keepsHistory,
      store: store)
    configuration.gossip = settings.gossip
    configuration.newKeyAllowanceBytes = settings.newKeyAllowanceBytes
    return configuration
  }

  /// A server is a node at whose address others join.
  private func isServer(genesis: Genesis, addresses: MarketAddresses) -> Bool {
    addresses.own != nil
      || genesis.bootstrapAddresses.contains { address in
        address.scope != .loopback && (address.host == settings.advertise || LocalHost.addresses.contains(address.host))
      }
  }

  /// Listens on the first of the addresses that is free.
  private func listen(on transport: Transport, at candidates: [HostPort]) async throws -> Endpoint {
    for address in candidates.dropLast() {
      if let endpoint = try? await transport.listen(host: address.host, port: address.port) { return endpoint }
    }
    guard let last = candidates.last else { preconditionFailure("a plan has an address") }
    return try await transport.listen(host: last.host, port: last.port)
  }

  /// Removes the socket that a killed process may have left. The directory's lock shows that nobody uses it.
  private func prepareSocket(_ path: String) throws {
    guard unlink(path) == 0 || errno == ENOENT else {
      throw NodeStartError.socket(path: path, why: Errno(rawValue: errno).description)
    }
  }

  /// Without the libraries' lines about starting and stopping, which repeat the node's own.
  private var quietLogger: Logger {
    var logger = logger
    logger.logLevel = .warning
    return logger
  }

  private func watchStandardInput(_ stop: Latch) {
    let thread = Thread {
      var byte: UInt8 = 0
      while true {
        let count = Foundation.read(STDIN_FILENO, &byte, 1)
        if count == 0 || (count < 0 && errno != EINTR) { break }
      }
      stop.open()
    }
    thread.start()
  }
}

/// The node as a service that starts and stops with the others.
private struct NodeService: Service {
  /// How long a stopping node may take to finish what it has decided.
  static let stopSeconds = 5

  let runtime: NodeRuntime
  let transport: Transport
  let port: Int
  let known: [PeerAddress]
  let events: EventHub

  func run() async throws {
    await runtime.begin(transport: transport, listenPort: UInt16(clamping: port), known: known)
    try? await gracefulShutdown()
    await runtime.stop(seconds: Self.stopSeconds)
    // The API stops after its last answer, and an answer with events does not end by itself.
    events.close()
  }
}
