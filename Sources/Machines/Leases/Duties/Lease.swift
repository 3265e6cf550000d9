import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement

/// How a node came to know a lease.
public enum LeaseOrigin: Hashable, Sendable {
  /// The trade has just settled.
  case new
  /// It was in the store, which is up to date.
  case stored
  /// It was sold before the node was restored, so the other node may know more of it.
  case restored
}

/// One lease, as one of its two nodes sees it. The extensions have what each side does.
struct Lease: Hashable, Sendable {
  var sale: Sale
  let own: Party
  var origin: LeaseOrigin

  private var replica: Replica<LeaseRecord>
  var notes: LeaseNotes
  private var writtenNotes: LeaseNotes
  /// Whether a countersigned ready is on disk. From then on a slow or full disk locks no renter out.
  private(set) var isOpened = false
  /// When the booking lapses unless it is covered: as the provider has decided, or as the renter was told.
  var coverDeadline: Timestamp?
  /// The lockout and the deadline that the other node was last sent.
  private var sentLockout: Period?
  private var sentCoverDeadline: Timestamp?
  private var told = Told.nothing

  /// What the provider's profile said at the trade; empty without one.
  var promise = Promise()
  /// The hours that are on sale for the renter.
  var consigned = Timetable()
  /// Of a restored provider: whether hours may be withheld or on sale without its knowing.
  var mayLackEndStatements = false
  /// Whether it extends a lease that the renter has accepted, directly or through other extensions.
  private(set) var extendsAcceptedLease = false
  /// That of ``LeaseRules``.
  private(set) var immediateMilliseconds: TimeSpan = 0
  /// Whether the machine is being checked.
  var isChecking = false
  /// When the worker or the machine is tried again.
  var nextTry = Timestamp.zero

  /// Of a provider: the renter's cover; nil until the accounts have decided it.
  var cover: Cover?
  /// Of a provider: what the accounts were last told.
  private var reportedBooking: Booking?
  /// Of a provider: what the worker does for the lease.
  var work = Work.nothing
  /// Of a provider: whether the worker has said what it runs.
  private(set) var hasWorker = false
  /// Of a provider: the setup that the worker was last given; nil when that is not known.
  var givenSetup: Setup?
  /// Of a provider: the stage that the worker was last given; nil when that is not known.
  var givenStage: GPUBlock?
  /// Of a provider: the lease whose container the worker was told to hand over to this one.
  var givenFormer: TradeID?
  var imageState = ImageState()
  /// Of a provider: whether the worker was last told to pause the lease.
  var givenPause = false
  /// Of a provider: the interruption that the worker was last told of.
  var givenNotice: Period?
  /// Of a provider: since when the worker is known to run the lease. A renter cannot come to a machine that is down.
  var runsSince = Timestamp.zero
  /// Of a provider: how often a reported machine could not be reached.
  var failedReviews = 0
  /// Of a provider: the loss of files that the renter's last message has repeated.
  private var acknowledgedLoss: Timestamp?
  var meter = Meter()
  var path = PathWatch()

  /// Of a renter: what it has seen of the machine.
  var watch = Watch()
  /// Of a renter: whether the provider has said that it no longer has the files.
  var areFilesGone: Bool = false

  /// What the user has been told, in the order in which it can happen.
  private enum Told: Comparable { case nothing, ready, endsSoon, failed, ended }

  init(_ sale: Sale, own: Party, record: LeaseRecord, notes: LeaseNotes, origin: LeaseOrigin) {
    self.sale = sale
    self.own = own
    self.origin = origin
    self.notes = notes
    writtenNotes = notes
    replica = Replica(record)
    if origin == .new { replica.setNeedsWrite() }
  }

  var record: LeaseRecord { replica.record }
  var counterparty: NodeID { sale.node(own.other) }
  /// Whether everything that is known is on disk.
  var isKept: Bool { replica.isDurable }
  /// Whether it was ended before it could be used.
  var hasFailed: Bool { record.hasEnd && !record.isAccepted }

