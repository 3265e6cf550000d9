import Market
import NodeAPI
import Running

/// A job's time on one machine, or on one group of machines.
///
/// | from | when | to |
/// |---|---|---|
/// | working | a lease is over, and the task was started | inspecting |
/// | inspecting | only that rank has finished | working |
/// | working, inspecting | the outcome is known, or the job is stopped | leaving |
struct MachineUse: Sendable {
  private enum Stage {
    case working
    case inspecting(EndedLeaseInspection)
    case leaving(MachineDeparture)
  }

  /// How long a provider that reports no progress may take to fetch an image.
  private static let imageTimeoutMs: TimeSpan = 1_800_000

  private var stage = Stage.working
  private var lifeCycle: any JobLifeCycle
  private var contact = MachineContact()
  private var leases = LeaseWatch()
  private var task = TaskControl()
  private var extender = LeaseExtender()
  private var unattendedNotice = UnattendedNotice()
  private var outputs: OutputSync

  init(_ context: JobContext) {
    lifeCycle = context.job.lifeCycle
    outputs = OutputSync(context)
  }

  mutating func excuseSilence() { contact.excuseSilence() }

  mutating func advance(_ context: inout JobContext) throws {
    contact.keepConnected(&context)
    switch stage {
    case .leaving(var departure):
      try departure.advance(&contact, &context)
      stage = .leaving(departure)
    case _ where try context.inbox.isStopRequested && lifeCycle.isReadyToStop(context):
      leave(.stopped, &context)
    case .working:
      do { try work(&context) } catch let failure as CallFailure where failure.isRefusal {
        // Its token has been revoked, for example. The task still gets to save its work.
        leave(.failed("\(failure). \(context.resumeAdvice)"), &context)
      }
    case .inspecting(let inspection):
      switch try inspection.advance(signalInSeconds: leases.signalInSeconds(context), &contact, &context) {
      case .undecided: break
      case .outcome(let outcome): leave(outcome, &context)
      case .othersContinue:
        leases.ignore(rank: inspection.rank)
        stage = .working
      }
    }
  }

  private mutating func work(_ context: inout JobContext) throws {
    if let damage = context.inbox.damage { return leave(.failed(damage), &context) }
    switch try leases.advance(&contact, &context) {
    case .stalled(let download)?:
      return leave(.left(download.text, .provider), &context)
    case .over(let lease, let rank)?:
      guard context.machine.hasTask else { return leave(MachineOutcome(unfinishedIn: lease), &context) }
      context.work.cancelAllButConnections()
      stage = .inspecting(EndedLeaseInspection(lease, rank: rank, contact, context))
      return
    case nil: break
    }
    if context.machine.interruptionMs != nil, !context.machine.hasTask { return leave(.interrupted, &context) }
    if let outcome = try task.advance(&leases, &contact, &context) ?? outcomeOfSilence(context) {
      return leave(outcome, &context)
    }
    try extender.advance(contact, &context)
    try lifeCycle.tend(contact, extender, &context)
    guard context.job.state == .running, !task.isStarting else { return outputs.notePause(context) }
    outputs.advance(contact, &context)
    if !extender.isBuyingAhead(context) { try unattendedNotice.advance(leases, contact, &context) }
  }

  private mutating func leave(_ outcome: MachineOutcome, _ context: inout JobContext) {
    context.work.cancelAllButConnections()
    contact.pauseLooking(for: 0, context)
    stage = .leaving(MachineDeparture(outcome, context))
  }

  /// A long copy does not count as silence, but one that keeps failing does.
  private func outcomeOfSilence(_ context: JobContext) throws -> MachineOutcome? {
    let machine = context.machine
    let hasImage = machine.hasRun || machine.resources.image == nil
    let timeoutMs = hasImage ? context.job.silenceTimeoutMs : Self.imageTimeoutMs
    guard let trouble = contact.trouble, !task.isStarting, context.activeMs - trouble.sinceMs > timeoutMs else {
      return nil
    }
    // If the provider serves the container and only its shell fails, the task or its image has broken that.
    let leases = context.presentLeases
    let hasOwnContent = machine.hasTask || machine.resources.image != nil
    guard hasOwnContent, try leases.allSatisfy({ try context.calls.succeeds(.load(lease: $0.id)) }) else {
      return .left("it is not responding (\(trouble.reason))", .provider)
    }
    return .failed(
      "the container runs, but its shell does not work (\(trouble.reason)). Check that the image has /bin/sh and the "
        + "usual commands, and that the task does not change them or ~/.ssh")
  }
}
