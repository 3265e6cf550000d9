import ArgumentParser
import CommandSupport
import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import NodeFiles
import TaskFiles

/// `p2pnode launch`: from a task to its result.
package struct LaunchCommand: ReportingCommand, AccessDeclaring {
  package static let configuration = CommandConfiguration(
    commandName: "launch", abstract: "Run a task on rented GPUs and download its outputs.",
    usage: "p2pnode launch [<options>] [TASK.yaml] [-- COMMAND …]",
    discussion: """
      TASK.yaml is a SkyPilot task. Without one, the current directory is uploaded, except for files listed in \
      .gitignore. Ctrl-C only stops showing the log; to end the job, run p2pnode job ID stop. The command exits with \
      the task's exit status.

      Example: p2pnode launch --gpus 4 --class h100 --for 3h --at-most 30 -- python train.py
      """)

  @OptionGroup var data: DataOption
  @OptionGroup var options: LaunchOptions
  @Flag(name: .shortAndLong, help: "Do not ask before buying.") var yes = false
  @Flag(help: "Only show what it would buy.") var dryRun = false
  @Flag(help: "Show the whole plan, with the provider's terms and limits.") var verbose: Bool = false
  @Flag(name: .shortAndLong, help: "Do not wait for the job.") var detach = false
  @Flag(help: "Print one JSON document: the plan of a dry run, or the job.") package var json = false
  @Argument(help: "The task's YAML file.") var task: UserPath?
  @Argument(parsing: .postTerminator, help: "The command to run.") var command: [String] = []

  package init() {}

  package var access: CommandAccess { .member }

  package func perform() async throws {
    let yaml = try task.map { try User.computer.read($0, limit: TaskFile.maximumBytes) }
    try await BackgroundNode(directory: data.directory).ensureReadyToBuy()
    let plan = try await LaunchPlan(
      yaml: yaml, command: command.shellLine, options, data.client, for: .user(isDryRun: dryRun))
    let text = verbose ? plan.text : plan.briefText
    guard !dryRun else { return try show(plan.document, asJSON: json, text) }
    Terminal.write(text, to: .error)
    if !yes {
      guard Terminal.isInteractive, await TerminalQuestion.ask("Launch it?") else {
        throw CommandFailure("nothing was bought; use --yes to launch without being asked")
      }
    }
    let folder = try plan.launch()
    let follow = data.directory.typed("job \(folder.id) logs --follow")
    Terminal.write("Job \(folder.id) keeps running if you close this terminal. To follow it: \(follow)", to: .error)
    var log = JobLog(folder)
    while !detach, try !folder.job().state.isOver {
      try await json ? folder.wait(seconds: 10) : log.show(follows: true)
    }
    let job = try folder.job()
    try show(JobDocument(job), asJSON: json, detach ? job.id.text : "")
    if !detach { try User.computer.download(resultsOf: job.id.text, from: .jobs) }
    if !detach, job.state != .succeeded { throw ExitCode(job.status ?? 1) }
  }
}

extension [String] {
  /// A command's words as a line for the shell; nil without any. One word is such a line already, as with ssh.
  var shellLine: String? { count > 1 ? map(\.shellWord).joined(separator: " ") : first }
}

