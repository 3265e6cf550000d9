import CommandSupport
import Files
import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import NodeFiles

/// What `restore` ends with.
struct RestoreReport {
  /// How long counterparties get to answer. Those that are asleep stay on the list in `status`.
  private static let longestWait: Duration = .seconds(20)

  let source: BackupSource
  let directory: DataDirectory

  private var client: NodeClient { NodeClient(dataDirectory: directory.path) }

  func showWithoutNode() throws {
    try say("Check before you start the node", advice())
    try Terminal.say("\nOnce it runs, this lists what is still open: \(directory.typed("status"))")
  }

  func show() async throws {
    let status = try await settledStatus()
    let open = status.restore ?? RestoreDocument()
    let troubles = (status.troubles ?? []).filter { !open.toDo.contains($0) }
    // A job asks for consent only at its next purchase.
    let consents = Set(OpenJobs(in: directory).unfinished.map(\.consentNote)).sorted()
    let unasked = consents.filter { note in !troubles.contains { $0.contains(note) } }
    let others = troubles + unasked.map { "Unfinished work: \($0)" }
    try say("Came back", [await recovered(status)])
    try say("Still awaited", open.awaited)
    try say("To do", open.toDo + others)
    try say("Also check", advice())
    let isComplete = status.restore == nil && others.isEmpty
    try Terminal.say(isComplete ? "\nNothing is awaited." : "\nTo see what is still open: \(directory.typed("status"))")
  }

  private func settledStatus() async throws -> StatusDocument {
    let deadline = ContinuousClock.now + Self.longestWait
    while true {
      // Peers return pruned trades only once the node runs.
      try await Task.sleep(for: .seconds(2))
      let status = try await client.call(API.status)
      if status.restore?.awaited.isEmpty != false || ContinuousClock.now >= deadline { return status }
    }
  }

  private func recovered(_ status: StatusDocument) async throws -> String {
    let counts = [
      counted(status.ownTrades, "trade"),
      counted(try await client.leases().count { !$0.isOver }, "unfinished lease"),
      counted(try await client.call(API.accounts).count { $0.doubt == nil }, "account"),
      counted(OpenJobs(in: directory).unfinished.count, "unfinished job"),
      counted(try WorkspaceFolder.all(in: directory).count, "workspace"),
    ]
    return counts.joined(separator: ", ")
  }

  /// What no other node can return, or tell to be outdated.
  private func advice() throws -> [String] {
    let retirement = "If the former copy of this node still exists, delete it, so that it can never start again."
    guard case .archive(let path) = source else {
      return [
        "A key holds no settings. Set your wallet, ways to pay, block list, limits and backups again.", retirement,
      ]
    }
    let ageMs = try directory.backupFile.load()?.timeMs.map { SystemClock.now - $0 }
    let age = ageMs.map { ", made \(DurationText.brief(max(1000, $0))) ago" } ?? ""
    var lines = ["Prices, ways to pay and the block list are those of \(path)\(age)."]
    if try WorkspaceFolder.all(in: directory).isEmpty {
      lines.append(
        "It has no workspaces. If you had some, copy their folder to \(directory.resolve(WorkspaceFolder.parent)).")
    }
    if access(directory.resolve("tokens.json"), F_OK) == 0 {
      lines.append(
        "No API token works, because you may have revoked some since then. For each one in `token list` that you "
          + "still need: \(directory.typed("token rotate NAME"))")
    }
    return lines + [retirement]
  }

  private func say(_ heading: String, _ items: [String]) throws {
    guard !items.isEmpty else { return }
    try Terminal.say((["", "\(heading):"] + items.map { "  " + TerminalText.clean($0) }).joined(separator: "\n"))
  }
}
