import ArgumentParser
import CommandSupport
import Foundation
import Market
import NodeAPI
import NodeFiles
import Worker
import WorkerProtocol

/// The flags with which `p2pnode worker` does one thing and exits.
package struct WorkerActions: ParsableArguments {
  package enum Action {
    case check, status, resume, cancelMaintenance, forgetNode, clear, enableGuards
    case drain(reason: String)
    case maintenance(start: String, duration: String?)
    case discard(lease: String)
    case who(time: String)
  }

  @Flag(help: "Check the machine with a trial lease, and show how to fix each problem.")
  var check = false

  @Option(
    help: ArgumentHelp("With --check: also write a report without secrets, to send to the project.", valueName: "file"),
    completion: .file())
  var report: String?

  @Flag(help: "Show whether the machine can sell, and its planned maintenance.")
  var status = false

  @Option(
    help: ArgumentHelp("Withdraw the machine's offers, and end its leases with this reason.", valueName: "reason"))
  var drain: String?

  @Flag(help: "Put a drained machine back into service.")
  var resume = false

  @Option(help: ArgumentHelp("Sell nothing on this date, or from this local date and time.", valueName: "date"))
  var maintenance: String?

  @Option(
    name: .customLong("for"), help: ArgumentHelp("How long the maintenance lasts, such as 4h.", valueName: "span"))
  var duration: String?

  @Flag(help: "Cancel all planned maintenance.")
  var cancelMaintenance = false

  @Flag(help: "Turn the default guards on, on a machine that has sold without them.")
  var enableGuards = false

  @Option(help: ArgumentHelp("Show which leases ran at this date and time, and their renters.", valueName: "time"))
  var who: String?

  @Flag(help: "Forget the current node, and serve the next one that connects.")
  var forgetNode = false

  @Option(help: ArgumentHelp("Wipe a lease whose record the worker cannot read.", valueName: "id"))
  var discard: String?

  @Flag(help: "Stop and wipe all leases. The worker must not be running.")
  var clear = false

  @Option(help: ArgumentHelp("Drain, resume or plan maintenance for one machine of a cluster.", valueName: "name"))
  var machine: String?

  package init() {}

  package var chosen: [Action] {
    let flags: [(Bool, Action)] = [
      (check, .check), (status, .status), (resume, .resume), (cancelMaintenance, .cancelMaintenance),
      (forgetNode, .forgetNode), (clear, .clear), (enableGuards, .enableGuards),
    ]
    let options: [Action?] = [
      drain.map { .drain(reason: $0) }, maintenance.map { .maintenance(start: $0, duration: duration) },
      discard.map { .discard(lease: $0) }, who.map { .who(time: $0) },
    ]
    return flags.filter(\.0).map(\.1) + options.compactMap { $0 }
  }

  package func validate() throws {
    guard chosen.count <= 1 else { throw ValidationError("Give only one of the owner's commands at a time.") }
    guard duration == nil || maintenance != nil else { throw ValidationError("--for needs --maintenance") }
    guard report == nil || check else { throw ValidationError("--report needs --check") }
    guard machine == nil || drain != nil || resume || maintenance != nil || cancelMaintenance else {
      throw ValidationError("--machine needs --drain, --resume, --maintenance or --cancel-maintenance")
    }
  }
}

extension WorkerCommand {
  /// - Parameter hasOwnOptions: whether the owner has typed options that a running worker may not have.
  func perform(_ action: WorkerActions.Action, hasOwnOptions: Bool) async throws {
    switch action {
    case .check: try await check(hasOwnOptions: hasOwnOptions)
    case .status: try show(try control().summary())
    case .drain(let reason):
      let outcome = "The machine is drained, and its leases end within a minute; --resume puts it back into service."
      try confirm(outcome) { try $0.setDrainReason(reason) }
    case .resume: try confirm("The machine is in service.") { try $0.setDrainReason(nil) }
    case .maintenance(let start, let duration):
      let nowMs = SystemClock.now
      let window = try MaintenanceText.window(start: start, duration: duration, in: .current, nowMs: nowMs)
      let result = "The maintenance is planned. Firm leases that are already sold are kept. To see them: p2pnode status"
      try confirm(result) { try $0.planMaintenance(window, nowMs: nowMs) }
    case .cancelMaintenance: try confirm("No maintenance is planned.") { try $0.cancelMaintenance() }
    case .enableGuards: try confirm("The guards are on for all new leases.") { try $0.enableGuards() }
    case .who(let time): try LeaseLookup(time).lines(from: control().history()).forEach(say)
    case .forgetNode: try confirm("The worker serves the next node that connects.") { try $0.forgetNode() }
    case .discard(let lease): try confirm("The lease is being wiped.") { try $0.discard(lease) }
    case .clear:
      let storage = try control().storage
      let count =
        if let cluster = try options.clusterSettings(socket: socket, storage: storage) {
          try await ClusterWorker.clear(cluster, log: Self.log)
        } else {
          try WorkerControl.clear(options.settings(socket: socket, storage: storage), log: Self.log)
        }
      try say("Wiped \(counted(count, "lease")) in \(storage).")
    }
  }

