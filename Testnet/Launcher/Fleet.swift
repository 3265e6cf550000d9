import Foundation
import Market
import NodeAPI
import NodeProcesses
import Synchronization

/// Starts and stops the nodes of a testnet.
final class Fleet: Sendable {
  private let installation: Installation
  private let genesis: Genesis
  private let directory: RunDirectory
  private let count: Int
  private let output: Narrator
  private let image: String?
  private let offers: [[ReplayPlan.PlannedOffer]]
  /// Nil without a chain.
  let treasury: Treasury?
  private let started = Mutex<[TestnetNode]>([])
  private let workers = Mutex<[WorkerProcess]>([])

  /// How long a node may take to find a peer, in seconds.
  static let peerSeconds: Int64 = 30

  /// Without a chain, nobody pays. The replay would use up the usual credit, and a lease bought at the console would be
  /// paused within minutes.
  private static let playMoneySettings = [
    "P2PNODE_PAY_OTHER": "nothing: the testnet's money is only counted",
    "P2PNODE_CREDIT_STRANGER": "1000000",
    "P2PNODE_CREDIT_KNOWN": "1000000",
  ]

  /// A fleet of `count` nodes that are not started yet.
  ///
  /// - Parameters:
  ///   - image: that of the providers' containers; nil when they deliver by hand.
  ///   - offers: what they will offer together.
  init(
    count: Int, installation: Installation, genesis: Genesis, directory: RunDirectory, output: Narrator,
    image: String?, offers: [ReplayPlan.PlannedOffer], treasury: Treasury?
  ) {
    precondition(count >= 2, "a market of one")
    self.image = image
    self.treasury = treasury
    self.offers = ReplayPlan.deal(offers, to: count / 2)
    self.count = count
    self.installation = installation
    self.genesis = genesis
    self.directory = directory
    self.output = output
  }

  /// The nodes that were started, by number.
  var nodes: [TestnetNode] { started.withLock { $0.sorted { $0.number < $1.number } } }
  /// The nodes that place offers.
  var providers: [TestnetNode] { nodes.filter { $0.role == .provider } }
  /// Whether a provider has a worker.
  var isDelivered: Bool { workers.withLock { $0.contains { $0.identifier != nil } } }
  /// The nodes that place bids.
  var renters: [TestnetNode] { nodes.filter { $0.role == .renter } }

  /// Starts all nodes, the first one first, and waits until each has a peer.
  ///
  /// - Returns: the address of the first node, and whether it is a bootstrap address of the genesis file.
  func start() async throws -> (entrance: LoopbackPort, isBootstrap: Bool) {
    let (entrance, isBootstrap) = try chooseEntrance()
    let peer = isBootstrap ? nil : entrance
    if image != nil { output.say("The providers check each GPU before they sell it.") }
    // Checking their GPUs takes the workers most of the start, so none of them waits for another.
    let sockets = try await forEach(1...count) { try await self.prepare($0) }
    try await start(1, listen: entrance.description, peer: peer, worker: sockets[1])
    try await forEach(2...count) { try await self.start($0, listen: "127.0.0.1:0", peer: peer, worker: sockets[$0]) }
    try await waitForPeers()
    return (entrance, isBootstrap)
  }

  /// Opening an identity takes a core and much memory for a moment, so this works on only a few nodes at a time.
  ///
  /// - Returns: the results that are not nil, by the node's number.
  @discardableResult
  private func forEach<Value: Sendable>(
    _ numbers: ClosedRange<Int>, _ body: @escaping @Sendable (Int) async throws -> Value?
  ) async throws -> [Int: Value] {
    try await withThrowingTaskGroup(of: (number: Int, value: Value?).self) { group in
      let width = max(ProcessInfo.processInfo.activeProcessorCount, 1)
      var values: [Int: Value] = [:]
      for (position, number) in numbers.enumerated() {
        if position >= width, let done = try await group.next() { values[done.number] = done.value }
        group.addTask {
          let value = try await body(number)
          return (number, value)
        }
      }
      for try await done in group { values[done.number] = done.value }
      return values
    }
  }

  /// Stops all nodes at once, then their workers with all that these run, even when the task is cancelled.
  ///
  /// - Returns: what went wrong.
  func stop() async -> [String] {
    let nodes = nodes
    let complaints = await withTaskGroup(of: (Int, String?).self) { group in
      for node in nodes {
        group.addTask {
          let outcome = await node.stop()
          return (node.number, outcome)
        }
      }
      return await group.reduce(into: [Int: String]()) { $0[$1.0] = $1.1 }
    }
    // One that has ended before was reported then.
    let workers = workers.withLock { $0.filter { $0.identifier != nil } }
    return await withTaskGroup(of: String?.self) { group in
      for worker in workers { group.addTask { await worker.stop() } }
      return await group.reduce(into: nodes.compactMap { complaints[$0.number] }) { complaints, complaint in
        complaints += complaint.map { [$0] } ?? []
      }
    }
  }

