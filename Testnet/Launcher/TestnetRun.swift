import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto

/// One run of the testnet: start, replay and ending.
struct TestnetRun: Sendable {
  /// What to do besides the replay.
  enum Ending: Sendable {
    /// Wait until all nodes agree, and count the trades.
    case summary
    /// Open a console on a renter's node, as soon as the machines are on sale.
    case console
    /// Run until a signal comes.
    case untilSignal
  }

  let installation: Installation
  let genesis: Genesis
  let plan: ReplayPlan
  let directory: RunDirectory
  let fleet: Fleet
  let output: Narrator
  let trap: SignalTrap
  let ending: Ending
  /// When the launcher was started.
  let startedAt: ContinuousClock.Instant

  /// How long the nodes may take until they agree, in seconds.
  static let convergenceSeconds: Int64 = 90
  /// The pause between two looks at the nodes.
  private static let lookInterval = Duration.milliseconds(500)

  /// Runs the testnet to its end.
  ///
  /// - Returns: the summary, when the ending asks for one.
  func run() async throws -> RunSummary? {
    let (entrance, isBootstrap) = try await fleet.start(isClosed: ending == .summary)
    let overview = RunOverview(run: self, entrance: entrance, isBootstrap: isBootstrap)
    // The console's node starts without trades, so that its user sees only their own.
    let sparesFirstRenter = (ending == .console || plan.demand != nil) && fleet.renters.count > 1
    let bidders = Array(fleet.renters.dropFirst(sparesFirstRenter ? 1 : 0))
    let replay = Replay(plan: plan, fleet: fleet, bidders: bidders)
    let progress = ProgressReport(plan: plan, replay: replay, fleet: fleet, output: output)
    let forward = plan.demand == nil ? nil : ForwardMarket(genesis: genesis, start: Date())
    return try await withThrowingTaskGroup(of: Void.self) { group in
      defer { group.cancelAll() }
      group.addTask { await progress.watchNodes { overview.restartCommand(for: $0) } }
      let summary = try await progress.reporting {
        try await replay.placeOffers(forward: forward)
        if ending != .console { try await replay.placeBids() }
        return ending == .summary ? try await converge(replay) : nil
      }
      if ending == .console { group.addTask { await placeBidsInBackground(replay) } }
      if let demand = plan.demand, let forward {
        let machines = plan.offers.map(\.machine)
        let market = LivingMarket(fleet: fleet, machines: machines, bidders: bidders, demand: demand)
        try await market.keepInBook(forward.bids(among: machines, seed: plan.seed))
        group.addTask { await market.run() }
      }
      if ending != .summary { try await stay(overview) }
      return summary
    }
  }

  /// A failure does not take the console away from its user.
  private func placeBidsInBackground(_ replay: Replay) async {
    do {
      try await replay.placeBids()
    } catch {
      if !Task.isCancelled { output.say("The replay has stopped: \(error)") }
    }
  }

  private func stay(_ overview: RunOverview) async throws {
    let detailsFile = "\(directory.path)/nodes.txt"
    try (overview.details + "\n").write(toFile: detailsFile, atomically: true, encoding: .utf8)
    if ending == .console, let renter = fleet.renters.first {
      Self.print(overview.greeting(detailsFile: detailsFile))
      trap.leaveInterruptsToChild()
      let sale = DoubleSale(fleet: fleet, genesis: genesis, passphrase: directory.passphrase)
      let commands = NetworkCommands(fleet: fleet, doubleSale: sale, current: renter)
      try await ConsoleProcess.run(executable: installation.nodeExecutable, in: directory.path, commands: commands)
    } else {
      Self.print("\n\(overview.details)\nThe nodes run until this process receives SIGINT or SIGTERM.")
      while true { try await Task.sleep(for: .seconds(3600)) }
    }
  }

  private func converge(_ replay: Replay) async throws -> RunSummary {
    let deadline = ContinuousClock.now + .seconds(Self.convergenceSeconds)
    var check = ConvergenceCheck()
    while true {
      var doubts = check.look(at: await lookAtNodes())
      if doubts.isEmpty {
        let summary = try await summarize(replay)
        // A trade may have settled while the nodes were asked one by one.
        doubts = check.look(at: await lookAtNodes())
        if doubts.isEmpty { return summary }
      }
      guard ContinuousClock.now < deadline else {
        throw TestnetError.inDoubt(doubts, seconds: Self.convergenceSeconds)
      }
      try await Task.sleep(for: Self.lookInterval)
    }
  }

  private func lookAtNodes() async -> [ConvergenceCheck.Answer] {
    await withTaskGroup(of: ConvergenceCheck.Answer.self) { group in
      for node in fleet.nodes {
        group.addTask {
          do throws(NodeClientError) {
            return .init(node: node.number, status: .success(try await node.client.call(API.status)))
          } catch {
            return .init(node: node.number, status: .failure(error))
          }
        }
      }
      return await group.reduce(into: []) { $0.append($1) }.sorted { $0.node < $1.node }
    }
  }

  private func summarize(_ replay: Replay) async throws -> RunSummary {
    let holdings = try await withThrowingTaskGroup(of: (Int, RunSummary.Holdings).self) { group in
      for node in fleet.nodes {
        group.addTask {
          let holdings = try await self.holdings(of: node)
          return (node.number, holdings)
        }
      }
      return try await group.reduce(into: []) { $0.append($1) }.sorted { $0.0 < $1.0 }.map(\.1)
    }
    let milliseconds = (ContinuousClock.now - startedAt) / .milliseconds(1)
    return RunSummary(
      holdings: holdings, offers: replay.offersPlaced, bids: replay.bidsPlaced,
      seconds: milliseconds.rounded() / 1000, seed: plan.seed)
  }

  private func holdings(of node: TestnetNode) async throws -> RunSummary.Holdings {
    let status: StatusDocument
    let trades: [TradeDocument]
    let receipts: [ReceiptDocument]
    do throws(NodeClientError) {
      status = try await node.client.call(API.status)
      trades = try await node.client.trades(.all)
      receipts = try await node.client.receipts(.mine)
    } catch {
      throw TestnetError.request(node: node.number, reason: error)
    }
    return RunSummary.Holdings(
      node: status.node, digest: status.bookDigest ?? "none yet at \(status.node)",
      settled: trades.filter { $0.state == .settled }.map {
        .init(trade: $0.id.hex, provider: $0.provider.hex, renter: $0.buyer.hex)
      },
      receipts: try receipts.map { try verified($0, heldBy: node) })
  }

  private func verified(_ receipt: ReceiptDocument, heldBy node: TestnetNode) throws -> RunSummary.TradeParties {
    let trade = receipt.decoded.trade
    guard receipt.network == genesis.networkID.hex else {
      throw TestnetError.receipt(node: node.number, trade: trade, reason: "it is of the network \(receipt.network)")
    }
    do throws(ReceiptFileError) {
      let (trade, terms) = try receipt.verify()
      return .init(trade: trade.hex, provider: terms.provider.hex, renter: terms.buyer.hex)
    } catch {
      throw TestnetError.receipt(node: node.number, trade: trade, reason: error.description)
    }
  }

  /// Writes to standard output. A failure is ignored: it means that nobody reads the output any more.
  static func print(_ text: String) { try? FileHandle.standardOutput.write(contentsOf: Data((text + "\n").utf8)) }
}
