import Market
import NodeAPI
import NodeCore
import Settlement
import Standing

/// The owner's screen, and changes from it.
extension StandingRuntime {
  func document() async throws -> StandingDocument {
    var document = try await document(settings, situation, currentSupplies())
    document.troubles +=
      Self.troubles((curve, earnings)) + (trouble.map { ["An offer could not be updated: \($0)."] } ?? [])
    return document
  }

  func change(_ request: StandingRequest) async throws -> StandingDocument {
    let new = try await source.edits.run { [source] in
      let draft: ConfigurationDraft
      do { draft = try ConfigurationDraft(request, to: source) } catch { throw Problem.badRequest("\(error)") }
      if request.dryRun { return draft.settings }
      do { try draft.save() } catch { throw Problem.notNow("Could not save the configuration", "\(error)") }
      return draft.settings
    }
    if request.dryRun { return try await dryRun(new) }
    await go(by: new)
    return try await document()
  }

  private func dryRun(_ settings: StandingSettings) async throws -> StandingDocument {
    await step()
    let polled = await polled(for: settings, isForced: true)
    var situation = inputs(settings, curve: polled.curve.value, earnings: polled.earnings.value).situation
    let now = clock.now
    let start = now - Situation.pastMilliseconds
    let index = await index(of: situation.soldClasses, since: start)
    let names = situation.soldClasses.map { genesis.gpuClass(at: $0).id }
    var trades: [Situation.PastTrade] = []
    for name in names {
      trades += try await node.settledTerms(of: name, since: start).compactMap { time, terms in
        genesis.sold(by: terms).map { (time, terms.price, $0) }
      }
    }
    situation.follow(at: now) { index($0, now) }
    var supplies = await currentSupplies()
    let result = situation.dryRun(&supplies, at: now, on: trades, index: index)
    var document = try await document(settings, situation, supplies)
    document.dryRun = result
    let warnings = await node.document { $0.doubts(about: result.offers) }
    if !warnings.isEmpty { document.dryRun?.warnings = warnings }
    if polled.curve.trouble == nil { document.dryRun?.priceFile = polled.curve.value?.file }
    document.troubles += Self.troubles(polled)
    document.dryRun?.unknownPeriods = await node.unknownPeriods(from: start, until: now)
    return document
  }

  private func document(_ settings: StandingSettings, _ situation: Situation, _ supplies: [MachineName: Supply])
    async throws
    -> StandingDocument
  {
    let accounts = await leases.ledger.snapshot
    let days = dailyEarnings.days(in: accounts, calendar: calendar, now: clock.now)
    let now = clock.now
    var document = StandingDocument(
      offers: settings.offers.map(\.document),
      classes: situation.week(of: Array(supplies.values), devices: devices, at: now),
      today: journal.meter.today(leaseMicros: days.last?.earnedMicros ?? 0),
      troubles: machineTroubles + (isWorkerAway ? [] : situation.troubles(at: now)))
    document.troubles += Set(devices.values.joined().compactMap(\.problem)).sorted().map {
      "Idle work \($0); the worker's log has its output."
    }
    (document.powerPrice, document.idleEarns) = (settings.priceText, settings.earnsText)
    document.days = days
    if case .interrupted = machine.availability.state { document.awaitsWorker = true }
    document.machines = machine.machineDocuments
    // A cluster has too many GPUs to list, and its machines say the same.
    for index in document.classes.indices where document.machines != nil { document.classes[index].devices = [] }
    document.shed = try await currentReport()
    return document
  }
}
