import NodeAPI

/// What a job buys, and when.
///
/// A job holds its planned time in advance, so that it survives while the renter's node is off. Where that time is owed
/// even if it is not used, a long job first runs for a trial period on a single step, so that a typo costs no more.
extension Job {
  /// For how long a task has to run before a long planned time is bought and authorized.
  package static let trialMs: Int64 = 60_000
  /// How long before the end of a step the next one is bought at the earliest, not counting the grace period.
  private static let leadMs: Int64 = 240_000
  /// The time that is left between SIGKILL and the end of a lease, for clocks that differ.
  private static let marginMs: Int64 = 2000
  /// The earliest warning about the budget, before the task is stopped.
  private static let budgetNoticeMs: Int64 = 1_800_000

  /// As much of a span as the budget still buys, in whole slots.
  package func affordableMs(of spanMs: Int64, hourlyMicros: Int64, slotMs: Int64) -> Int64 {
    min(spanMs, Self.milliseconds(boughtWith: budgetMicros - spentMicros, at: hourlyMicros) / slotMs * slotMs)
  }

  private static func milliseconds(boughtWith micros: Int64, at hourlyMicros: Int64) -> Int64 {
    Int64(clamping: Int128(max(0, micros)) * 3_600_000 / Int128(max(1, hourlyMicros)))
  }

  // MARK: The planned time

  /// How much time a new machine should have in advance, in whole steps.
  package func plannedMs(stepMs: Int64, preparationMs: Int64) -> Int64 {
    guard let unattendedMs = task.unattendedMs, unattendedMs - workDoneMs > stepMs else { return stepMs }
    return (preparationMs + unattendedMs - workDoneMs).roundedUp(to: stepMs)
  }

  /// Whether the job lets a machine run unattended. A wallet pays for that in advance, and a provider that bills by
  /// use could keep more than its bill. So there the user has to plan more than a step.
  package func runsUnattended(on piece: QuoteDocument.Piece) -> Bool {
    guard let unattendedMs = task.unattendedMs else { return false }
    return unattendedMs > task.stepMs || !(piece.isPaidByWallet && piece.terms?.earlyEnd == .timeUsed)
  }

  /// Whether so much planned time waits for the trial period. A task without `run` is over before it needs its time.
  package func needsTrial(plannedMs: Int64) -> Bool {
    let onlyPrepares = task.run.isEmpty && task.resources.allSatisfy { $0.idleMs > 0 }
    return plannedMs > max(Placement.usualStepMs, task.stepMs) && !onlyPrepares
  }

  /// Whether the present machine should be bought ahead and authorized by now.
  package func isReadyToRunUnattended(now: Int64) -> Bool {
    guard let machine = machines.last, let plannedMs = machine.plannedMs else { return unattendedUntilMs != nil }
    guard unattendedUntilMs == nil, needsTrial(plannedMs: plannedMs) else { return true }
    return machine.startedMs.map { now - $0 >= Self.trialMs } ?? false
  }

  /// As many whole steps of a span as the budget and the renter's cover allow.
  ///
  /// - Parameter piece: a quote for one step, which has the price and the cover.
  package func coveredMs(of spanMs: Int64, like piece: QuoteDocument.Piece, stepMs: Int64) -> Int64 {
    let coverMicros = piece.isPaidByWallet ? .max : piece.account?.spareCoverMicros ?? piece.terms?.creditMicros ?? 0
    let hourlyMicros = piece.priceMicros * piece.gpus * Int64(task.machineCount)
    let longest = Self.milliseconds(boughtWith: min(coverMicros, budgetMicros - spentMicros), at: hourlyMicros)
    return min(spanMs, longest) / stepMs * stepMs
  }

  /// Until when the present machine runs if the renter pays nothing more.
  ///
  /// - Parameter account: the one with its provider.
  package func coveredEndMs(by account: AccountDocument) -> Int64 {
    guard let machine = machines.last else { return 0 }
    return machine.endMs - Self.milliseconds(boughtWith: account.lackingCoverMicros, at: machine.hourlyMicros)
  }

  /// The spans to ask a provider for, the longest first, in case it is not free for all of the first.
  package static func spans(upTo longestMs: Int64, stepMs: Int64) -> [Int64] {
    let steps = sequence(first: longestMs / stepMs) { $0 > 1 ? $0 / 2 : nil }
    return steps.filter { $0 > 0 }.map { $0 * stepMs }
  }

  // MARK: Extending

