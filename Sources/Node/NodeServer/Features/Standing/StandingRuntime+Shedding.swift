import Coordination
import Files
import Foundation
import Market
import NodeAPI
import Standing
import WorkerProtocol

/// Power events and their reports.
extension StandingRuntime {
  private static let mostReports = 100

  private var shedFile: String { directory.resolve(settings.shedFile) }
  private var hasShedFile: Bool { access(shedFile, F_OK) == 0 }

  /// The ids of the GPUs of an event that does not concern whole machines.
  var takenBack: Set<String> { Set(journal.meter.event?.onlyGpus ?? []) }

  /// Begins an event or changes its end, and returns when the unsold hours are withdrawn.
  func shed(_ request: ShedRequest) async throws -> ShedReportDocument {
    let (now, longest) = (clock.now, genesis.limits.horizonMilliseconds)
    if let span = request.durationMs, span < 1000 || span > longest {
      throw Problem.badRequest(
        "the duration is \(DurationText.format(span)); allowed: 1s to \(DurationText.format(longest))"
      )
    }
    if let note = request.note, note.count > 200 {
      throw Problem.badRequest("note has \(note.count) characters; allowed: at most 200")
    }
    let machines = try request.machines.map(knownMachines)
    if let current = journal.meter.event, current.machines != machines {
      throw Problem.notNow("A power event is already active for other machines", "end it first with `shed off`")
    }
    var untilMs = request.durationMs.map { now + $0 }
    var gpus: [String]?
    if let names = request.gpus {
      var owned = journal.ownersGpus ?? OwnersGPUs()
      owned.take(try gpuIDs(named: names), untilMs: untilMs)
      journal.ownersGpus = owned
      gpus = scope(of: owned)
      untilMs = owned.firstEndMs
    }
    // A report has one baseline, so taking back more GPUs begins a new one.
    if let current = journal.meter.event, current.onlyGpus != gpus { _ = try end(current, at: now) }
    var event = journal.meter.event ?? begin(cause: "request", machines: machines, gpus: gpus, now: now)
    event.cause = "request"
    event.untilMs = untilMs
    event.note = request.note ?? event.note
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
    return try await currentReport() ?? signed(event)
  }

  /// Nil if they are all the GPUs that the worker reports.
  private func scope(of owned: OwnersGPUs) -> [String]? {
    let all = Set(devices.values.joined().map(\.id))
    return !all.isEmpty && all.isSubset(of: owned.ids) ? nil : owned.ids
  }

  private func gpuIDs(named names: [String]) throws -> Set<String> {
    guard machine.cluster == nil else {
      throw Problem.badRequest("a cluster chooses its GPUs itself; take back a machine with `shed on NAME now`")
    }
    guard journal.meter.event == nil || !takenBack.isEmpty else {
      throw Problem.notNow("All GPUs are taken back already", "end that first with `shed off`")
    }
    let all = devices.values.joined().sorted { $0.label < $1.label }
    guard !all.isEmpty else { throw Problem.notNow("No worker reports GPUs", "`shed now` works without one") }
    let allowed = all.map(\.label).joined(separator: ", ")
    guard !names.isEmpty else { throw Problem.badRequest("no GPU is named; allowed: \(allowed)") }
    var ids: Set<String> = []
    for name in names {
      let named = all.filter { $0.id == name || $0.label == name }
      guard !named.isEmpty else { throw Problem.badRequest("the GPU is \"\(name.excerpt)\"; allowed: \(allowed)") }
      ids.formUnion(named.map(\.id))
    }
    return ids
  }

  /// Nil without an event.
  func outlook() async -> ShedOutlookDocument? {
    guard let event = journal.meter.event else { return nil }
    let scope = event.onlyGpus.map(labels) ?? event.machines?.joined(separator: ", ")
    let wanted = scope.map { _ in Set(machine.idsByClass.values.joined().filter(event.concerns(gpu:))) }
    let schedule = await leases.schedule(freeing: wanted)
    var outlook = schedule.outlook(now: clock.now)
    outlook.scope = scope
    if let freeMs = outlook.freeMs, machine.cluster == nil {
      let unused = schedule.unusedGPUs(until: freeMs)
      outlook.freeMeanwhile = unused.isEmpty ? nil : labels(of: unused)
    }
    outlook.untilMs = event.untilMs
    return outlook
  }

  private func labels(of ids: [String]) -> String {
    ids.map { id in "GPU " + (machine.uses.first { $0.id == id }?.label ?? id) }.joined(separator: ", ")
  }

  /// The report of the event that is in force, with its outlook.
  func currentReport() async throws -> ShedReportDocument? {
    guard var report = journal.meter.event else { return nil }
    report.outlook = await outlook()
    return try signed(report)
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
    journal.ownersGpus = nil
    let report = try end(event, at: clock.now)
    await step()
    return report
  }

  /// The latest first. These are saved and verified, so they carry nothing unsigned.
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
    if let event = journal.meter.event, event.machines != nil || event.onlyGpus != nil, hasShedFile {
      _ = try end(event, at: now)
    }
    if journal.meter.event == nil, hasShedFile { journal.meter.event = begin(cause: "file", now: now) }
    journal.ownersGpus?.releaseExpired(nowMs: now)
    guard journal.meter.event == nil, let owned = journal.ownersGpus, !owned.ids.isEmpty else { return }
    journal.meter.event = begin(cause: "request", gpus: scope(of: owned), now: now)
    journal.meter.event?.untilMs = owned.firstEndMs
  }

  private func signed(_ report: ShedReportDocument) throws -> ShedReportDocument {
    try report.signed(by: leases.ledger.identity, network: genesis.networkID)
  }

  private func begin(cause: String, machines: [String]? = nil, gpus: [String]? = nil, now: Timestamp)
    -> ShedReportDocument
  {
    leases.logger.notice("a power event started", metadata: ["cause": "\(cause)"])
    return ShedReportDocument(
      cause: cause, machines: machines, onlyGPUs: gpus, devices, interruptible: interruptibleGPUs, genesis: genesis,
      at: now)
  }

  private func end(_ event: ShedReportDocument, at time: Timestamp) throws -> ShedReportDocument {
    var event = event
    event.endMs = time
    let report = try signed(event)
    mkdir(directory.shedFolder, 0o700)
    try WholeFile.replace("\(directory.shedFolder)/\(event.startMs).json", with: NodeJSON.text(report, layout: .pretty))
    journal.meter.event = nil
    try save()
    leases.logger.notice("the power event ended", metadata: ["watts": "\(report.watts)"])
    return report
  }
}
