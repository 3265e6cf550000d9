import Coordination
import Files
import Foundation
import Market
import NodeAPI
import Standing
import Supplying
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
    let gpus = try request.gpus.flatMap(takenGPUs)
    // A report has one baseline, so taking back more GPUs begins a new one.
    if let current = journal.meter.event, current.onlyGpus != gpus { _ = try end(current, at: now) }
    var event = journal.meter.event ?? begin(cause: "request", machines: machines, gpus: gpus, now: now)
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
    return try await currentReport() ?? signed(event)
  }

  /// The ids of the named GPUs and of those already taken back; nil if those are all that there are.
  private func takenGPUs(adding names: [String]) throws -> [String]? {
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
    var ids = takenBack
    for name in names {
      let named = all.filter { $0.id == name || $0.label == name }
      guard !named.isEmpty else { throw Problem.badRequest("the GPU is \"\(name.excerpt)\"; allowed: \(allowed)") }
      ids.formUnion(named.map(\.id))
    }
    return ids.isSuperset(of: all.map(\.id)) ? nil : ids.sorted()
  }

  func addLeasesOnOwnersGPUs(to inputs: inout SupplyInputs) async {
    guard !takenBack.isEmpty else { return }
    let schedule = await leases.schedule(freeing: takenBack)
    inputs.leasesOnOwnersGPUs = schedule.holders
    for gpuClass in machine.idsByClassIndex.keys {
      let name = genesis.gpuClass(at: gpuClass).id
      inputs.ownersGPUsInUse[gpuClass] = Int64(schedule.firmlyHeldGPUs(of: name, at: clock.now))
    }
  }

  /// Nil without an event.
  func outlook() async -> ShedOutlookDocument? {
    guard let event = journal.meter.event else { return nil }
    let labels = event.onlyGpus?.map { id in "GPU " + (machine.uses.first { $0.id == id }?.label ?? id) }
    let scope = labels ?? event.machines
    let wanted = scope.map { _ in Set(machine.idsByClass.values.joined().filter(event.concerns(gpu:))) }
    var outlook = await leases.schedule(freeing: wanted).outlook(now: clock.now)
    outlook.scope = scope?.joined(separator: ", ")
    outlook.untilMs = event.untilMs
    return outlook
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
