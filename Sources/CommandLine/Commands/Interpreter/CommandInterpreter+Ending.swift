import CommandSupport
import Market
import NodeAPI
import NodeClient
import NodeConsole
import NodeFiles
import Renting

/// `end`: shows the node's plan, and follows the node while it carries that out.
extension CommandInterpreter {
  /// A person is asked first, since nothing brings the rental back.
  func end(_ name: String, note: String?, _ text: DocumentText) async throws -> CommandResult {
    let rental = try await client.rental(named: name)
    let lease = try await client.openLease(named: name, in: rental)
    var plan = try await client.call(API.planRentalEnding, lease.id)
    if let workspace = plan.workspace, let directory {
      plan.warnings += await WorkspaceFolder(workspace, in: directory).losses(on: lease)
    }
    var warnings = question == nil ? plan.warnings : []
    if let question {
      let loss = "\(text.rental(rental, login: login(rental)))\n\(Self.loss(byEnding: lease, of: rental))"
      guard await question("\(loss) \(plan.text) End it?") else { return .declined("The lease was not ended.") }
      let resales = await resales(of: plan.resalable ?? [])
      let proposal =
        "Hours stay on sale only as far as your credit and payments cover them.\n"
        + "You owe these hours anyway. Put them on sale?"
      let facts = resales.map { text.facts(of: $0.preview) }
      if !resales.isEmpty, await question((facts + [proposal]).joined(separator: "\n")) {
        for resale in resales where try await client.call(API.grantClaim, body: resale.request).state != .active {
          return .declined("The provider has not answered, so the lease was not ended.")
        }
        warnings += ["Covered hours stay on sale. To change their price: resell \(rental.name) at PRICE"]
      }
    }
    var ended = try await requestEnd(of: lease, note: note)
    if let name = plan.workspace, ended.isEnding == true || ended.isOver {
      warnings += try await followLastSave(of: name)
    }
    while ended.isEnding == true {
      try await Task.sleep(for: pollInterval)
      ended = try await client.call(API.lease, lease.id)
    }
    guard ended.isOver else {
      return .declined("The lease was not ended. Run the command again to see why.")
    }
    return try await show(ended, text).with(labelled(warnings))
  }

  private static func loss(byEnding lease: LeaseDocument, of rental: RentalDocument) -> String {
    guard lease.id == rental.current.id else {
      return "Only the extension \(lease.name) and later ones will be cancelled."
    }
    let stopping = lease.state == .scheduled ? "The lease will be cancelled" : "Everything on the machine will stop"
    return "\(stopping), and the remaining time will be lost."
  }

  /// The machine may have passed to an extension while the user was answering, which the rental's route allows for.
  private func requestEnd(of lease: LeaseDocument, note: String?) async throws -> LeaseDocument {
    let body = LeaseNote(note: note)
    guard lease.rental != nil else {
      return try await client.call(API.endLease, lease.id, body: body)
    }
    _ = try await client.call(API.endRental, lease.id, body: body)
    return try await client.call(API.lease, lease.id)
  }

  /// - Returns: a warning if it has failed.
  private func followLastSave(of name: String) async throws -> [String] {
    let workspace = try await WorkspaceProgress.follow(until: { $0.state != .stopping || $0.problem != nil }) {
      let latest = try await client.call(API.workspaces).first { $0.name == name }
      guard let latest else { throw CommandFailure("workspace \(name) has been removed") }
      return latest
    }
    return workspace.problem.map { ["Workspace \(name) may lack its latest changes: \($0)"] } ?? []
  }
}
