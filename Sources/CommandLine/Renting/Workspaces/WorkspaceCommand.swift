import ArgumentParser
import CommandSupport
import Keeping
import Market
import NodeAPI
import NodeClient
import NodeConsole
import NodeCrypto
import NodeFiles

/// `p2pnode workspaces`.
package struct WorkspacesCommand: ReportingCommand {
  package static let configuration = CommandConfiguration(commandName: "workspaces", abstract: "List your workspaces.")

  @OptionGroup var data: DataOption
  @Flag(help: "Print one JSON document.") package var json = false

  package init() {}

  package func perform() async throws {
    let workspaces = try WorkspaceFolder.all(in: data.directory).map(\.document)
    let none = "No workspaces yet. To create one: p2pnode rent --workspace NAME"
    try show(workspaces, asJSON: json, workspaces.isEmpty ? none : Self.table(workspaces))
  }

  static func table(_ workspaces: [WorkspaceDocument]) -> String {
    let nowMs = SystemClock.now
    var table = TextTable(["WORKSPACE", "STATE", "LEASE", "SAVED", .init("SIZE", .right)])
    for workspace in workspaces {
      let lease = workspace.state == .stopped ? nil : workspace.lease.map(IdentifierPrefix.short)
      let saved = workspace.savedMs.map { "\(DurationText.brief(max(1000, nowMs - $0))) ago" }
      let cells = [
        workspace.name, workspace.state.rawValue, lease, saved ?? "never", workspace.bytes.map(ByteText.format),
      ]
      table.append(cells.map { .init($0 ?? "") })
    }
    let problems = workspaces.flatMap { workspace in
      [workspace.problem, workspace.warning].compactMap { $0 }.map { "\(workspace.name): \($0)" }
    }
    let rows = table.render(colours: Terminal.showsColours(.output), width: Terminal.width)
    return ([rows] + problems.map(TerminalText.clean)).joined(separator: "\n")
  }
}

