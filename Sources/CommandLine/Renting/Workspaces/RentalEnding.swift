import CommandSupport
import Market
import NodeAPI
import NodeClient
import NodeCrypto

/// What `end` and `workspace stop` share: the choice of when to save, and the wait for the files.
package enum RentalEnding {
  /// A save that is quicker than this is not worth a question.
  private static let briefSaveMs: TimeSpan = 60_000

  /// Whether to save before the end. Without a person, the plan decides.
  package static func savesFirst(under plan: EndingPlan, asking question: ((String) async -> Bool)?) async -> Bool {
    guard plan.savesFirst == true else { return false }
    guard let question, plan.savingMs ?? .max > briefSaveMs else { return true }
    return await !question("End it at once instead, at no further cost, and risk the files that are not saved yet?")
  }

  /// Waits until the files of a rental that is ending are on the node's computer.
  ///
  /// - Returns: its workspace; nil if it has none, or had nothing to save.
  /// - Throws: if they cannot be saved now.
  package static func waitForFiles(of id: TradeID, _ client: any NodeAPIClient) async throws -> WorkspaceDocument? {
    var progress = WorkspaceProgress()
    defer { progress.endLine() }
    while case let rental = try await client.rental(named: id), let workspace = rental.workspace {
      guard rental.isOver || rental.current.isEnding else {
        throw CommandFailure("lease \(rental.name) is still running; see: p2pnode lease \(rental.name)")
      }
      if let problem = workspace.problem, [.stopped, .stopping, .unknown].contains(workspace.state) {
        let outlook = workspace.state == .stopped ? "" : ". Your node keeps trying while the provider has the files"
        throw CommandFailure(
          TerminalText.clean(
            "the lease is ended, but workspace \(workspace.name) may lack its latest changes: \(problem)\(outlook)"))
      }
      if workspace.state == .stopped { return workspace }
      progress.show(workspace)
      try await Task.sleep(for: WorkspaceProgress.pause)
    }
    return nil
  }
}
