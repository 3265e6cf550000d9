import CommandSupport
import NodeAPI
import NodeClient
import NodeConsole
import NodeCrypto
import NodeFiles
import Renting

/// `end`: shows the node's plan, and follows the node while it carries that out.
extension CommandInterpreter {
  /// A person is asked first, since nothing brings the rental back.
  func end(_ name: String, note: String?, _ text: DocumentText) async throws -> CommandResult {
    let rental = try await client.rental(named: name)
    let lease = try await client.openLease(named: name, in: rental)
    let plan = try await client.call(API.planRentalEnding, lease.id)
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
    let savesFirst = await RentalEnding.savesFirst(under: plan, asking: question)
    var ended = try await requestEnd(of: lease, as: LeaseNote(note: note, savesFirst: savesFirst))
    if plan.workspace != nil, ended.isEnding || ended.isOver {
      do {
        // The rental shows that warning itself.
        let shown = try await RentalEnding.waitForFiles(of: lease.id, client)?.warning ?? ""
        if case .text = format { warnings.removeAll(where: shown.contains) }
      } catch let failure as CommandFailure {
        return CommandResult.declined("\(failure)").with(labelled(warnings))
      }
      ended = try await client.call(API.lease, lease.id)
    }
    while ended.isEnding {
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
  private func requestEnd(of lease: LeaseDocument, as body: LeaseNote) async throws -> LeaseDocument {
    guard lease.rental != nil else {
      return try await client.call(API.endLease, lease.id, body: body)
    }
    _ = try await client.call(API.endRental, lease.id, body: body)
    return try await client.call(API.lease, lease.id)
  }

  /// Has the provider erase what it has kept.
  func erase(_ name: String, _ text: DocumentText) async throws -> CommandResult {
    let rental = try await client.rental(named: name)
    let unsaved = [rental.workspace?.problem, rental.workspace?.warning].compactMap(\.self).map(TerminalText.clean)
    let loss = (unsaved + ["Erase the files of lease \(rental.name) at its provider? What is not saved is lost."])
      .joined(separator: "\n")
    if rental.isOver, await question?(loss) == false { return .declined("Nothing was erased.") }
    return try await show(client.call(API.eraseLease, rental.current.id), text)
  }

  /// Says where the saved files are. For a member of a team, it downloads them.
  func results(of name: String) async throws -> CommandResult {
    let rental = try await client.rental(named: name)
    guard let workspace = rental.workspace else {
      return .declined("Lease \(rental.name) has no workspace. A job's files are at: p2pnode job ID results")
    }
    try User.computer.download(resultsOf: rental.id.hex, from: .rentals)
    let path = User.computer.session == nil ? workspace.path : "\(JobFolder.results)/\(rental.id.short(8))"
    return show(workspace) { _ in path }.with(labelled([workspace.problem, workspace.warning].compactMap(\.self)))
  }

  /// Deletes the automatic workspace of a rental, which makes room for a member's other files.
  func discard(_ name: String) async throws -> CommandResult {
    let rental = try await client.rental(named: name)
    guard let folder = directory.map({ WorkspaceFolder(automaticFor: rental.id, in: $0) }), folder.isAutomatic else {
      return .declined("Lease \(rental.name) has no automatic workspace.")
    }
    guard folder.document.state == .stopped else {
      return .declined("The files of lease \(rental.name) are still being saved. End it first.")
    }
    let loss = "Delete the node's copy of the files of lease \(rental.name)? This cannot be undone."
    guard await question?(loss) != false else { return .declined("Nothing was deleted.") }
    try folder.delete()
    return show(["name": folder.name, "state": "deleted"]) { _ in "The node's copy of the files is deleted." }
  }
}
