import Logging
import NodeClient
import NodeCore
import NodeCrypto
import NodeFiles
import Store

@testable import NodeServer

/// The API of a node that has no peers and has never traded.
struct TestAPI {
  let server: APIServer
  let desk = TestDesk()
  private let directory: SettingsDirectory

  init() throws {
    directory = try SettingsDirectory()
    let identity = Identity.generate()
    let instruments = NodeInstruments()
    let store = try EntryStore(
      path: directory.path + "/store.sqlite", network: directory.genesis.networkID, node: identity.nodeID)
    let runtime = NodeRuntime(
      configuration: NodeConfiguration(
        genesis: directory.genesis, identity: identity, agent: "", listenPort: 0, advertisedHost: nil, bootstrap: [],
        seed: 1),
      store: store, directory: DataDirectory(path: directory.path), memory: try MachineMemory(of: identity.nodeID),
      logger: Logger(label: "routes"), instruments: instruments)
    let (data, logger) = (DataDirectory(path: directory.path), Logger(label: "routes"))
    let ledger = try LedgerRuntime(
      node: runtime, identity: identity, settings: MoneySettings(), origin: .latest, directory: data, logger: logger)
    let leases = try LeaseRuntime(
      ledger: ledger, directory: data, workerSocket: nil, declared: ProfileSettings(), logger: logger)
    let operations = NodeOperations(
      runtime: runtime, instruments: instruments,
      notices: try NoticeRuntime(leases: leases, command: nil, directory: data, logger: logger),
      log: NodeLog(level: .critical, format: .json, instruments: instruments), directory: directory.path,
      isBootstrap: false)
    let status = StatusSource(networkName: "", listen: nil, startedAt: NodeRuntime.now, operations: operations)
    let source = ConfigurationSource(
      flags: [:], environment: [:], path: data.path + "/config.yaml", genesis: directory.genesis)
    let standing = try StandingRuntime(leases: leases, source: source, settings: source.settings(), directory: data)
    let wallet = try WalletRuntime(ledger: ledger, settings: source.settings().wallet, directory: data, logger: logger)
    server = APIServer(
      runtime: runtime, status: status, events: EventHub(runtime: runtime, status: status, leases: desk),
      keyedOrders: KeyedOrders(runtime: runtime), tokens: try TokenBook(runtime: runtime, directory: directory.path),
      leases: desk,
      ledger: ledger, wallet: wallet, standing: standing, requestStop: {})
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
      server.events.close()
      group.cancelAll()
    }
  }
}