  /// Whether the other node may not know something that decides what is owed.
  var hasUrgentNews: Bool {
    !replica.isShared && (record.reading != nil || record.hasEnd || record.isInterrupted || sentCoverDeadline != nil)
  }

  /// Whether the provider may not know the image of a lease that has yet to start, and so cannot fetch it ahead.
  func hasUnsentImage(now: Timestamp) -> Bool {
    guard own == .renter, !replica.isShared, now < sale.terms.start else { return false }
    return record.setup?.setup.image.isEmpty == false
  }

  /// From when on the machine may be used.
  func opening(_ rules: LeaseRules) -> Timestamp {
    sale.terms.start - min(rules.earlyMilliseconds, sale.duration)
  }

  // MARK: Documents

  mutating func received(_ message: LeaseMessage, _ rules: LeaseRules, now: Timestamp) {
    merge(message.record, isComplete: true, rules, now: now)
    if own == .provider { acknowledgedLoss = message.filesLostAt }
    replica.heard(isSame: message.record == record && !hasUnacknowledgedLoss, asks: message.asks)
    if let lockout = message.lockout { consider(lockout, rules, now: now) }
    guard own == .renter else { return }
    coverDeadline = message.coverDeadline
    notes.filesLostAt = message.filesLostAt ?? notes.filesLostAt
  }

  /// Whether the renter may still take the machine for the one that had its files.
  var hasUnacknowledgedLoss: Bool {
    guard own == .provider, let loss = notes.filesLostAt else { return false }
    return loss != acknowledgedLoss
  }

  /// A loss counts for the hours that the renter had bought by then, including extensions.
  mutating func noteLostFiles(at time: Timestamp?, _ rules: LeaseRules) {
    guard isNewLoss(at: time, rules), maySign(on: .record) else { return }
    notes.filesLostAt = time
    replica.compareAgain()
  }

  /// Whether this node provides the lease, and has yet to record a loss of files that happened after the sale.
  func isNewLoss(at time: Timestamp?, _ rules: LeaseRules) -> Bool {
    guard let time, own == .provider, !record.hasEnd else { return false }
    return time > notes.filesLostAt ?? sale.terms.deadline - rules.saleLeadMilliseconds
  }

  /// Adds verified documents from the other node.
  ///
  /// - Parameter isComplete: whether it has no others to return after a restore.
  mutating func merge(_ other: LeaseRecord, isComplete: Bool, _ rules: LeaseRules, now: Timestamp) {
    let hadEnd = record.hasEnd
    changeRecord { $0.merge(other) }
    if !hadEnd, record.hasEnd { noteReceivedEnd(rules, now: now) }
    if isComplete { noteComparison(now: now) }
  }

  /// The running node has found that its store is not the latest.
  mutating func noteRestore() {
    origin = .restored
    replica.compareAgain()
  }

  /// Signs what the renter wants to run, unless that is known.
  mutating func setUp(_ wanted: Setup, _ signer: LeaseSigner, now: Timestamp) {
    guard own == .renter, maySign(on: .record) else { return }
    let known = record.setup?.setup
    let setup = Setup(
      trade: sale.trade, revision: (known?.revision ?? 0) + 1, image: wanted.image, command: wanted.command,
      environment: wanted.environment, keys: wanted.keys, problem: wanted.problem,
      continues: wanted.continues ?? known?.continues, group: wanted.group, isUnattended: wanted.isUnattended)
    guard known?.saysSame(as: setup) != true else { return }
    if known?.runsSame(as: setup) == false {
      watch.setupChanged = now
      watch.downloadClock = nil
    }
    let signed = SignedSetup(setup, by: signer.identity, as: .renter, network: signer.network)
    changeRecord { $0.insert(signed) }
  }

