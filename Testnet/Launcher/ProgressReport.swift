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

  /// Reports each node that ends, until the task is cancelled.
  ///
  /// - Parameter passphraseFile: the file needed to start a node again by hand; nil when its directory is not kept.
  func watchNodes(passphraseFile: String?) async {
    var ended: Set<Int> = []
    while !Task.isCancelled {
      for node in fleet.nodes {
        guard let exit = node.exit, ended.insert(node.number).inserted else { continue }
        let again = passphraseFile.map {
          "; start it again: p2pnode run --data \(node.directory.shellWord) --passphrase-file \($0.shellWord)"
        }
        output.say("node \(node.number) ended with \(exit)\(again ?? ""); the end of \(node.log):\n\(node.logTail())")
      }
      try? await Task.sleep(for: .milliseconds(250))
    }
  }

  private func line() async -> String {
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
