import NodeAPI

/// Reports the progress of a run.
struct ProgressReport: Sendable {
  let plan: ReplayPlan
  let replay: Replay
  let fleet: Fleet
  let output: Narrator

  /// Shows the progress while `body` runs, and once more at its end.
  func reporting<Output: Sendable>(_ body: @Sendable () async throws -> Output) async throws -> Output {
    let result = try await withThrowingTaskGroup(of: Void.self) { group in
      defer { group.cancelAll() }
      group.addTask { await report() }
      return try await body()
    }
    output.say(await line())
    return result
  }

  private func report() async {
    let interval: Duration = output.isInteractive ? .milliseconds(250) : .seconds(2)
    var shown = ""
    while !Task.isCancelled {
      let line = await line()
      if line != shown, !Task.isCancelled { output.show(progress: line) }
      shown = line
      try? await Task.sleep(for: interval)
    }
  }

  /// Reports each node that ends without the testnet's doing, until the task is cancelled.
  ///
  /// - Parameter restart: the command that starts a node again by hand.
  func watchNodes(restart: @Sendable (TestnetNode) -> String) async {
    var reported: Set<Int32> = []
    while !Task.isCancelled {
      for node in fleet.nodes {
        guard let exit = node.unexpectedExit, reported.insert(node.processIdentifier).inserted else { continue }
        let log = exit == .status(0) ? "" : "; the end of \(node.log):\n\(node.logTail())"
        output.say("node \(node.number) ended with \(exit); start it again: \(restart(node))\(log)")
      }
      try? await Task.sleep(for: .seconds(1))
    }
  }

  private func line() async -> String {
    guard plan.demand == nil else { return "\(replay.offersPlaced) of \(plan.offers.count) machines are on sale." }
    let statuses = await withTaskGroup(of: StatusDocument?.self) { group in
      for node in fleet.nodes { group.addTask { try? await node.client.call(API.status) } }
      return await group.reduce(into: [StatusDocument]()) { if let status = $1 { $0.append(status) } }
    }
    let peers = statuses.map(\.peers)
    let range =
      switch (peers.min(), peers.max()) {
      case (let low?, let high?): low == high ? "\(low)" : "\(low) to \(high)"
      default: "none"
      }
    return "offers \(replay.offersPlaced)/\(plan.offers.count)  bids \(replay.bidsPlaced)/\(plan.bids.count)  "
      + "trades settled \(statuses.map(\.trades).max() ?? 0)  peers of a node \(range)"
  }
}
