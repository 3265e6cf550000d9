import Market
import NodeAPI
import Running

/// Gives a job's leases its setup, and notices when they are paused or over.
///
/// While the task runs undisturbed, it reads one lease every ten seconds, however many machines there are.
struct LeaseWatch: Sendable {
  enum Finding {
    case over(LeaseDocument, rank: Int)
    case stalled(DownloadDocument)
  }

  private static let usualCheckMs: TimeSpan = 10_000
  /// The time between two lines about a download.
  private static let progressMs: TimeSpan = 30_000

  /// By rank, as last read.
  private var known: [Int: LeaseDocument] = [:]
  private var ignoredRanks: Set<Int> = []
  private var lastPollMs: ActiveTime?
  private var pollCount = 0
  private var wasUnattended = false
  /// When the provider has announced a pause that would kill the task.
  private var fatalPauseMs: Timestamp?
  private var downloadInterval: Int64?
  private var pathProblem: String?

  var isPaused: Bool { known.values.contains { $0.state == .paused } }

  var isAuthorizedToRunUnattended: Bool { known[0]?.setup?.unattended == true }

  /// In how many seconds the task gets SIGTERM.
  func signalInSeconds(_ context: JobContext) -> Int64 {
    if context.machine.interruptionMs != nil, context.job.stopsAtNotice { return 0 }
    let endMs = min(context.machine.stopMs, fatalPauseMs ?? .never)
    return max(0, (context.job.signalMs(forEndAt: endMs) - context.timeMs).seconds)
  }

  /// Stops watching a machine whose task has succeeded.
  mutating func ignore(rank: Int) {
    ignoredRanks.insert(rank)
    known[rank] = nil
  }

  mutating func advance(_ contact: inout MachineContact, _ context: inout JobContext) throws -> Finding? {
    let isUnattended = context.machine.hasRun && context.job.isReadyToRunUnattended(now: context.timeMs)
    // The lease may explain why a task has stopped, so it is read before that is judged.
    let isUrgent = isUnattended != wasUnattended || (context.machine.hasTask && contact.hasNews(context))
    let isSteady = known.values.allSatisfy { $0.state == .ready && context.timeMs < $0.endMs }
    let isQuiet = !isUrgent && isSteady && !known.isEmpty && contact.trouble == nil && context.job.state == .running
    let pauseMs = isQuiet ? JobContext.quietPollMs : JobContext.busyPollMs
    if let lastPollMs, !isUrgent, context.activeMs - lastPollMs < pauseMs { return nil }
    lastPollMs = context.activeMs
    wasUnattended = isUnattended
    pollCount += 1

    let ranks = context.machine.members.indices.filter { !ignoredRanks.contains($0) }
    for rank in isQuiet ? [ranks[pollCount % ranks.count]] : ranks {
      if let finding = try read(rank, isUnattended: isUnattended, &contact, &context) { return finding }
    }
    // Without any peer it is this node that is cut off, and without a disk ssh may not be set up.
    if contact.trouble != nil, try !context.calls.status().hasPeers || context.storedJob == nil {
      contact.excuseSilence()
    }
    return nil
  }

  /// Lets all leases run unattended, if their provider can do that.
  mutating func authorize(_ context: inout JobContext) throws {
    for (rank, member) in context.machine.members.enumerated() {
      guard let held = member.lease(at: context.timeMs) else { continue }
      known[rank] = try setUp(context.calls.lease(held.id), isUnattended: true, &context)
    }
  }

