import ArgumentParser
import CommandSupport
import Foundation
import NodeAPI
import NodeFiles
import Serving
import TaskFiles

/// `p2pnode serve`: from a task to an address that answers.
package struct ServeCommand: ReportingCommand {
  package static let configuration = CommandConfiguration(
    commandName: "serve", abstract: "Run an HTTP server on rented GPUs, behind one stable address.",
    usage: "p2pnode serve [<options>] [TASK.yaml] [-- COMMAND …]",
    discussion: """
      TASK.yaml is a SkyPilot task, optionally with a service section. Run the command again to update the service. \
      Ctrl-C only stops waiting; to end the service, run p2pnode service NAME stop.

      Example: p2pnode serve task.yaml --replicas 2 --at-most 50/day
      Example: p2pnode serve --template ollama --env MODEL=qwen3 --replicas 0-1 --at-most 5/day
      """)

  private static let shownLogBytes = 4000

  @OptionGroup var data: DataOption
  @OptionGroup var options: ServeOptions
  @Flag(name: .shortAndLong, help: "Do not ask before buying.") var yes = false
  @Flag(help: "Only show what it would buy.") var dryRun = false
  @Flag(name: .shortAndLong, help: "Do not wait for the replicas.") var detach = false
  @Argument(help: "The task's YAML file.") var task: UserPath?
  @Argument(parsing: .postTerminator, help: "The command that starts the server.") var command: [String] = []

  package init() {}

  package func perform() async throws {
    let yaml = try task.map { try User.computer.read($0, limit: TaskFile.maximumBytes) }
    try await BackgroundNode(directory: data.directory).ensureReadyToBuy()
    var plan = try await ServicePlan(
      yaml: yaml, command: command.shellLine, options, data.client, isDryRun: dryRun)
    Terminal.write(plan.text, to: dryRun ? .output : .error)
    guard !dryRun else { return }
    if !yes {
      guard Terminal.isInteractive, await TerminalQuestion.ask("Start it?") else {
        throw CommandFailure("nothing was bought; use --yes to start without being asked")
      }
    }

    let folder = plan.folder
    var logOffset = plan.isUpdate ? Int(LocalFiles.status(folder.file("log"))?.bytes ?? 0) : 0
    try await plan.start()
    if let key = plan.newKey { try Terminal.put("The key is shown only once: \(key.text)", to: .output) }
    Terminal.write(
      "The service keeps running if you close this terminal. To stop it: p2pnode service \(folder.name) stop",
      to: .error)
    while !detach {
      let isServed = try isServed(plan.version, by: folder)
      let news = try JobFolder.read(folder.file("log"), from: logOffset)
      logOffset += news.count
      try FileHandle.standardError.write(contentsOf: news)
      if isServed { break }
      try await Task.sleep(for: .milliseconds(500))
    }
    try Terminal.put(ServiceDocument(folder).summary, to: .output)
  }

  /// Whether all replicas run a version, or as many as there are machines for.
  ///
  /// - Throws: if they never will.
  private func isServed(_ wanted: Service.Version, by folder: ServiceFolder) throws -> Bool {
    let version = wanted.number
    let state = try folder.state()
    if let rejection = state.fleet.rejections.first(where: { $0.version == version }) {
      let log = try JobFolder(rejection.job, in: folder.directory).logTail(bytes: Self.shownLogBytes)
      Terminal.write(log, to: .error)
      let outcome = state.fleet.provenVersion.map { "version \($0) keeps serving" } ?? "the service has stopped"
      throw CommandFailure("the server did not become ready, so \(outcome). Its log is above.")
    }
    guard !folder.isToStop else {
      throw CommandFailure("the service has stopped" + (state.failure.map { ": \($0)" } ?? ""))
    }
    guard try folder.service().versions.last?.number == version else {
      throw CommandFailure("a later update has replaced it")
    }
    if state.fleet.dormancy?.isAsleep == true, state.fleet.provenVersion == version { return true }
    let serving = state.fleet.replicas.filter { $0.phase == .ready }
    let isStarting = state.fleet.replicas.contains { $0.phase == .starting }
    let lacksMachine = state.fleet.lacksMachine(now: .now) && !isStarting
    let isComplete = (wanted.scaling.minimum...wanted.scaling.maximum).contains(serving.count)
    return !serving.isEmpty && serving.allSatisfy { $0.version == version } && (isComplete || lacksMachine)
  }
}
