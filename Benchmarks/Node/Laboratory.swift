import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeProcesses

/// A market of its own in a temporary directory, and the nodes on it.
final class Laboratory {
  /// How soon a lease can begin in the market, and how and how often its providers show that they are alive.
  struct Timing {
    var slotSeconds = 60
    var proposalMilliseconds = 10_000
    var tickMilliseconds = 60_000
  }

  let genesis: Genesis
  /// The time of the first entries that are made for it: some minutes ago.
  let start: Timestamp
  /// The generator of all draws.
  var generator: SplitMix64
  /// Tells a person what is measured now.
  let tell: (String) -> Void
  /// The path of the nodes' program.
  let binary: String
  /// The words before that path, for the nodes and commands that are created from now on.
  var launcher: [String] = []

  private let directory: String
  private var subjects: [Subject] = []
  fileprivate static let passphrase = "benchmark"

  init(binary: String, seed: UInt64, timing: Timing = Timing(), tell: @escaping (String) -> Void) throws {
    self.binary = binary
    self.tell = tell
    generator = SplitMix64(seed: seed)
    start = Timestamp(Date()) - 600_000
    // Short: a socket's path has at most 107 bytes.
    directory = NSTemporaryDirectory() + "bench-\(getpid())-\(UInt32.random(in: 0...UInt32.max))"
    try FileManager.default.createDirectory(
      atPath: directory, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    genesis = try Genesis(file: Array(Self.genesisText(timing).utf8))
  }

  /// Limits that are too high to affect what is measured. Ticks come as often as on a real market, and the pause after a
  /// failed proposal is the local testnet's.
  private static func genesisText(_ timing: Timing) -> String {
    """
    {
      "format": "p2pnode-network-v3", "name": "benchmark", "slot_seconds": \(timing.slotSeconds),
      "nonce": "00112233445566778899aabbccddeeff",
      "limits": {
        "skew_ms": 2000, "tick_ms": \(timing.tickMilliseconds), "proposal_ms": \(timing.proposalMilliseconds),
        "retry_ms": 1000, "operations_per_entry": 256,
        "entry_bytes": 32000, "entries_per_second": 100000, "entry_burst": 1000000, "open_orders_per_author": 50000,
        "gpus_per_order": 64, "lot_gpus": 1, "price_micros": 1000000000, "price_tick_micros": 1,
        "horizon_ms": 7776000000, "newcomer_trades": 0
      },
      "bootstrap": []
    }
    """
  }

  /// The GPU classes that are traded.
  static let classes = ["h100-sxm-80g", "h200-sxm-141g", "b200-sxm-180g"]
  /// The number of the first of them in the catalogue, where numbers never change.
  static let gpuClass = GPUClassIndex(2)

  /// A node with an empty store.
  func subject(_ name: String) throws -> Subject {
    let path = "\(directory)/\(name)"
    let identity = Identity.generate()
    try IdentityFile.create(
      identity, inDirectory: path, passphrase: SecretBytes(copying: Array(Self.passphrase.utf8)), cost: .minimal)
    try Data(genesis.file).write(to: URL(fileURLWithPath: path + "/network.json"))
    let subject = Subject(name: name, identity: identity, directory: path, binary: binary, launcher: launcher)
    subjects.append(subject)
    return subject
  }

  /// A path for a file that is deleted with the laboratory.
  func path(_ name: String) -> String { "\(directory)/\(name)" }

  /// Runs `body`, and closes the laboratory whatever the outcome.
  func closing<Value>(after body: (Laboratory) async throws -> Value) async throws -> Value {
    do {
      let value = try await body(self)
      await close()
      return value
    } catch {
      await close()
      throw error
    }
  }

  /// Stops all nodes and deletes all files.
  func close() async {
    for subject in subjects { await subject.kill() }
    try? FileManager.default.removeItem(atPath: directory)
  }
}

/// One node that is measured: a process.
final class Subject {
  /// Nodes count as idle when they use less than this part of a core together, for so long.
  private static let idleLoad: Double = 0.02
  private static let idleInterval: Duration = .milliseconds(30)

  let name: String
  let identity: Identity
  let client: NodeClient
  /// Where it runs from its next start on; nil for this machine.
  var place: (lab: NATLab, host: NATLab.Host)?
  /// The setting `rest_after` from its next start on. Most workloads measure a node that follows the market.
  var restAfter: String = "off"
  /// Further variables, from its next start on.
  var environment: [String: String] = [:]
  let directory: String
  private let binary: String
  private let launcher: [String]
  private var process: NodeProcess?

  fileprivate init(name: String, identity: Identity, directory: String, binary: String, launcher: [String]) {
    self.launcher = launcher
    self.name = name
    self.identity = identity
    self.directory = directory
    self.binary = binary
    client = NodeClient(dataDirectory: directory)
  }

