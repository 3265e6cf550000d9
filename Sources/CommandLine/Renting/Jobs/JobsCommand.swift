import ArgumentParser
import CommandSupport
import Foundation
import Jobs
import NodeAPI
import NodeClient
import NodeConsole
import NodeFiles

/// `p2pnode jobs`.
package struct JobsCommand: ReportingCommand, AccessDeclaring {
  package static let configuration = CommandConfiguration(
    commandName: "jobs", abstract: "List your jobs, newest first, or stop several at once.",
    discussion: """
      Example: p2pnode jobs --sweep rates --follow
      Example: p2pnode jobs stop --sweep rates
      """)

  enum Action: String, CaseIterable, ExpressibleByArgument { case list, stop }

  private static let refreshPause = Duration.seconds(2)

  @OptionGroup var data: DataOption
  @Argument(help: "What to do.") var action = Action.list
  @Option(help: ArgumentHelp("Only the jobs that were launched with this --sweep.", valueName: "name")) var sweep:
    String?
  @Flag(name: .shortAndLong, help: "Keep the table up to date until all of the jobs have ended.") var follow = false
  @Flag(name: .shortAndLong, help: "Do not ask before stopping.") var yes = false
  @Flag(help: "Print one JSON document.") package var json = false

  package init() {}

  package var access: CommandAccess { .member }

  package func perform() async throws {
    var catalog = JobCatalog(in: data.directory)
    let token = try await data.client.ownToken()?.name
    if action == .stop { try await stopAll(in: catalog.list().visible(to: token), of: token) }
    var supervisor = RunnerSupervisor(in: data.directory)
    let notResumed = supervisor.resumeAll(.job)
    let listing = try catalog.list().visible(to: token)
    for problem in Set(notResumed).union(listing.unreadable ?? []).sorted() where token == nil {
      Terminal.write("warning: \(TerminalText.clean(problem))", to: .error)
    }
    for (job, reason) in OpenJobs(in: data.directory).troubles where token == nil || job.token == token {
      Terminal.write("warning: job \(job.id): \(reason)", to: .error)
    }
    var jobs = try selected(listing)
    if jobs.contains(where: \.isUnfinished) { await checkNode() }
    while follow, jobs.contains(where: \.isUnfinished) {
      if !json, Terminal.width != nil { Terminal.write("\u{1B}[H\u{1B}[J" + liveText(of: jobs), to: .output) }
      try await Task.sleep(for: Self.refreshPause)
      _ = supervisor.resumeAll(.job)
      jobs = try selected(catalog.list().visible(to: token))
    }
    try show(jobs, asJSON: json, text(of: jobs))
    if follow, sweep != nil, jobs.contains(where: { $0.state != .succeeded }) { throw ExitCode.failure }
  }

  /// A script that only polls must not undo a `stop`.
  private func checkNode() async {
    if Terminal.isInteractive, !json { return await BackgroundNode(directory: data.directory).startIfPossible() }
    do {
      _ = try await data.client.call(API.network)
    } catch {
      // The list needs no node, and each job's log tells of other trouble with it.
      guard case .noNode = error else { return }
      Terminal.write("warning: your node is not running, so these states and amounts may be out of date", to: .error)
    }
  }

  private func selected(_ listing: JobsDocument) throws -> [JobDocument] {
    guard let sweep else { return listing.jobs }
    let jobs = listing.jobs.filter { $0.sweep == sweep }
    guard !jobs.isEmpty else { throw CommandFailure("--sweep", is: sweep, allowed: "one that `p2pnode jobs` lists") }
    return jobs
  }

  private func stopAll(in listing: JobsDocument, of token: String?) async throws {
    let own = try selected(listing).filter(\.isUnfinished)
    // Their service would be down until it had bought others.
    let jobs = own.filter { !JobFolder($0.id, in: data.directory).isServing }
    if jobs.count < own.count {
      Terminal.write("The replicas of services keep running. To end them: p2pnode service NAME stop", to: .error)
    }
    if !jobs.isEmpty, !yes, Terminal.isInteractive {
      guard await TerminalQuestion.ask("Stop these jobs (\(Self.counts(of: jobs)))?") else {
        throw CommandFailure("nothing was stopped")
      }
    }
    // The latest first, so that no queued job takes over the machine of one that stops.
    let folders = jobs.map { JobFolder($0.id, in: data.directory) }
    // Whose job a damaged one is cannot be known.
    let damaged =
      sweep == nil && token == nil ? OpenJobs(in: data.directory).folders.filter { (try? $0.job()) == nil } : []
    let results = (folders + damaged).map { folder in Result { try folder.requestStop() } }
    for result in results { try result.get() }
    if !jobs.isEmpty, !json { Terminal.write("Stopping \(jobs.map(\.id.text).joined(separator: ", ")).", to: .error) }
    for folder in folders { try await folder.waitUntilStopped() }
  }

  // MARK: Text

  private func text(of jobs: [JobDocument]) -> String {
    guard !jobs.isEmpty else { return "No jobs yet. To start one, see: p2pnode launch --help" }
    let isAboutMany = sweep != nil || follow || action == .stop
    return Self.table(jobs) + (isAboutMany ? "\n" + Self.summary(of: jobs) : "")
  }

  /// The jobs that have a machine come last, where a long table does not push them off the screen.
  private func liveText(of jobs: [JobDocument]) -> String {
    let isActive = { (job: JobDocument) in job.isUnfinished && !job.isQueued }
    return text(of: jobs.filter { !isActive($0) } + jobs.filter(isActive))
  }

  private static func summary(of jobs: [JobDocument]) -> String {
    let spent = CostText.format(micros: jobs.map(\.usedMicros).reduce(0, +))
    return "\(counts(of: jobs)); \(spent) \(jobs[0].currency) in all"
  }

  private static func counts(of jobs: [JobDocument]) -> String {
    let byState = Dictionary(grouping: jobs, by: \.stateText).sorted { $0.key < $1.key }
    return byState.map { "\($0.value.count) \($0.key)" }.joined(separator: ", ")
  }

  static func table(_ jobs: [JobDocument]) -> String {
    let hasSweeps = jobs.contains { $0.sweep != nil }
    var table = TextTable(
      [
        "JOB", "STATE", .init("SPENT", .decimal), .init("RESERVED", .decimal), .init("AT MOST", .decimal), "MACHINE",
        "TOKEN",
      ]
        + (hasSweeps ? ["SWEEP", "NAME"] : ["NAME"]), spare: ["MACHINE"])
    for job in jobs {
      // A replica has only its service's budget.
      let budget = job.service == nil ? CostText.format(micros: job.budgetMicros) : ""
      let amounts = [job.usedMicros, job.reservedMicros ?? 0].map(CostText.format) + [budget]
      let names = (hasSweeps ? [job.sweep ?? ""] : []) + [String(job.name.prefix(24))]
      let cells = [job.id.text, job.stateText] + amounts + [job.host ?? "", job.token ?? ""] + names
      table.append(cells.map { .init($0) })
    }
    return table.render(colours: Terminal.showsColours(.output), width: Terminal.width)
  }
}

extension JobDocument {
  package var isUnfinished: Bool { ![.succeeded, .failed, .stopped].contains(state) }
  fileprivate var stateText: String { isQueued ? "queued" : state.rawValue }
}
