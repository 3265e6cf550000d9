import Foundation
import Market
import NodeAPI
import NodeProcesses
import Testing

/// A provider that offers the two GPUs of its worker, and a renter.
struct RentalScene {
  let market: TestMarket
  let provider: TestNode
  let renter: TestNode
  let worker: WorkerProcess
  let price: Int

  /// - Parameter idle: the options for idle work. With any, the provider sells by its settings alone.
  /// - Parameter isProviderHidden: whether the provider is the one that dials, as behind NAT; otherwise the renter is.
  /// - Parameter standing: a standing offer to sell by, instead of an offer at `price`.
  /// - Parameter cluster: where the leases run; nil for podman on this machine.
  /// - Parameter habits: with any, the worker has one GPU that really computes instead. `fakenvml.h` lists them.
  static func with(
    in cluster: TestCluster? = nil, isProviderHidden: Bool = false, price: Int = 2, settings: String = "",
    renterSettings: String = "", environment: [String: String] = [:], idle: [String] = [],
    format: GenesisFormat = .v3, standing: String? = nil, habits: String? = nil,
    _ body: (RentalScene) async throws -> Void
  ) async throws {
    try await TestMarket.with(format: format) { market in
      let (provider, renter) = (try market.node("provider"), try market.node("renter"))
      try provider.configure(settings)
      try renter.configure(renterSettings)
      for node in [provider, renter] { node.setEnvironment(environment) }
      let worker =
        if let cluster {
          try await cluster.worker(in: provider.directory, options: idle)
        } else if let habits {
          try PoCLDriver(in: provider.directory)
            .worker(executable: NodeBinary.path, image: await WorkerProcess.makeImage(), habits: habits)
        } else {
          try WorkerProcess(
            executable: NodeBinary.path, directory: provider.directory, image: await WorkerProcess.makeImage(),
            gpus: WorkerProcess.standIns(2), options: idle)
        }
      do {
        let rental = RentalScene(market: market, provider: provider, renter: renter, worker: worker, price: price)
        try await rental.start(isProviderHidden: isProviderHidden)
        if let standing {
          try #require(try await provider.command("standing", standing).isSuccess)
        } else if idle.isEmpty {
          let _: OrderDocument = try await provider.document("offer", "2 h100-sxm-80g at \(price) for 2h")
        }
        try await agreement(of: [provider, renter])
        try await body(rental)
      } catch { Issue.record(error, "\(worker.logTail)\n\(provider.logTail())\n\(renter.logTail())") }
      #expect(await worker.stop() == nil)
    }
  }

  func start(isProviderHidden: Bool = false) async throws {
    try await worker.start()
    let (open, hidden) = isProviderHidden ? (renter, provider) : (provider, renter)
    let options = { (node: TestNode) in node === provider ? ["--worker", worker.socket] : [] }
    try await open.start(options: options(open))
    try await hidden.start(peers: [try await open.address()], options: options(hidden) + nobodyAnswers)
  }

  /// Adds a provider that asks a little more.
  func withSecondProvider(_ body: (TestNode) async throws -> Void) async throws {
    let node = try market.node("second")
    let worker = try WorkerProcess(
      executable: NodeBinary.path, directory: node.directory, image: await WorkerProcess.makeImage(),
      gpus: WorkerProcess.standIns(2))
    do {
      try await worker.start()
      try await node.start(
        peers: [try await provider.address(), try await renter.address()], options: ["--worker", worker.socket])
      let _: OrderDocument = try await node.document("offer", "2 h100-sxm-80g at \(price).10 for 2h")
      try await agreement(of: [provider, renter, node])
      try await body(node)
    } catch { Issue.record(error, "\(worker.logTail)") }
    #expect(await worker.stop() == nil)
  }

  func buy(for duration: String = "1h") async throws -> LeaseDocument {
    let _: OrderDocument = try await renter.document("bid", "1 h100-sxm-80g at \(price) for \(duration) within 2h")
    return try await lease(at: renter, "ready") { $0.state == .ready }
  }

  /// Runs `rent` with these words, without opening a shell.
  func rent(_ words: String...) async throws -> LeaseDocument {
    let result = try await NodeBinary.run(["rent"] + words + ["--yes", "--json", "--data", renter.directory])
    guard result.exit == .status(0) else { throw UnexpectedResult(command: words, result: result) }
    return try NodeJSON.decode(from: result.output.utf8)
  }

  @discardableResult
  func lease(at node: TestNode, _ what: String, _ holds: (LeaseDocument) -> Bool) async throws -> LeaseDocument {
    try await eventually("a lease at \(node.name) is \(what)", within: .seconds(120)) {
      try await node.client.leases().first(where: holds)
    }
  }

  /// What a command in the lease writes, once it succeeds.
  func shell(_ lease: LeaseDocument, _ command: String, as node: TestNode? = nil) async throws -> String {
    try await eventually("`\(command)` succeeds") {
      let result = try await NodeBinary.run(["ssh", "--data", (node ?? renter).directory, lease.name, command])
      guard result.isSuccess else { throw UnexpectedResult(command: [command], result: result) }
      return result.output
    }
  }
}

/// The options of a node that cannot be dialled.
let nobodyAnswers = ["--advertise", "127.0.0.2"]
