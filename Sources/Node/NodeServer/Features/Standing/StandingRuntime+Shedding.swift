import Files
import Foundation
import Market
import NodeAPI
import Standing

/// Power events and their reports.
extension StandingRuntime {
  private static let mostReports = 100

  private var shedFile: String { directory.resolve(settings.shedFile) }
  private var hasShedFile: Bool { access(shedFile, F_OK) == 0 }

  /// Begins an event or changes its end, and returns when the unsold hours are withdrawn.
  func shed(_ request: ShedRequest) async throws -> ShedReportDocument {
    let (now, longest) = (clock.now, genesis.limits.horizonMilliseconds)
    if let span = request.durationMs, span < 1000 || span > longest {
      throw Problem.badRequest(
        "the duration is \(DurationText.format(milliseconds: span)); allowed: 1s to \(DurationText.format(milliseconds: longest))"
      )
    }
    if let note = request.note, note.count > 200 {
      throw Problem.badRequest("note has \(note.count) characters; allowed: at most 200")
    }
    let machines = try request.machines.map(knownMachines)
    if let current = journal.meter.event, current.machines != machines {
      throw Problem.notNow("A power event is already active for other machines", "end it first with `shed off`")
    }
    var event = journal.meter.event ?? begin(cause: "request", machines: machines, now: now)
    (event.cause, event.untilMs, event.note) = (
      "request", request.durationMs.map { now.milliseconds + $0 }, request.note ?? event.note
    )
    journal.meter.event = event
    await step()
    try save()
    let end = genesis.slot(startingFrom: shedUntil ?? now)
    guard await shedSupplies().values.allSatisfy({ $0.withdrawals(before: end).isEmpty }) else {
      throw Problem.notNow(
        "Hours are still on sale",
        "the power event has started, but an offer could not be withdrawn\(trouble.map { ": \($0)" } ?? ""); the node "
          + "will retry"
      )
    }
    return try signed(journal.meter.event ?? event)
  }

  /// The names, each once and ascending.
  private func knownMachines(_ names: [String]) throws -> [String] {
    let unknown = names.first { machine.cluster?[MachineName($0)] == nil }
    guard unknown == nil, !names.isEmpty else {
      throw Problem.badRequest(
        "the machine is \"\((unknown ?? "").excerpt)\"; allowed: one that `standing machines` lists")
    }
    return Set(names).sorted()
  }

  func endShed() async throws -> ShedReportDocument {
    guard !hasShedFile else {
      throw Problem.notNow("The power event is still active", "\(shedFile) exists; remove it to end the event")
    }
    guard let event = journal.meter.event else {
      throw Problem.notNow("No power event", "no power event is active; `shed now` starts one")
    }
    let report = try end(event, at: clock.now)
    await step()
    return report
  }

  /// The latest first.
  func reports() throws -> [ShedReportDocument] {
    let names = try Folder.names(in: directory.shedFolder).filter {
      $0.hasSuffix(".json")
    }
    let past = names.sorted(by: >).prefix(Self.mostReports).compactMap { name in
      try? NodeJSON.decode(
        ShedReportDocument.self, from: WholeFile.read("\(directory.shedFolder)/\(name)", limit: 4 << 20))
    }
    return try (journal.meter.event.map { [try signed($0)] } ?? []) + past
  }

  /// Begins and ends events as the file and the clock say.
  func followEvent(now: Timestamp) throws {
    if let event = journal.meter.event, let until = shedUntil {
      if until <= now || event.cause == "file" && !hasShedFile { _ = try end(event, at: min(until, now)) }
    }
    // The file concerns all machines, so it replaces an event for some of them.
    if let event = journal.meter.event, event.machines != nil, hasShedFile { _ = try end(event, at: now) }
    if journal.meter.event == nil, hasShedFile { journal.meter.event = begin(cause: "file", now: now) }
  }

  func signed(_ report: ShedReportDocument) throws -> ShedReportDocument {
    try report.signed(by: leases.ledger.identity, network: genesis.networkID)
  }

  private func begin(cause: String, machines: [String]? = nil, now: Timestamp) -> ShedReportDocument {
    leases.logger.notice("a power event started", metadata: ["cause": "\(cause)"])
    return ShedReportDocument(
      cause: cause, machines: machines, devices, interruptible: interruptibleGPUs, genesis: genesis, at: now)
  }

  private func end(_ event: ShedReportDocument, at time: Timestamp) throws -> ShedReportDocument {
    var event = event
    event.endMs = time.milliseconds
    let report = try signed(event)
    mkdir(directory.shedFolder, 0o700)
    try WholeFile.replace("\(directory.shedFolder)/\(event.startMs).json", with: NodeJSON.text(report, layout: .pretty))
    journal.meter.event = nil
    try save()
    leases.logger.notice("the power event ended", metadata: ["watts": "\(report.watts)"])
    return report
  }
}