  /// With no location named, the default storage is meant only if no worker answers at the default socket.
  private func control() throws -> WorkerControl {
    do {
      return try WorkerControl(storage: location.storage, socket: socket, isSocketNamed: location.socket != nil)
    } catch  where location.storage == nil && location.socket == nil {
      return try WorkerControl(storage: WorkerLocation.defaultStorage, socket: socket, isSocketNamed: false)
    }
  }

  private func confirm(_ result: String, _ change: (WorkerControl) throws -> WorkerControl.Delivery) throws {
    var control = try control()
    if let machine = actions.machine { try control.select(machine: machine) }
    switch try change(control) {
    case .applied(let summary):
      try say(result)
      try show(summary)
    case .saved:
      try say("Saved in \(control.storage), but no worker runs there. Nothing changes until one starts.")
      // Without a name, the owner may have meant a worker that runs elsewhere.
      if location.storage == nil { throw ExitCode.failure }
    }
  }

  private func check(hasOwnOptions: Bool) async throws {
    let findings = try await findings(hasOwnOptions: hasOwnOptions)
    try Self.show(findings)
    if let speed = findings.compactMap(\.speeds).flatMap(\.values).slowest {
      try say("The slowest GPU can promise \(speed.text()).")
    }
    if let path = actions.report {
      let text = CheckReport.text(of: findings, version: Version.text)
      // Not by renaming, which as root would replace a path such as /dev/stdout.
      do { try Data(text.utf8).write(to: URL(fileURLWithPath: path)) } catch {
        throw CommandFailure("the report cannot be written to \(path); check that its folder exists and has room")
      }
      try say("The report is in \(path). Please read it before you send it.")
    }
    if findings.firstFailure != nil { throw ExitCode.failure }
  }

  /// Runs a trial lease: on the running worker, unless the options differ from its own.
  package func findings(hasOwnOptions: Bool) async throws -> [CheckFinding] {
    let running = try? control()
    if let running, running.isReachable, !hasOwnOptions {
      try say("The worker on \(running.storage) is running a trial lease.")
      return try running.check() + running.summary().status.withheld.map { .inUse(gpu: $0.id, reason: $0.reason) }
    }
    if let cluster = try options.clusterSettings(socket: "", storage: "") {
      return try await ClusterWorker.check(cluster, log: Self.log)
    }
    let storage = running?.storage ?? location.storage ?? WorkerLocation.defaultStorage
    return try MachineCheck.run(options.settings(socket: "", storage: storage), log: Self.log)
  }

  package static func show(_ findings: [CheckFinding]) throws {
    let width = findings.map(\.name.count).max() ?? 0
    func padded(_ text: String, to width: Int) -> String { text.padding(toLength: width, withPad: " ", startingAt: 0) }
    for finding in findings {
      let line = "\(padded(finding.verdict.label, to: 7))  \(padded(finding.name, to: width))  \(finding.detail)"
      try Terminal.say(TerminalText.clean(line))
      guard let fix = finding.fix else { continue }
      try Terminal.say(TerminalText.clean("\(padded("", to: width + 9))  fix: \(fix)"))
    }
  }

  private func show(_ summary: WorkerSummary) throws {
    let status = summary.status
    try say("state        \(status.condition.sentence)")
    for window in status.maintenance { try say("maintenance  \(MaintenanceText.describe(window, in: .current))") }
    for gpu in status.withheld { try say("not offered  \(gpu.id): \(gpu.reason)") }
    for warning in status.warnings { try say("warning      \(warning)") }
    for machine in summary.cluster ?? [] {
      try say("machine      \(machine.name): \(machine.status.condition.sentence)")
      for window in machine.status.maintenance where !status.maintenance.contains(window) {
        try say("maintenance  \(machine.name): \(MaintenanceText.describe(window, in: .current))")
      }
    }
  }

  private func say(_ line: String) throws { try Terminal.say(TerminalText.clean(line)) }
}

extension CheckFinding.Verdict {
  /// Scripts look for `missing` at the start of a line.
  fileprivate var label: String { self == .failed ? "missing" : rawValue }
}