  mutating func add(_ ready: SignedReady, on ground: Ground = .record) { sign(on: ground) { $0.insert(ready) } }
  mutating func add(_ reading: SignedReading, on ground: Ground = .record) { sign(on: ground) { $0.insert(reading) } }
  mutating func add(_ result: Cosigned<SpeedResult>) { sign(on: .record) { $0.insert(result) } }
  mutating func add(_ notice: SignedInterruption) { sign(on: .interruption) { $0.insert(notice) } }
  mutating func add(_ end: SignedEnd, on ground: Ground = .record) { sign(on: ground) { $0.insert(end) } }

  private mutating func sign(on ground: Ground, _ insert: (inout LeaseRecord) -> Void) {
    if maySign(on: ground) { changeRecord(insert) }
  }

  private mutating func changeRecord(_ change: (inout LeaseRecord) -> Void) {
    replica.change { record in
      let before = record
      change(&record)
      return record != before
    }
  }

  mutating func didWrite(revision: Int) { replica.didWrite(revision: revision) }

  /// The other node is connected.
  mutating func met() {
    // The other node does not store a deadline, and may have restarted before it took a lockout off its meter.
    if !replica.isShared || sentLockout != nil || sentCoverDeadline != nil { replica.compareAgain() }
    guard own == .renter else { return }
    nextTry = .zero
    watch.nextProbe = .zero
  }

  // MARK: What follows

  /// Signs what is to be signed, and does what follows from the record and the time.
  mutating func proceed(
    _ signer: LeaseSigner, _ rules: LeaseRules, context: Context, now: Timestamp, into effects: inout [LeaseEffect]
  ) {
    hasWorker = context.availability != .unknown
    extendsAcceptedLease = context.extendsAcceptedLease
    immediateMilliseconds = rules.immediateMilliseconds
    agreeToEnd(signer, rules)
    switch own {
    case .provider: actAsProvider(signer, rules, context: context, now: now, into: &effects)
    case .renter: actAsRenter(signer, rules, context: context, now: now, into: &effects)
    }
    write(into: &effects)
    if own == .provider { reportBooking(rules, now: now, into: &effects) }
    guard isKept else { return }
    isOpened = record.isAccepted
    compare(rules, now: now, into: &effects)
    tell(rules, now: now, into: &effects)
  }

  private mutating func actAsProvider(
    _ signer: LeaseSigner, _ rules: LeaseRules, context: Context, now: Timestamp, into effects: inout [LeaseEffect]
  ) {
    noteLostFiles(at: meter.usage?.filesLostAt, rules)
    acknowledge(signer)
    acknowledgeSpeed(signer)
    concludeInterruption(signer, context: context, now: now)
    if maySign(on: .record) { enforceCover(signer, rules, isExtension: context.isExtension, now: now) }
    if !record.hasEnd, sale.useTimes.contains(now) { decideAsProvider(signer, rules, now: now) }
    review(now: now, into: &effects)
    // While the disk takes nothing, readings would pile up unsent and count against the renter.
    if isKept, !mayLackEndStatements { read(signer, rules, now: now) }
    askWhetherDone(into: &effects)
    stopIfOver(context: context, now: now, into: &effects)
    if isKept { warnContainer(into: &effects) }
    if isKept, !mayLackEndStatements { prepare(rules, availability: context.availability, now: now, into: &effects) }
    noteWaiting(now: now)
  }

  private mutating func actAsRenter(
    _ signer: LeaseSigner, _ rules: LeaseRules, context: Context, now: Timestamp, into effects: inout [LeaseEffect]
  ) {
    noteAttendance(now: now)
    if let note = notes.pendingEnd.take() { giveUp(note, signer, now: now) }
    if !record.hasEnd, sale.useTimes.contains(now) { decideAsRenter(signer, now: now) }
    probe(now: now, into: &effects)
    guard maySign(on: .record) else { return }
    if now >= fetchEnd(rules) { eraseSecrets(signer, now: now) }
    countersign(signer, rules, isOneOfMany: context.isOneOfMany, now: now, into: &effects)
    if isKept { check(now: now, into: &effects) }
  }

