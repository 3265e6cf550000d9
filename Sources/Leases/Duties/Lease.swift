import Market
import NodeCrypto
import Settlement

/// One lease, as one of its two nodes sees it. What only one side does is in `Lease+Provider` and `Lease+Renter`.
struct Lease: Hashable, Sendable {
  let sale: Sale
  let own: Party

  private(set) var record: LeaseRecord
  /// The last record that was given to the disk, how many there were, and which of them is on disk.
  private var written: LeaseRecord
  private var revision = 0
  var kept = 0
  /// Whether a countersigned ready is on disk. From then on a slow or full disk locks no renter out.
  private(set) var isOpened = false

  /// Whether the other node is known to have the same record.
  private var isShared = false
  private var owesAnswer = false
  private var nextQuestion = Timestamp.zero
  private var unanswered = 0
  private var told = Told.nothing

  /// Of a provider: what the worker does for the lease.
  var work = Work.nothing
  /// Of a provider: whether the worker has said what it runs.
  private(set) var hasWorker = false
  /// Of a provider: the setup that the worker was last given; nil when that is not known.
  var givenSetup: Setup?
  /// Of a provider: since when the worker is known to run the lease. A renter cannot come to a machine that is down.
  var runsSince = Timestamp.zero
  /// Of a renter: whether the machine is being checked.
  var isChecking = false
  /// Of a provider: whether the worker was last told to pause the lease.
  var givenPause = false
  var meter = Meter()
  var watch = Watch()
  /// When the worker or the machine is tried again.
  var nextTry = Timestamp.zero
  /// When the lease has to be looked at again.
  private(set) var wake: Timestamp?

  /// What the user has been told, in the order in which it can happen.
  private enum Told: Int { case nothing, ready, endsSoon, failed, ended }

  init(_ sale: Sale, own: Party, kept: LeaseRecord) {
    self.sale = sale
    self.own = own
    record = kept
    written = kept
  }

  /// Until when the renter can fetch `/workspace`.
  func fetchEnd(_ rules: LeaseRules) -> Timestamp {
    (record.ends.map(\.end.time).min() ?? sale.terms.end) + rules.fetchMilliseconds
  }

  var counterparty: NodeID { sale.node(own.other) }
  /// Whether everything that is known is on disk.
  var isKept: Bool { kept == revision }

  /// From when on the machine may be used.
  func opening(_ rules: LeaseRules) -> Timestamp {
    sale.terms.start - min(rules.earlyMilliseconds, sale.milliseconds)
  }

  // MARK: Documents

  mutating func received(_ message: LeaseMessage) {
    record.merge(message.record)
    isShared = message.record == record
    if message.asks { owesAnswer = true }
    unanswered = 0
  }

  /// Signs what the renter wants to run, unless that is known.
  mutating func setUp(_ wanted: Setup, _ signer: LeaseSigner) {
    guard own == .renter else { return }
    let known = record.setup?.setup
    let setup = Setup(
      trade: sale.trade, revision: (known?.revision ?? 0) + 1, image: wanted.image, command: wanted.command,
      environment: wanted.environment, keys: wanted.keys, problem: wanted.problem,
      continues: wanted.continues ?? known?.continues)
    guard known?.saysSame(as: setup) != true else { return }
    record.insert(SignedSetup(setup, by: signer.identity, network: signer.network))
    hasNews()
  }

  /// Adds a ready that this node has signed.
  mutating func add(_ ready: SignedReady) {
    record.insert(ready)
    hasNews()
  }

  /// Adds a reading that this node has signed.
  mutating func add(_ reading: SignedReading) {
    record.insert(reading)
    hasNews()
  }

  /// Whether the two nodes may differ in what is owed.
  var hasOpenReading: Bool { !isShared && record.reading != nil }

  /// Adds an end that this node has signed.
  private mutating func add(_ end: SignedEnd) {
    record.insert(end)
    hasNews()
  }

  /// The other node is connected.
  mutating func met() {
    if !isShared { (nextQuestion, unanswered) = (.zero, 0) }
    if own == .renter { nextTry = .zero }
  }

  /// Whether it was ended before it could be used.
  var hasFailed: Bool { record.hasEnd && !record.isCountersigned }

  private mutating func hasNews() {
    isShared = false
    nextQuestion = .zero
    unanswered = 0
  }

  /// Claims that the lease has ended, unless it has.
  mutating func end(_ reason: EndReason, fault: Party, note: String = "", _ signer: LeaseSigner, now: Timestamp) {
    guard !record.hasEnd, now < sale.terms.end else { return }
    let end = End(trade: sale.trade, time: now, reason: reason, fault: fault, note: note)
    add(SignedEnd(end, by: signer.identity, as: own, network: signer.network))
  }