  /// The genesis file's first bootstrap address, if this fleet can listen there: anybody with the file then finds it.
  private func chooseEntrance() throws(TestnetError) -> (LoopbackPort, isBootstrap: Bool) {
    guard let address = genesis.bootstrap.first, let port = LoopbackPort(address: address) else {
      return (try Self.findFreePort(), false)
    }
    if port.isFree { return (port, true) }
    let other = try Self.findFreePort()
    output.say("The network's bootstrap address \(port) is in use; the first node listens on \(other) instead.")
    return (other, false)
  }

  private static func findFreePort() throws(TestnetError) -> LoopbackPort {
    do { return try LoopbackPort.findFree() } catch { throw .process(error) }
  }

  private var environment: [String: String] {
    ProcessInfo.processInfo.environment.merging(["P2PNODE_PASSPHRASE": directory.passphrase]) { _, ours in ours }
  }

  private func role(of number: Int) -> TestnetNode.Role { number <= count / 2 ? .provider : .renter }

  /// Creates a node's directory unless it was kept, and starts its worker.
  ///
  /// - Returns: the worker's socket; nil for a node without one.
  private func prepare(_ number: Int) async throws -> String? {
    if !directory.holdsNode(number) {
      try await TestnetNode.create(
        number: number, directory: directory.nodeDirectory(number), executable: installation.nodeExecutable,
        networkFile: installation.networkFile, environment: environment)
    }
    try Task.checkCancellation()
    guard role(of: number) == .provider else { return nil }
    return try await startWorker(of: number)
  }

  private func start(_ number: Int, listen: String, peer: LoopbackPort?, worker: String?) async throws {
    try Task.checkCancellation()
    let path = directory.nodeDirectory(number)
    let role = role(of: number)
    var environment = environment
    try Treasury.configure(path, with: treasury?.settings(of: number, role: role) ?? [])
    environment["P2PNODE_HTTP"] = "127.0.0.1:0"
    if treasury == nil { environment.merge(Self.playMoneySettings) { chosen, _ in chosen } }
    environment["P2PNODE_WORKER"] = worker
    let node = try TestnetNode(
      number: number, role: role, directory: path,
      executable: installation.nodeExecutable, listen: listen, peer: peer, environment: environment)
    started.withLock { $0.append(node) }
    let status: StatusDocument
    do {
      status = try await node.waitUntilRunning()
    } catch {
      // A node that has ended need not be stopped; the error says how it ended.
      if node.exit != nil {
        started.withLock { $0.removeAll { $0 === node } }
      }
      throw error
    }
    guard status.network == genesis.networkID.hex else {
      throw TestnetError.otherNetwork(
        node: number, directory: path, network: status.network, allowed: genesis.networkID.hex)
    }
    try await treasury?.fund(node)
  }

  /// Starts the worker of a provider.
  ///
  /// - Returns: its socket; nil when the provider delivers by hand.
  private func startWorker(of number: Int) async throws -> String? {
    guard let image else { return nil }
    let path = directory.nodeDirectory(number)
    let gpus = StandInGPUs.of(
      offers[number - 1], node: number, genesis: genesis, kept: WorkerProcess.keptGPUs(in: path))
    do {
      let worker = try WorkerProcess(
        executable: installation.nodeExecutable, directory: path, image: image, gpus: gpus,
        // A process for each of hundreds of GPUs would show no more.
        options: ["--idle", "sleep infinity"] + gpus.prefix(2).flatMap { ["--idle-gpu", $0.id] })
      workers.withLock { $0.append(worker) }
      try await worker.start()
      return worker.socket
    } catch let error as ProcessError {
      output.say("Node \(number) runs without a worker: \(error)")
      return nil
    }
  }

  private func waitForPeers() async throws {
    let deadline = ContinuousClock.now + .seconds(Self.peerSeconds)
    for node in nodes {
      while ((try? await node.client.call(API.status).peers) ?? 0) == 0 {
        guard ContinuousClock.now < deadline else {
          throw TestnetError.isolated(node: node.number, seconds: Self.peerSeconds)
        }
        try await Task.sleep(for: .milliseconds(50))
      }
    }
  }
}