  /// Whether the present machine needs its next step now.
  package func isNextStepDue(now: Int64) -> Bool {
    guard let machine = machines.last else { return false }
    let leadMs = min(Self.leadMs + task.graceMs, machine.stepMs / 2)
    return (machine.endMs - leadMs..<machine.endMs).contains(now)
  }

  /// The planned time that the present machine lacks, in whole steps.
  package func missingMs(now: Int64) -> Int64 {
    guard let machine = machines.last, machine.hasRun, now < machine.endMs, isReadyToRunUnattended(now: now) else {
      return 0
    }
    let plannedEndMs = max(machine.sinceMs + (machine.plannedMs ?? 0), unattendedUntilMs ?? 0)
    return max(0, plannedEndMs - machine.endMs).roundedUp(to: machine.stepMs)
  }

  /// The question for the time right after what the present machine has.
  package func extending(by spanMs: Int64) -> QuoteRequest? {
    guard let last = machines.last?.leases.last else { return nil }
    var question = QuoteRequest(gpuClass: last.gpuClass, gpus: last.gpus, from: last.counterparty, for: spanMs)
    question.startMs = last.endMs
    question.withinMs = spanMs
    return question
  }

  /// The bid for a quoted span; nil when the job may not pay that.
  package func bid(for piece: QuoteDocument.Piece, on machine: Machine, slotMs: Int64) -> OrderRequest? {
    let count = Int64(task.machineCount)
    // The quote is for the provider's cheapest machine, and a group may have more expensive ones.
    let present = count == 1 ? [] : machine.members.compactMap(\.leases.last?.priceMicros)
    let price = present.reduce(piece.priceMicros, max)
    let hourly = price * piece.gpus
    let span = affordableMs(of: piece.endMs - piece.startMs, hourlyMicros: hourly * count, slotMs: slotMs)
    // A provider that has raised its price by more than a quarter has to win against the others again.
    let first = machine.leases.first?.priceMicros ?? piece.priceMicros
    guard span > 0, hourly <= machine.resources.hourlyMicros ?? .max, piece.priceMicros <= first + first / 4 else {
      return nil
    }
    var bid = OrderRequest(side: .bid, gpuClasses: [piece.gpuClass], gpus: piece.gpus, priceMicros: price)
    bid.durationMs = span
    bid.timeInForce = "fok"
    bid.requirements = RequirementsDocument(provider: piece.provider)
    // A new machine may slip by a slot while the bid is on its way. A group takes a second round of messages.
    let slipMs = machine.leases.isEmpty ? min(count, 2) * slotMs : 0
    bid.startMs = machine.leases.last?.endMs
    bid.endMs = piece.startMs + span + slipMs
    bid.machines = count == 1 ? nil : count
    // A group that is free only later must not be looked for from now on, slot by slot.
    if count > 1, bid.startMs == nil { bid.startMs = piece.startMs }
    bid.extends = machine.leases.last?.id ?? OrderRequest.newMachine
    return bid
  }

  // MARK: The end

  /// The shortest lease in which a task could do anything before it has to stop.
  package var shortestUsefulMs: Int64 { 2 * (task.graceMs + Self.marginMs) }

  /// When the task gets SIGTERM if its container ends at a moment.
  package func signalMs(forEndAt endMs: Int64) -> Int64 { endMs - task.graceMs - Self.marginMs }

  /// When the budget makes the task stop, once that is near enough for a warning.
  package func budgetWarningMs(now: Int64, slotMs: Int64) -> Int64? {
    guard let machine = machines.last, machine.hasRun else { return nil }
    let horizonMs = min(Self.budgetNoticeMs, task.workMs / 2)
    let moreMs = affordableMs(of: 2 * Self.budgetNoticeMs, hourlyMicros: machine.hourlyMicros, slotMs: slotMs)
    let stopMs = signalMs(forEndAt: machine.endMs + moreMs)
    return moreMs < 2 * Self.budgetNoticeMs && (0...horizonMs).contains(stopMs - now) ? stopMs : nil
  }
}

extension QuoteRequest {
  /// A question to one provider, for a start within a day.
  package init(gpuClass: String, gpus: Int64, from provider: String, for milliseconds: Int64) {
    self.init(gpuClasses: [gpuClass], gpus: gpus)
    durationMs = milliseconds
    withinMs = milliseconds + 86_400_000
    requirements = RequirementsDocument(provider: provider)
  }
}

extension RequirementsDocument {
  fileprivate init(provider: String) {
    self.init()
    providers = [provider]
  }
}
