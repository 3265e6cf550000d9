import ArgumentParser
import Foundation
import Market
import MarketFiles
import NodeAPI
import NodeProcesses

/// `testnet`: a market of several nodes on this machine, with real offers and real demand.
@main
struct TestnetCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "testnet",
    abstract: "Start a local market: several nodes, real offers, and real jobs as bids.",
    discussion: """
      Half of the nodes are providers, which offer machines from real listings. The other half are renters, which \
      bid for the jobs of a real demand trace. If this machine can run containers, providers run each lease in a \
      container with simulated GPUs. A console opens on a renter's node; without a terminal, the nodes run until \
      SIGINT or SIGTERM.

      By default, each provider has one small machine, and bids keep arriving. With --replay, --seconds or --exit, \
      the providers offer all listed machines instead, and the first jobs of the trace are replayed once. One slot \
      then represents 900 s, and durations are scaled down to match. With --exit, the command waits until all \
      trades are decided and all books are equal, prints a summary and stops the nodes. It exits with status 0 only \
      if both sides of every trade hold its receipt.
      """)

  @Option(
    name: .customLong("nodes"),
    help: ArgumentHelp("The number of nodes, 2 to 64 (default: 8, or 5 in a replay).", valueName: "count"))
  var statedNodes: Int?

  @Option(
    name: .customLong("replay"),
    help: ArgumentHelp("The number of jobs to replay as bids (default in a replay: 60).", valueName: "count"))
  var statedReplay: Int?

  @Option(help: ArgumentHelp("The random seed (default: a random one, which is printed).", valueName: "number"))
  var seed: UInt64?

  @Option(
    name: .customLong("seconds"),
    help: ArgumentHelp("How long the replay takes in seconds, 0 to 86400 (default: 20).", valueName: "seconds"))
  var statedSeconds: Int64?

  @Flag(name: .customLong("exit"), help: "Wait until all nodes agree, print a summary and exit.")
  var exits = false

  @Flag(
    name: .customLong("chain"), help: "Start a local chain. Renters get funded wallets, and providers give no credit.")
  var hasChain = false

  @Flag(name: .customLong("json"), help: "Print the summary as exactly one JSON document (with --exit).")
  var isJSON = false

  @Option(
    name: .customLong("keep"),
    help: ArgumentHelp("Keep the nodes' directories here, and reuse those of an earlier run.", valueName: "dir"),
    completion: .directory)
  var keptDirectory: String?

  @Option(
    name: .customLong("network"),
    help: ArgumentHelp(
      "The genesis file (default: Testnet/network-v3.json of the project).",
      valueName: "file"),
    completion: .file(extensions: ["json"]))
  var networkFile: String?

  @Option(
    name: .customLong("data"),
    help: ArgumentHelp("The directory of the market data (default: Testnet/data of the project).", valueName: "dir"),
    completion: .directory)
  var dataDirectory: String?

  var isReplay: Bool { statedReplay != nil || statedSeconds != nil || exits }
  /// Up to nine nodes all link to each other, so that the nodes on either side of any cut still have peers.
  var nodes: Int { statedNodes ?? (isReplay ? 5 : 8) }
  var replay: Int { statedReplay ?? 60 }
  var seconds: Int64 { statedSeconds ?? 20 }

  func validate() throws {
    guard (2...64).contains(nodes) else { throw ValidationError("--nodes is \(nodes); allowed: 2 to 64") }
    guard replay >= 0 else { throw ValidationError("--replay is \(replay); allowed: 0 or more") }
    guard (0...86_400).contains(seconds) else {
      throw ValidationError("--seconds is \(seconds); allowed: 0 to 86400")
    }
    guard exits || !isJSON else { throw ValidationError("--json requires --exit") }
  }

  func run() async throws {
    let startedAt = ContinuousClock.now
    let trap = SignalTrap()
    let output = Narrator(isInteractive: isatty(STDERR_FILENO) == 1 && !isJSON)
    do {
      switch try await supervise(startedAt: startedAt, trap: trap, output: output) {
      case .done: return
      case .unsound: throw ExitCode.failure
      case .signal(let number): throw ExitCode(128 + number)
      }
    } catch let error as TestnetError {
      let problem = ProblemDocument(
        type: "urn:p2pnode:testnet", title: "The testnet failed", status: 500, detail: error.description)
      if isJSON { TestnetRun.print(try NodeJSON.text(problem, layout: .pretty)) }
      output.say("error: \(error)")
      throw ExitCode.failure
    }
  }

  /// How a run ended.
  private enum Outcome {
    case done
    case unsound
    case signal(Int32)
  }

  /// Runs the testnet, and stops all nodes in any case.
  private func supervise(
    startedAt: ContinuousClock.Instant, trap: SignalTrap, output: Narrator
  ) async throws -> Outcome {
    let installation = try Installation(networkFile: networkFile, dataDirectory: dataDirectory)
    let genesis = try installation.genesis()
    let image = exits ? nil : await makeImage(output: output)
    let plan = try plan(
      installation: installation, genesis: genesis, isDelivered: image != nil, output: output)
    let directory = try RunDirectory(keeping: keptDirectory, nodes: nodes)
    if directory.isKept { output.say("The passphrase of the nodes is in \(directory.passphraseFile).") }
    let treasury = hasChain ? try await Treasury(directory: directory) : nil
    let fleet = Fleet(
      cast: Cast(count: nodes), installation: installation, genesis: genesis, directory: directory, output: output,
      image: image, plan: plan, treasury: treasury)
    let isTerminal = isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1
    let run = TestnetRun(
      installation: installation, genesis: genesis, plan: plan, directory: directory, fleet: fleet, output: output,
      trap: trap, ending: exits ? .summary : isTerminal ? .console : .untilSignal, startedAt: startedAt)

    let result = await Self.race(run, against: trap)
    let complaints = await fleet.stop()
    directory.removeIfTemporary()
    for complaint in complaints { output.say(complaint) }
    switch try result.get() {
    case .signal(let number): return .signal(number)
    case .summary(let summary):
      if let summary { TestnetRun.print(isJSON ? try NodeJSON.text(summary, layout: .pretty) : summary.text) }
      return complaints.isEmpty && summary?.isSound ?? true ? .done : .unsound
    }
  }

  private func makeImage(output: Narrator) async -> String? {
    do {
      return try await WorkerProcess.makeImage()
    } catch {
      output.say("The market runs without workers, so you can trade but not open a shell: \(error)")
      return nil
    }
  }

  private func plan(
    installation: Installation, genesis: Genesis, isDelivered: Bool, output: Narrator
  ) throws -> ReplayPlan {
    let data = try installation.marketData(for: genesis)
    let neededJobs = isReplay ? replay : 1
    guard neededJobs <= data.jobs.count else {
      throw TestnetError.replay(
        neededJobs, available: data.jobs.count, path: "\(installation.dataDirectory)/\(MarketData.FileName.demand)")
    }
    let seed = seed ?? UInt64(UInt32.random(in: .min ... .max))
    let plan =
      isReplay
      ? ReplayPlan(data: data, genesis: genesis, replay: replay, seconds: seconds, seed: seed, isDelivered: isDelivered)
      : ReplayPlan(livingWithProviders: Cast(count: nodes).providerCount, data: data, genesis: genesis, seed: seed)
    let cut = plan.cutJobs == 0 ? "" : "; \(plan.cutJobs) of the jobs were shortened to 6 h"
    output.say("Seed \(plan.seed)\(cut).")
    return plan
  }

  /// What came first.
  private enum First: Sendable {
    case summary(RunSummary?)
    case signal(Int32)
  }

  private static func race(_ run: TestnetRun, against trap: SignalTrap) async -> Result<First, any Error> {
    await withTaskGroup(of: Result<First, any Error>?.self) { group in
      group.addTask {
        do { return .success(.summary(try await run.run())) } catch { return .failure(error) }
      }
      group.addTask {
        await trap.next().map { .success(.signal($0)) }
      }
      defer { group.cancelAll() }
      while let first = await group.next() {
        if let first { return first }
      }
      preconditionFailure("a race without a runner")
    }
  }
}
