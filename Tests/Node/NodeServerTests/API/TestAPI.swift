import Logging
import NIOPosix
import NodeClient
import NodeCore
import NodeCrypto
import NodeFiles
import Store
import Transport

@testable import NodeServer

/// The API of a node that has no peers and has never traded.
struct TestAPI {
  let server: APIServer
  let features: Features
  private let events: EventHub
  let desk = TestDesk()
  let store: EntryStore
  private let directory: SettingsDirectory

  /// - Parameter usesDesk: whether it serves only the leases of ``desk``, instead of all features.
  init(usesDesk: Bool = false, clock: NodeClock = NodeClock()) async throws {
    directory = try SettingsDirectory()
    let identity = Identity.generate()
    let instruments = NodeInstruments()
    let data = DataDirectory(path: directory.path)
    let logger = Logger(label: "routes")
    let network = directory.genesis.networkID
    let node = try await NodeRuntime(
      configuration: NodeConfiguration(
        genesis: directory.genesis, identity: identity, agent: "", listenPort: 0, advertisedHost: nil, bootstrap: [],
        seed: 1),
      store: EntryStore(path: data.resolve("store.sqlite"), network: network, node: identity.nodeID), directory: data,
      memory: MachineMemory(of: identity.nodeID), clock: clock, logger: logger, instruments: instruments)
    store = await node.store
    let transport = Transport(
      identity: identity, network: network, eventLoopGroup: MultiThreadedEventLoopGroup.singleton, logger: logger,
      delegate: node)
    events = EventHub(instruments: instruments)
    let context = NodeContext(
      node: node, identity: identity, origin: .latest, directory: data, configuration: directory.source(),
      settings: try directory.settings(), transport: transport, listening: HostPort(host: "127.0.0.1", port: 1),
      isBootstrap: false, isServer: false, events: events)
    features = try await Features(context)
    let deskRoutes = LeaseRoutes(desk: desk, tokens: features.tokens, clock: clock, directory: data)
    let deskFeature = DeskFeature(routes: deskRoutes)
    server = await APIServer(
      context, features: usesDesk ? [deskFeature] : features.all, tokens: features.tokens, waker: features.rest,
      log: NodeLog(level: .critical, format: .json, instruments: instruments), requestStop: {})
  }

  /// Calls `body` with a client while the API is served.
  func serve(_ body: (NodeClient) async throws -> Void) async throws {
    let (listening, continuation) = AsyncStream<Void>.makeStream()
    let application = server.application(
      socketPath: directory.path + "/node.sock", logger: Logger(label: "routes")
    ) { continuation.finish() }
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask {
        defer { continuation.finish() }
        try await application.run()
      }
      for await _ in listening {}
      try await body(NodeClient(dataDirectory: directory.path))
      events.close()
      group.cancelAll()
    }
  }
}