  private mutating func read(
    _ rank: Int, isUnattended: Bool, _ contact: inout MachineContact, _ context: inout JobContext
  ) throws -> Finding? {
    guard let held = context.machine.members[rank].lease(at: context.timeMs) else { return nil }
    if let former = known[rank], former.id != held.id, let last = try context.calls.knownLease(former.id) {
      // It may have been ended between the last reading and the change.
      context.machine.update(last)
      if last.ending != nil { return .over(last, rank: rank) }
    }
    let lease = try context.calls.lease(after: .leaseInUse(held.id))
    context.machine.update(lease)
    guard context.machine.members[rank].lease(at: context.timeMs)?.id == lease.id else {
      // An interruption has cancelled it, so the files are in an earlier lease.
      return try read(rank, isUnattended: isUnattended, &contact, &context)
    }
    guard context.timeMs < lease.endMs, !lease.isOver else { return .over(lease, rank: rank) }
    if let stopMs = lease.interruptionMs, known[rank]?.interruptionMs == nil {
      context.tell("the provider needs the machine back at \(context.time(stopMs))")
    }
    known[rank] = try setUp(lease, isUnattended: isUnattended, &context)

    let isPaused = try notePause(of: lease, contact, &context)
    let dueMs = max(lease.startMs, context.machine.sinceMs + (context.machine.waitMs ?? 0))
    if isPaused || context.timeMs < dueMs || lease.download != nil { contact.excuseSilence() }
    if let path = lease.path, path.isNetworkAtFault {
      // A path that is only limited does not explain a machine that has stopped answering.
      if !path.carriesShells { contact.excuseSilence() }
      if let problem = path.problem, exchange(&pathProblem, with: problem) != problem { context.tell(problem) }
    }
    guard let download = lease.download else { return nil }
    guard !download.isOverdue else { return .stalled(download) }
    let interval = download.elapsedMs / Self.progressMs
    if exchange(&downloadInterval, with: interval) != interval { context.tell(download.text) }
    return nil
  }

  private func setUp(_ lease: LeaseDocument, isUnattended: Bool, _ context: inout JobContext) throws -> LeaseDocument {
    guard let present = lease.setup else { return lease }
    var wanted = context.setup(from: present)
    if isUnattended, lease.terms?.unattendedKeepMs != nil { wanted.unattended = true }
    let needsNode = context.job.task.unattendedMs == nil && context.job.unattendedUntilMs == nil
    if needsNode, context.machine.inheritance != nil { wanted.unattended = nil }
    guard wanted != present else { return lease }
    if let image = wanted.image, image != present.image { context.tell("the provider is pulling \(image)") }
    return try context.calls.lease(after: .setUp(lease: lease.id, wanted))
  }

  // MARK: Pauses

  /// - Returns: whether the machine stands still.
  private mutating func notePause(of lease: LeaseDocument, _ contact: MachineContact, _ context: inout JobContext)
    throws -> Bool
  {
    let isFrozen = try isFrozenBeforeCheck(lease, contact, context)
    let isPaused = lease.state == .paused || lease.state == .withheld || isFrozen
    if isPaused || lease.stages != nil { context.machine.wasSuspended = true }
    fatalPauseMs = lease.terms?.pauseRestarts == true && !isPaused ? lease.reading?.deadlineMs : nil
    let lacksCredit = isFrozen || lease.reading?.pauseReason == .credit
    if isPaused || lacksCredit {
      let needsPayment = lacksCredit && lease.reading?.paymentProblem == nil
      context.tell(
        lease.pauseNote(hasBegun: isPaused, needsPayment: needsPayment), isPaused ? .paused : nil,
        because: needsPayment ? .needsPayment : nil)
    }
    return isPaused
  }

  /// A provider freezes a step without funds before this node can check it, so that step never shows as paused.
  private func isFrozenBeforeCheck(_ lease: LeaseDocument, _ contact: MachineContact, _ context: JobContext) throws
    -> Bool
  {
    guard lease.state == .preparing, context.timeMs >= lease.startMs else { return false }
    let isPaused = context.job.state == .paused
    let silenceMs = contact.trouble.map { context.activeMs - $0.sinceMs } ?? 0
    guard isPaused || silenceMs > Self.usualCheckMs, let account = try context.calls.account(with: lease.counterparty)
    else { return false }
    // Only the provider knows which leases it has covered, so a slow start comes first as an explanation.
    let isOverdue = isPaused || silenceMs > context.job.task.patienceMs / 2
    return lease.isOutOfFunds(in: account) || (isOverdue && lease.isCrowdedOut(in: account))
  }
}

extension LeaseDocument {
  func pauseNote(hasBegun: Bool, needsPayment: Bool) -> String {
    let remedy = needsPayment ? "pay \(IdentifierPrefix.short(counterparty))" : "lease \(name)"
    return "\(hasBegun ? "paused" : "your credit is running out"); see: p2pnode \(remedy)"
  }
}