  /// A renter that has reported a problem blames the provider, and does not owe the rest of the window.
  mutating func giveUp(_ note: String, _ signer: LeaseSigner, now: Timestamp) {
    if own == .renter, let problem = record.setup?.setup.problem, !problem.isEmpty {
      return end(.notAsSold, fault: .provider, note: note.isEmpty ? problem : note, signer, now: now)
    }
    end(.givenUp, fault: own, note: note, signer, now: now)
  }

  // MARK: What follows

  /// Signs what is to be signed, and does what follows from the record and the time.
  mutating func proceed(
    _ signer: LeaseSigner, _ rules: LeaseRules, room: Room, now: Timestamp, into effects: inout [LeaseEffect]
  ) {
    hasWorker = room != .unknown
    agree(signer)
    if own == .provider { acknowledge(signer) }
    if !record.hasEnd, sale.useTimes.contains(now) {
      if own == .provider { decideAsProvider(signer, rules, now: now) } else { decideAsRenter(signer, now: now) }
    }
    // While the disk takes nothing, readings would pile up unsent and count against the renter.
    if own == .provider, isKept { read(signer, rules, now: now) }
    if own == .renter { countersign(signer, rules, now: now, into: &effects) }
    if record != written {
      written = record
      revision += 1
      effects.append(.keep(LeaseMessage(trade: sale.trade, record: record), revision: revision))
    }
    if own == .provider { stopIfOver(now: now, into: &effects) }
    if isKept {
      isOpened = record.isCountersigned
      if own == .provider { prepare(rules, room: room, now: now, into: &effects) }
      if own == .renter { check(now: now, into: &effects) }
      compare(rules, now: now, into: &effects)
      tell(rules, now: now, into: &effects)
    }
    let end = sale.terms.end
    wake = [
      opening(rules), sale.terms.start, end - rules.noticeMilliseconds, end, end + rules.memoryMilliseconds, nextTry,
      isShared ? .zero : nextQuestion, patienceEnd(rules) ?? .zero, record.reading?.pause?.deadline ?? .zero,
      watch.waiting.map { min($0.reading.time, stopTime) } ?? .zero,
    ].filter { $0 > now }.min()
  }

  /// Signs an end that the other party takes the blame for. Nobody signs its own blame without being asked: what the other
  /// party says of this one stays a claim.
  private mutating func agree(_ signer: LeaseSigner) {
    guard let claim = record.claim(of: own.other), claim.end.fault == own.other else { return }
    add(claim.countersigned(by: signer.identity, as: own, network: signer.network))
  }

  /// Shows the other node what this one knows until it is known to have the same.
  private mutating func compare(_ rules: LeaseRules, now: Timestamp, into effects: inout [LeaseEffect]) {
    // Before the opening there is nothing to ask for.
    let hasQuestion = !isShared && (record != LeaseRecord() || now >= opening(rules))
    guard owesAnswer || hasQuestion && now >= nextQuestion else { return }
    let message = LeaseMessage(trade: sale.trade, asks: !isShared, record: record)
    effects.append(.send(message, to: counterparty))
    owesAnswer = false
    guard !isShared else { return }
    nextQuestion = now + min(rules.questionMilliseconds << Int64(unanswered), rules.longestQuestionMilliseconds)
    unanswered = min(unanswered + 1, 16)
  }

  private mutating func tell(_ rules: LeaseRules, now: Timestamp, into effects: inout [LeaseEffect]) {
    switch LeaseState(of: sale, record: record, now: now) {
    // The provider lets nobody in before it has the renter's signature.
    case .ready where own == .provider || isShared || told != .nothing:
      tell(.ready, .ready, into: &effects)
      if now >= sale.terms.end - rules.noticeMilliseconds, sale.milliseconds > rules.noticeMilliseconds {
        tell(.endsSoon, .endsSoon, into: &effects)
      }
    case .failed(let ending): tell(.failed(ending), .failed, into: &effects)
    case .ended(let ending): tell(.ended(ending), .ended, into: &effects)
    case .scheduled, .preparing, .ready, .paused: break
    }
  }

  private mutating func tell(_ notice: LeaseNotice, _ step: Told, into effects: inout [LeaseEffect]) {
    guard step.rawValue > told.rawValue else { return }
    told = step
    effects.append(.tell(sale.trade, notice))
  }
}