  private mutating func write(into effects: inout [LeaseEffect]) {
    if notes != writtenNotes { replica.setNeedsWrite() }
    guard let revision = replica.takeWrite() else { return }
    writtenNotes = notes
    effects.append(.keep(SavedLease(trade: sale.trade, record: record, notes: notes), revision: revision))
  }

  /// The accounts count a reading once it is on disk, and the booking must not be ahead of them.
  private mutating func reportBooking(_ rules: LeaseRules, now: Timestamp, into effects: inout [LeaseEffect]) {
    guard isKept || reportedBooking == nil else { return }
    let booking = booking(rules, now: now)
    guard booking != reportedBooking else { return }
    reportedBooking = booking
    effects.append(.booked(booking))
  }

  /// Shows the other node what this one knows until it is known to have the same.
  private mutating func compare(_ rules: LeaseRules, now: Timestamp, into effects: inout [LeaseEffect]) {
    var message = LeaseMessage(trade: sale.trade, record: record)
    message.lockout = reportedLockout
    message.filesLostAt = notes.filesLostAt
    message.coverDeadline = own == .provider ? coverDeadline : nil
    let hasNewLockout = message.lockout != nil && message.lockout != sentLockout
    if hasNewLockout || message.coverDeadline != sentCoverDeadline { replica.compareAgain() }
    let hasNotice = message.coverDeadline != nil || sentCoverDeadline != nil
    sentLockout = message.lockout
    sentCoverDeadline = message.coverDeadline
    // Before the opening there is usually nothing to ask for.
    let mayAsk = record != LeaseRecord() || now >= opening(rules) || hasNotice || awaitsComparison
    guard let turn = replica.takeTurn(mayAsk: mayAsk, backoff: rules.backoff, now: now) else { return }
    message.asks = turn == .question
    effects.append(.send(message, to: counterparty))
  }

  private mutating func tell(_ rules: LeaseRules, now: Timestamp, into effects: inout [LeaseEffect]) {
    switch LeaseState(of: sale, record: record, now: now) {
    // The provider lets nobody in before it has the renter's signature.
    case .ready where own == .provider || replica.isShared || told != .nothing:
      tell(.ready, .ready, into: &effects)
      if now >= sale.terms.end - rules.noticeMilliseconds, sale.duration > rules.noticeMilliseconds {
        tell(.endsSoon, .endsSoon, into: &effects)
      }
    case .failed(let ending): tell(.failed(ending), .failed, into: &effects)
    case .ended(let ending): tell(.ended(ending), .ended, into: &effects)
    case .scheduled, .preparing, .ready, .paused, .withheld: break
    }
  }

  private mutating func tell(_ notice: LeaseNotice, _ step: Told, into effects: inout [LeaseEffect]) {
    guard step > told else { return }
    told = step
    effects.append(.tell(sale.trade, notice))
  }

  /// When the lease has to be looked at again.
  func nextWake(_ rules: LeaseRules, now: Timestamp) -> Timestamp? {
    let end = sale.terms.end
    let times: [Timestamp?] = [
      opening(rules), sale.terms.start, end - rules.noticeMilliseconds, end, settlingEnd(rules), fetchEnd(rules),
      end + rules.memoryMilliseconds, nextTry, replica.nextQuestion, arrivalDeadline(rules, now: now),
      record.reading?.pause?.deadline, watch.waiting.map { min($0.reading.time, stopTime) },
      notes.lockouts.isOngoing ? watch.nextProbe : nil, prefetchTime(rules), freeDownloadEnd(rules),
      sale.stage(at: now).end, record.noticePeriod?.until, nextAttendance(now: now),
    ]
    return (times + coverWakes(rules, now: now)).compactMap { $0 }.filter { $0 > now }.min()
  }
}