/// `p2pnode workspace NAME`.
package struct WorkspaceCommand: ReportingCommand, AccessDeclaring {
  package static let configuration = CommandConfiguration(
    commandName: "workspace", abstract: "Show a workspace, save it now, attach it to a lease, stop it or delete it.",
    discussion: """
      stop ends its lease, and waits until the files are saved. To resume it on any machine, run p2pnode rent \
      --workspace NAME.

      save also lifts the limits of a workspace that was made for a rental without --workspace.

      attach LEASE saves a machine that you have already rented to this workspace, now and from then on.
      delete removes a stopped workspace's files and their history from this computer.
      forget PATH stops later machines from fetching a download whose source is gone.

      Downloaded models and packages and the trash are not saved, unless you name them with --save. Keys, logins and \
      .env files are saved, but go to the next machine only with --save logins.

      Example: p2pnode workspace thesis stop
      Example: p2pnode workspace thesis --save downloads,logins
      """)

  enum Action: String, CaseIterable, ExpressibleByArgument {
    case show, save, attach, stop, delete, forget
    /// Runs the background process. Only p2pnode itself uses this, so help leaves it out.
    case keep

    static var allValueStrings: [String] { allCases.filter { $0 != .keep }.map(\.rawValue) }
  }

  @OptionGroup var data: DataOption
  @Argument(help: "The workspace's name.") var name: String
  @Argument(help: "What to do.") var action = Action.show
  @Argument(help: "With attach, the lease. With forget, a download's path.") var subject: String?
  @Option(
    name: .customLong("save"),
    help: ArgumentHelp(
      "From now on, also save these: downloads, ignored, logins or trash, with commas between them, or none.",
      valueName: "kinds"
    ))
  var savedKinds: String?
  @Flag(name: .shortAndLong, help: "Do not ask before stopping or deleting.") var yes = false
  @Flag(help: "With stop, end the lease at once, even if the next renter could evict unsaved files.") var now = false
  @Flag(help: "Print the workspace as one JSON document.") package var json = false

  package init() {}

  package func validate() throws {
    guard [.attach, .forget].contains(action) == (subject != nil) else {
      throw ValidationError("Name a lease with attach, a path with forget, and nothing with other actions.")
    }
  }

  package var access: CommandAccess { action == .keep ? .internal : .owner }

  package func perform() async throws {
    if action == .attach, let subject { try await attach(to: subject) }
    guard let folder = try WorkspaceFolder.all(in: data.directory).first(where: { $0.name == name }) else {
      throw CommandFailure("the workspace", is: name, allowed: "one that `p2pnode workspaces` lists")
    }
    if let savedKinds { try folder.setAlsoSaved(Self.kinds(savedKinds)) }
    switch action {
    case .keep: return try await WorkspaceKeeper.run(folder)
    case .show: break
    case .save, .attach: try await save(folder)
    case .stop: try await stop(folder)
    case .delete: return try await delete(folder)
    case .forget:
      try folder.changeDownloads { downloads in
        guard !downloads.forget(subject ?? "") else { return }
        throw CommandFailure("the download", is: subject ?? "", allowed: "one that `p2pnode workspace \(name)` lists")
      }
    }
    let workspace = folder.document
    var places = ["Files: \(workspace.path)"] + workspace.history.map { "Earlier: \($0)" }
    if let kinds = workspace.alsoSaves { places.append("Also saved: \(kinds.map(\.rawValue).joined(separator: ", "))") }
    if workspace.alsoSaves?.contains(.logins) == true {
      places.append("Each machine that you rent next gets its secrets.")
    }
    if action == .show { places += (workspace.downloads ?? []).map { "Download: \($0.path) from \($0.url)" } }
    if action != .stop, let leftOut = workspace.leftOutText { places.append(leftOut) }
    if workspace.state == .stopped {
      places.append("To resume it: " + data.directory.typed("rent --workspace \(name)"))
    }
    try show(workspace, asJSON: json, ([WorkspacesCommand.table([workspace])] + places).joined(separator: "\n"))
  }

  private static func kinds(_ text: String) throws -> [LeftOutDocument.Kind] {
    guard text != "none" else { return [] }
    let kinds = text.split(separator: ",").map { LeftOutDocument.Kind(name: String($0)) }
    guard !kinds.isEmpty, !kinds.contains(.unknown) else {
      throw CommandFailure(
        "--save", is: text, allowed: "downloads, ignored, logins or trash, with commas between them, or none")
    }
    return LeftOutDocument.Kind.knownCases.filter(kinds.contains)
  }

  private func attach(to typed: String) async throws {
    guard WorkspaceDocument.isName(name) else {
      throw CommandFailure("the workspace", is: name, allowed: WorkspaceFolder.allowedNames)
    }
    let lease = try await data.client.leaseWithMachine(of: typed)
    _ = try await data.client.call(API.attachWorkspace, name, body: AttachRequest(lease: lease.id.hex))
  }

  private func save(_ folder: WorkspaceFolder) async throws {
    try folder.liftLimits()
    guard let lease = try await runningLease(of: folder) else { return }
    try folder.ask(to: .save)
    guard !lease.isOver else {
      _ = try await RentalEnding.waitForFiles(of: lease.id, data.client)
      return
    }
    try await WorkspaceProgress.follow(folder) { !folder.isAsked(to: .save) || $0.state == .stopped }
    if let problem = folder.document.problem { throw CommandFailure("workspace \(name) was not saved: \(problem)") }
  }

  private func stop(_ folder: WorkspaceFolder) async throws {
    guard let lease = try await runningLease(of: folder) else { return try folder.dismissTrouble() }
    if !lease.isOver {
      let plan = try await data.client.call(API.planRentalEnding, lease.id)
      try await confirm(plan)
      var question: ((String) async -> Bool)?
      if asks { question = { await TerminalQuestion.ask($0) } }
      let savesFirst = now ? false : await RentalEnding.savesFirst(under: plan, asking: question)
      _ = try await data.client.call(API.endRental, lease.id, body: LeaseNote(savesFirst: savesFirst))
    }
    _ = try await RentalEnding.waitForFiles(of: lease.id, data.client)
  }

  private var asks: Bool { Terminal.isInteractive && !yes && !json }

  private func confirm(_ plan: EndingPlan) async throws {
    guard asks else {
      for warning in plan.warnings { Terminal.write("warning: \(TerminalText.clean(warning))", to: .error) }
      return
    }
    let lines = ["Your programs will stop."] + plan.warnings + plan.notes + ["Stop workspace \(name)?"]
    let question = lines.map(TerminalText.clean).joined(separator: "\n")
    guard await TerminalQuestion.ask(question) else { throw CommandFailure("the workspace was not stopped") }
  }

  private func delete(_ folder: WorkspaceFolder) async throws {
    let workspace = folder.document
    if let obstacle = folder.obstacleToDeleting { throw CommandFailure(obstacle) }
    if !yes {
      let size = workspace.bytes.map { " (\(ByteText.format($0)))" } ?? ""
      let question = "Delete workspace \(name)\(size) and its history? This cannot be undone."
      guard Terminal.isInteractive, !json, await TerminalQuestion.ask(question) else {
        throw CommandFailure("nothing was deleted; use --yes to delete without being asked")
      }
    }
    try folder.delete()
    try show(["name": name, "state": "deleted"], asJSON: json, "Workspace \(name) has been deleted.")
  }

  /// Nil if the workspace is stopped.
  private func runningLease(of folder: WorkspaceFolder) async throws -> LeaseDocument? {
    guard let status = try folder.activeStatus() else { return nil }
    if Terminal.isInteractive { try await BackgroundNode(directory: data.directory).ensureRunning() }
    return try await data.client.leaseWithMachine(of: status.lease)
  }
}