/// `p2pnode job ID`.
package struct JobCommand: ReportingCommand, AccessDeclaring {
  package static let configuration = CommandConfiguration(
    commandName: "job", abstract: "Show a job or its log, change its budget, or stop it.",
    discussion: """
      budget AMOUNT sets the most that the job may cost.

      unattended SPAN buys that much time in advance, so that the job keeps running while your node is off.

      stop sends SIGTERM to the task and downloads its outputs. If the job has already ended, it releases the \
      machine.

      resume lets it buy again after you have restored your node.

      results prints the folder with its outputs. Through a team's node, it downloads them first, and discard \
      deletes them and the log there.

      Example: p2pnode job 3fa2 logs --follow
      Example: p2pnode job 3fa2 budget 50
      """)

  enum Action: String, CaseIterable, ExpressibleByArgument {
    case show, logs, budget, unattended, stop, resume, results, discard
    /// Runs the background process. Only p2pnode itself uses this, so help leaves it out.
    case run

    static var allValueStrings: [String] { allCases.filter { $0 != .run }.map(\.rawValue) }
  }

  @OptionGroup var data: DataOption
  @Argument(help: "The job's id, or its first digits.") var id: String
  @Argument(help: "What to do.") var action = Action.show
  @Argument(help: "The amount for budget, or the span for unattended.") var value: String?
  @Flag(name: .shortAndLong, help: "Keep showing the log until the job ends.") var follow = false
  @Flag(help: "Print the job or its log as one JSON document.") package var json = false

  package init() {}

  package var access: CommandAccess { action == .run ? .internal : .member }

  package func perform() async throws {
    let token = action == .run ? nil : try await data.client.ownToken()?.name
    let folder = try JobFolder(named: id, in: data.directory, of: token)
    guard (value != nil) == [.budget, .unattended].contains(action) else {
      throw CommandFailure(
        value == nil ? "\(action) needs a value; see: p2pnode job --help" : "\(action) takes no value")
    }
    if [.budget, .unattended, .resume].contains(action) {
      await BackgroundNode(directory: data.directory).startIfPossible()
    }
    switch action {
    case .run: return try await JobRunner.run(folder)
    case .results where !json: return try showResults(of: folder)
    case .discard:
      try discardResults(of: folder)
      return try show(folder.document(), asJSON: json, "The outputs and the log of job \(folder.id) are deleted.")
    case .logs where json:
      try folder.resume()
      while follow, try !folder.job().state.isOver { try await folder.wait(seconds: 10) }
      var log = JobLog(folder, keepsStyles: false)
      return try show(log.remainingText(), asJSON: true, "")
    case .logs:
      try folder.resume()
      var log = JobLog(folder)
      return try await log.show(follows: follow)
    case .show, .results: try folder.resume()
    case .stop:
      if folder.isServing { Terminal.write("It finishes its open requests, and its service replaces it.", to: .error) }
      try await folder.stop()
      if folder.record.isOutdated {
        Terminal.write("The job is stopping, but cannot record that. To see its leases end: p2pnode leases", to: .error)
      }
    case .resume: try await resume(folder)
    case .budget: try await changeBudget(of: folder)
    case .unattended: try await leaveUnattended(folder)
    }
    let job = try folder.document()
    try show(job, asJSON: json, JobsCommand.table([job]) + "\n" + TerminalText.clean(job.note))
    // A program that asks for JSON finds the reason in the document.
    if action == .stop, !json, job.missingOutputs != nil { throw ExitCode.failure }
  }

  private func showResults(of folder: JobFolder) throws {
    let job = try folder.job()
    let loss = job.missingOutputs.map { CommandFailure("the outputs of job \(job.id) are incomplete: \($0)") }
    guard job.hasResults else { throw loss ?? CommandFailure("the node has no outputs of job \(job.id)") }
    try Terminal.put(job.results, to: .output)
    try User.computer.download(resultsOf: folder.id.text, from: .jobs)
    if let loss { throw loss }
  }

  private func discardResults(of folder: JobFolder) throws {
    let job = try folder.job()
    guard let token = job.token, job.isFromTeam else {
      throw CommandFailure("the outputs of job \(job.id) are in \(job.results), where you can delete them yourself")
    }
    guard job.state.isOver else { throw CommandFailure("job \(job.id) has not ended; stop it first") }
    try TeamFolder(token, in: data.directory).discard(folder)
  }

  private func resume(_ folder: JobFolder) async throws {
    if let service = try runningJob(in: folder).replica?.service {
      throw CommandFailure("job \(folder.id) is a replica. To resume its service: p2pnode service \(service) resume")
    }
    let now = try await data.client.call(API.status).timeMs
    try await folder.wish { $0.resumedMs = now }
    try await folder.require("resumed") { !$0.awaitsConsent }
  }

  private func changeBudget(of folder: JobFolder) async throws {
    let job = try runningJob(in: folder)
    let micros = try LaunchOptions.amount(value ?? "", "the budget")
    guard micros >= job.spentMicros else {
      let spent = Market.Decimal.format(micros: job.spentMicros)
      throw CommandFailure(
        "the budget", is: value ?? "", allowed: "\(spent) or more, because the job has already spent that much")
    }
    try await folder.wish { $0.budgetMicros = micros }
    guard let token = try await data.client.ownToken(), micros - job.spentMicros > token.leftMicros else { return }
    let left = CostText.format(micros: token.leftMicros)
    Terminal.write("warning: the job also ends when its token's budget does, of which \(left) is left", to: .error)
  }

  private func leaveUnattended(_ folder: JobFolder) async throws {
    let job = try runningJob(in: folder)
    guard !job.awaitsConsent else { throw CommandFailure("job \(job.id): \(job.consentNote)") }
    guard job.machines.last?.canRunUnattended != false else {
      throw CommandFailure("this job's provider does not support unattended leases, so keep your node running")
    }
    let spanMs = try LaunchOptions.span(value, "the span") ?? 0
    let neededMs = try await data.client.call(API.status).timeMs + spanMs
    // The task gets its signal that much before the end of its time.
    try await folder.wish { $0.unattendedUntilMs = neededMs - job.signalMs(forEndAt: .zero).sinceEpoch }
    try await folder.require("secured that time", within: job.isQueued ? 0 : 30) {
      $0.state.isOver || JobDocument($0).unattendedUntilMs ?? 0 >= neededMs
    }
  }

  private func runningJob(in folder: JobFolder) throws -> Job {
    let job = try folder.job()
    guard !job.state.isOver else {
      throw CommandFailure(
        "job \(job.id) has ended. To continue from its outputs, launch it again with --resume \(job.id).")
    }
    return job
  }
}