  /// The store's file, as the node names it.
  var storeFile: String { directory + "/store.sqlite" }

  /// The process's id.
  var identifier: Int32 { process?.identifier ?? 0 }

  /// Starts the node and returns its address once it answers.
  @discardableResult
  func start(peers: [String] = []) async throws -> String {
    let address = try await launch(peers: peers)
    try await waitUntilRunning()
    return address
  }

  func waitUntilRunning() async throws { try await wait("it runs") { $0.state == .running ? () : nil } }

  /// Starts the node and returns its address as soon as it accepts peers, after it has restored its store.
  @discardableResult
  func launch(peers: [String] = []) async throws -> String {
    let log = directory + ".log"
    try? FileManager.default.removeItem(atPath: log)
    let port = try LoopbackPort.findFree()
    let listen = place == nil ? port.description : "0.0.0.0:\(port.port)"
    let address = place.map { "\($0.lab.address(of: $0.host)):\(port.port)" } ?? listen
    let usual = [
      "P2PNODE_PASSPHRASE": Laboratory.passphrase, "P2PNODE_REST_AFTER": restAfter, "HOME": directory,
      "PATH": "/usr/bin:/bin",
    ]
    process = try NodeProcess(
      executable: binary, directory: directory, listen: listen, peers: peers,
      environment: usual.merging(environment) { $1 },
      log: log, launcher: place.map { $0.lab.commandLine(on: $0.host, launcher) } ?? launcher)
    return try await poll("it accepts peers", every: .milliseconds(2)) {
      let text = FileManager.default.contents(atPath: log).map { String(decoding: $0, as: UTF8.self) } ?? ""
      return text.contains(listen) ? address : nil
    }
  }

  /// Polls the node's status until `found` accepts it.
  @discardableResult
  func wait<Value>(
    _ what: String, seconds: Int64 = 600, every pause: Duration = .milliseconds(5),
    _ found: (StatusDocument) -> Value?
  ) async throws -> Value {
    try await poll(what, seconds: seconds, every: pause) {
      guard let status = try? await self.client.call(API.status) else { return nil }
      return found(status)
    }
  }

  /// Calls `found` until it returns a value.
  @discardableResult
  func poll<Value>(
    _ what: String, seconds: Int64 = 600, every pause: Duration, _ found: () async throws -> Value?
  ) async throws -> Value {
    let deadline = ContinuousClock.now + .seconds(seconds)
    while ContinuousClock.now < deadline {
      if let value = try await found() { return value }
      if let exit = process?.exit {
        throw NodeBenchmarkError.wrong(what: "\(name) ended, \(exit):\n\(process?.logTail() ?? "")")
      }
      try await Task.sleep(for: pause)
    }
    throw NodeBenchmarkError.timeout(what: "\(name): \(what)", log: process?.logTail() ?? "")
  }

  func waitForAgreedReading(of lease: String) async throws {
    try await poll("both nodes sign a reading", every: .milliseconds(50)) {
      try await client.call(API.lease, lease).reading?.agreedMicros ?? 0 > 0 ? () : nil
    }
  }

  /// Waits until nodes have finished their work. It watches from outside, since a request would be work too.
  static func waitUntilIdle(_ subjects: [Subject]) async throws {
    func seconds() throws -> Double { try subjects.map { try ProcessUse($0.identifier).processorSeconds }.reduce(0, +) }
    try await subjects[0].poll("the nodes are idle", every: .zero) {
      let before = try seconds()
      try await Task.sleep(for: idleInterval)
      return try (seconds() - before) / idleInterval.seconds < idleLoad ? () : nil
    }
  }

  /// Places the same order many times, 32 requests at a time.
  func place(_ order: OrderRequest, times count: Int) async throws {
    try await withThrowingTaskGroup(of: Void.self) { [client] group in
      for number in 0..<count {
        if number >= 32 { try await group.next() }
        group.addTask { _ = try await client.place(order) }
      }
      try await group.waitForAll()
    }
  }

  /// Stops the node in order.
  func stop() async throws {
    _ = try await client.call(API.stop)
    guard await process?.waitForExit(atMost: .seconds(60)) != nil else {
      throw NodeBenchmarkError.timeout(what: "\(name) stops", log: process?.logTail() ?? "")
    }
  }

  /// Kills the node if it runs.
  func kill() async {
    process?.send(SIGKILL)
    _ = await process?.waitForExit(atMost: .seconds(10))
  }

  /// Lets it take any number of orders from new keys. A million of them exceed the default allowance.
  func trustNewKeys() throws { try configure("new_key_allowance: 1tib") }

  /// Replaces its settings for the next start.
  func configure(_ settings: String) throws {
    try (settings + "\n").write(toFile: directory + "/config.yaml", atomically: true, encoding: .utf8)
  }
}
