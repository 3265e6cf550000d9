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
  let cast: Cast
  private let isLiving: Bool
  private let output: Narrator
  private let image: String?
  /// The machines of each provider.
  let offers: [[ReplayPlan.PlannedOffer]]
  /// Nil without a chain.
  let treasury: Treasury?
  let partition: Partition
  private let started = Mutex<[TestnetNode]>([])
  private let workers = Mutex<[WorkerProcess]>([])

  /// How long a node may take to find a peer, in seconds.
  static let peerSeconds: Int64 = 30

  /// In a replay without a chain, nobody pays. It would use up the usual credit, and a lease bought at the console would be
  /// paused within minutes.
  private static let replaySettings: [String: String] = [
    "P2PNODE_PAY_OTHER": "nothing: the testnet's money is only counted",
    "P2PNODE_CREDIT_STRANGER": "1000000",
    "P2PNODE_CREDIT_KNOWN": "1000000",
  ]
  /// The terms that `p2pnode provide` sets up, and pledges to try.
  private static let usualTerms: [String: String] = [
    "P2PNODE_CREDIT_EARLY_END": "used",
    "P2PNODE_CREDIT_STRANGERS": "100",
    "P2PNODE_RESALE_ALLOW": "all",
  ]
  private static let playMoney: [String: String] = [
    "P2PNODE_PAY_OTHER": "play money: the testnet confirms any payment that you report"
  ]

  /// A fleet whose nodes are not started yet.
  ///
  /// - Parameters:
  ///   - image: that of the providers' containers; nil when they deliver by hand.
  ///   - plan: says what they will offer together.
  init(
    cast: Cast, installation: Installation, genesis: Genesis, directory: RunDirectory, output: Narrator,
    image: String?, plan: ReplayPlan, treasury: Treasury?
  ) {
    precondition(cast.count >= 2, "a market of one")
    self.image = image
    self.treasury = treasury
    self.cast = cast
    self.installation = installation
    self.genesis = genesis
    self.directory = directory
    self.output = output
    offers = ReplayPlan.deal(plan.offers, to: cast.providerCount)
    isLiving = plan.demand != nil
    partition = Partition(library: installation.partitionLibrary)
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
  /// - Parameter isClosed: whether to keep away from a node that is already at the market's bootstrap address.
  /// - Returns: the address of the first node, and whether it is a bootstrap address of the genesis file.
  func start(isClosed: Bool) async throws -> (entrance: LoopbackPort, isBootstrap: Bool) {
    if image != nil { output.say("The providers check each GPU before they sell it.") }
    // Checking their GPUs takes the workers most of the start, so none of them waits for another.
    let sockets = try await forEach(1...cast.count) { try await self.prepare($0) }
    let bootstrap = genesis.bootstrap.first.flatMap(LoopbackPort.init(address:))
    let entrance = try await startFirst(at: bootstrap, isClosed: isClosed, worker: sockets[1])
    try await forEach(2...cast.count) {
      try await self.start($0, listen: "127.0.0.1:0", peers: [entrance], worker: sockets[$0])
    }
    try await waitForPeers()
    return (entrance, entrance == bootstrap)
  }

  /// Starts a node whose process has ended, and returns once it answers.
  func restart(_ node: TestnetNode) async throws {
    try node.restart(peers: nodes.filter { $0 !== node }.map(\.port))
    try await node.wait { _ in true }
  }

  /// Starts the first node at the market's bootstrap address if it can: anybody with the genesis file then finds it.
  private func startFirst(at bootstrap: LoopbackPort?, isClosed: Bool, worker: String?) async throws -> LoopbackPort {
    if let bootstrap, bootstrap.isFree {
      do {
        return try await start(1, listen: bootstrap.description, peers: [], worker: worker).port
      } catch TestnetError.died where !bootstrap.isFree {
        // Another node has taken the port in the meantime.
      }
    }
    let other = try Self.findFreePort()
    if let bootstrap {
      output.say("The network's bootstrap address \(bootstrap) is in use; the first node listens on \(other) instead.")
    }
    // A node that is given no peer dials the bootstrap addresses.
    let peers = isClosed || bootstrap == nil ? [other] : []
    return try await start(1, listen: other.description, peers: peers, worker: worker).port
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

  private static func findFreePort() throws(TestnetError) -> LoopbackPort {
    do { return try LoopbackPort.findFree() } catch { throw .process(error) }
  }

  private var environment: [String: String] {
    // The console cuts and counts the links of nodes that have nothing to do.
    let own = ["P2PNODE_PASSPHRASE": directory.passphrase, "P2PNODE_REST_AFTER": "off"]
    return ProcessInfo.processInfo.environment.merging(own) { _, ours in ours }
  }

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
    guard cast.role(of: number) == .provider else { return nil }
    return try await startWorker(of: number)
  }

  /// The settings that a node gets as variables, unless the user has set them.
  private func settings(of number: Int) -> [String: String] {
    guard isLiving else { return treasury == nil ? Self.replaySettings : [:] }
    let name = ["P2PNODE_PROFILE_NAME": cast.name(of: number)]
    guard cast.role(of: number) == .provider else { return name }
    return name.merging(Self.usualTerms) { $1 }.merging(treasury == nil ? Self.playMoney : [:]) { $1 }
  }

  private func start(_ number: Int, listen: String, peers: [LoopbackPort], worker: String?) async throws -> TestnetNode
  {
    try Task.checkCancellation()
    let path = directory.nodeDirectory(number)
    try Treasury.configure(path, with: treasury?.settings(of: number, role: cast.role(of: number)) ?? [])
    var environment = environment.merging(settings(of: number)) { chosen, _ in chosen }
    environment.merge(try partition.prepare(nodeDirectory: path)) { _, ours in ours }
    environment["P2PNODE_HTTP"] = "127.0.0.1:0"
    environment["P2PNODE_WORKER"] = worker
    let node = try TestnetNode(
      number: number, cast: cast, directory: path, executable: installation.nodeExecutable, listen: listen,
      peers: peers, worker: worker, environment: environment)
    started.withLock { $0.append(node) }
    let status: StatusDocument
    do {
      // A kept provider may have been caught cheating.
      status = try await node.wait { $0 == .running || $0 == .frozen }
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
    return node
  }

  /// Starts the worker of a provider.
  ///
  /// - Returns: its socket; nil when the provider delivers by hand.
  private func startWorker(of number: Int) async throws -> String? {
    guard let image else { return nil }
    let path = directory.nodeDirectory(number)
    let kept = WorkerProcess.keptGPUs(in: path)
    let machines = offers[number - 1]
    let gpus =
      isLiving
      ? StandInGPUs.covering(machines, node: number, genesis: genesis, kept: kept)
      : StandInGPUs.of(machines, node: number, genesis: genesis, kept: kept)
    do {
      let worker = try WorkerProcess(
        executable: installation.nodeExecutable, directory: path, image: image, gpus: gpus,
        // A process for each of hundreds of GPUs would show no more.
        options: ["--idle", "sleep infinity"] + gpus.prefix(isLiving ? 1 : 2).flatMap { ["--idle-gpu", $0.id] })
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
