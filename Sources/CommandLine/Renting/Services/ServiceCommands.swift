import ArgumentParser
import CommandSupport
import Foundation
import NodeAPI
import NodeFiles
import Serving

/// `p2pnode services`.
package struct ServicesCommand: ReportingCommand {
  package static let configuration = CommandConfiguration(commandName: "services", abstract: "List your services.")

  @OptionGroup var data: DataOption
  @Flag(help: "Print one JSON document.") package var json = false

  package init() {}

  package func perform() async throws {
    var supervisor = RunnerSupervisor(in: data.directory)
    let notResumed = supervisor.resumeAll(.service)
    let listing = try ServicesDocument(in: data.directory)
    for problem in Set(notResumed).union(listing.unreadable ?? []).sorted() {
      Terminal.write("warning: \(TerminalText.clean(problem))", to: .error)
    }
    let services = listing.services
    let none =
      listing.unreadable == nil ? "No services yet. To start one, see: p2pnode serve --help" : "No service can be read."
    try show(services, asJSON: json, services.isEmpty ? none : ServiceDocument.table(services))
  }
}

/// `p2pnode service NAME`.
package struct ServiceCommand: ReportingCommand, AccessDeclaring {
  package static let configuration = CommandConfiguration(
    commandName: "service", abstract: "Show a service's replicas or its log, change its budget, or stop it.",
    discussion: """
      budget takes an amount per period, such as 80/day. Earlier purchases count against it.

      stop lets the open requests finish, and then ends the replicas' leases.

      resume lets it buy again after you have restored your node.

      Example: p2pnode service chat logs
      """)

  enum Action: String, CaseIterable, ExpressibleByArgument {
    case show, logs, budget, stop, resume
    /// Runs the background process. Only p2pnode itself uses this, so help leaves it out.
    case run

    static var allValueStrings: [String] { allCases.filter { $0 != .run }.map(\.rawValue) }
  }

  private static let shownLogBytes = 65_536
  private static let stopTimeout = Duration.seconds(90)

  @OptionGroup var data: DataOption
  @Argument(help: "The service's name.") var name: String
  @Argument(help: "What to do.") var action = Action.show
  @Argument(help: "The new budget.") var value: String?
  @Flag(help: "Print the service or its log as one JSON document.") package var json = false

  package init() {}

  package func validate() throws {
    guard (action == .budget) != (value != nil) else { return }
    throw ValidationError(value == nil ? "budget needs an amount, such as 80/day" : "only budget takes a value")
  }

  package var access: CommandAccess { action == .run ? .internal : .owner }

  package func perform() async throws {
    guard let folder = ServiceFolder(name, in: data.directory), folder.exists else {
      throw CommandFailure("the service", is: name, allowed: "one that `p2pnode services` lists")
    }
    switch action {
    case .run: return try await ServiceRunner.run(folder)
    case .logs:
      let log = try JobFolder.read(folder.file("log"), from: -Self.shownLogBytes, count: Self.shownLogBytes)
      guard !json else { return try show(String(decoding: log, as: UTF8.self), asJSON: true, "") }
      return try FileHandle.standardOutput.write(contentsOf: log)
    case .show: try folder.resume()
    case .budget:
      try await changeBudget(of: folder)
      // The service's warnings still refer to the former budget for a few seconds.
      let status = try ServiceDocument(folder)
      return try show(status, asJSON: json, "The budget is now \(status.budgetText).")
    case .resume:
      try await resume(folder)
      return try show(ServiceDocument(folder), asJSON: json, "Service \(name) may buy machines within its budget.")
    case .stop: try await stop(folder)
    }
    let status = try ServiceDocument(folder)
    try show(status, asJSON: json, status.text)
  }

  private func changeBudget(of folder: ServiceFolder) async throws {
    let client = data.client
    guard !folder.isToStop else { throw CommandFailure("service \(name) is not running") }
    let budget = try ServiceBudget(value ?? "", option: "the budget")
    let request = TokenBudgetRequest(spendMicros: budget.micros, periodMs: budget.periodMs)
    _ = try await client.call(API.setTokenBudget, folder.service().token, body: request)
    var service = try folder.service()
    service.budget = budget
    try folder.record.save(service)
  }

  private func resume(_ folder: ServiceFolder) async throws {
    guard !folder.isToStop else {
      throw CommandFailure("service \(name) has been stopped; start it again with p2pnode serve")
    }
    // The time of this write is the owner's consent, which counts only after the restored node has started.
    _ = try await data.client.call(API.status)
    try folder.record.save(folder.service())
    try folder.resume()
  }

  private func stop(_ folder: ServiceFolder) async throws {
    guard !folder.isDone else { return try folder.dismissFailure() }
    try folder.requestStop()
    let assurance = "service \(name) buys nothing more"
    do { _ = try ServiceDocument(folder, countsSpending: false) } catch {
      throw CommandFailure("\(assurance), but \(error)")
    }
    try folder.resume()
    let deadline = ContinuousClock.now + Self.stopTimeout
    while !folder.isDone, !folder.stateFile.isOutdated, ContinuousClock.now < deadline {
      try await Task.sleep(for: .milliseconds(200))
    }
    guard !folder.isDone else { return }
    guard !folder.stateFile.isOutdated else {
      throw CommandFailure(
        "\(assurance), but cannot write to its folder. Check your disk. To see its leases end: p2pnode leases")
    }
    let known = try folder.state()
    let isDraining = folder.isCurrent(known) && known.fleet.replicas.contains { $0.phase == .draining }
    guard isDraining else {
      throw CommandFailure(
        "\(assurance), but it has not stopped yet. Check your node and its disk, and see: p2pnode leases")
    }
    Terminal.write("The \(assurance). It stops when its open requests have finished.", to: .error)
  }
}
