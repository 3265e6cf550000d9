import Market
import NodeAPI
import NodeClient
import NodeConsole

/// `end`: shows the node's plan, and follows the node while it carries that out.
extension CommandInterpreter {
  /// A person is asked first, since nothing brings the lease back.
  func end(_ id: String, note: String?, _ text: DocumentText) async throws -> CommandResult {
    let lease = try await client.call(API.lease, id)
    let plan = try await client.endingPlan(for: lease)
    let resale = plan.alternatives.contains(.resell) ? await resale(insteadOfEnding: lease) : nil
    var warnings = question == nil ? plan.warnings : []
    if let question {
      let stopping = lease.state == .scheduled ? "The lease will be cancelled" : "Everything on the machine will stop"
      let loss = "\(text.lease(lease, login: login(lease)))\n\(stopping), and the remaining time will be lost."
      guard await question("\(loss) \(plan.text) End it?") else { return .declined("The lease was not ended.") }
      let proposal =
        "Hours stay on sale only as far as your credit and payments cover them.\n"
        + "You owe these hours anyway. Put them on sale?"
      if let resale, await question("\(text.facts(of: resale.preview))\n\(proposal)") {
        let claim = try await client.call(API.grantClaim, body: resale.request)
        guard claim.state == .active else {
          return .declined("The provider has not answered, so the lease was not ended.")
        }
        warnings += ["Covered hours stay on sale. To change their price: resell \(lease.name) at PRICE"]
      }
    } else if resale != nil {
      warnings += ["Next time, run `resell LEASE at PRICE` first to keep the remaining hours on sale."]
    }
    if lease.endWaitsUntilMs != nil, question != nil {
      Terminal.write("Waiting for its start, so that ending it costs nothing.", to: .error)
    }
    var ended = try await client.call(API.endLease, lease.id, body: LeaseNote(note: note))
    if let name = plan.workspace, isUnderWay(ended) || ended.isOver { warnings += try await followLastSave(of: name) }
    while isUnderWay(ended) {
      try await Task.sleep(for: pollInterval)
      ended = try await client.call(API.lease, lease.id)
    }
    guard ended.isOver || ended.isEnding == true else {
      return .declined("The lease was not ended. Run the command again to see why.")
    }
    return show(ended, text).with(labelled(warnings))
  }

  /// An end that waits for a distant start is on the node's disk, and needs no command.
  private func isUnderWay(_ lease: LeaseDocument) -> Bool {
    lease.isEnding == true && lease.endWaitsUntilMs ?? 0 <= clock().milliseconds + LeaseDocument.readyTimeoutMs
  }

  /// - Returns: a warning if it has failed.
  private func followLastSave(of name: String) async throws -> [String] {
    let workspace = try await WorkspaceProgress.follow(until: { $0.state != .stopping || $0.problem != nil }) {
      let latest = try await client.call(API.workspaces).first { $0.name == name }
      guard let latest else { throw JobError("workspace \(name) has been removed") }
      return latest
    }
    return workspace.problem.map { ["Workspace \(name) may lack its latest changes: \($0)"] } ?? []
  }
}
