import Claims
import Leases
import Market
import NodeCrypto

/// Decides a provider's claims, and remembers what it has observed of them. A restart forgets all but the notes.
///
/// It reads the leases and the accounts, and changes neither: the ledger signs the status that it returns.
struct ClaimRegistry: Sendable {
  private var notes: [ClaimID: ClaimNotes]
  private var watches: [ClaimID: ClaimWatch] = [:]
  /// The hours of claimed leases that their machines cannot deliver.
  private var outages: [TradeID: Timetable] = [:]
  /// The closing claims whose offers have left the book, and how many trades those have made.
  private var delisted: [ClaimID: Int] = [:]

  init(notes: [ClaimID: ClaimNotes] = [:]) { self.notes = notes }

  func notes(of id: ClaimID) -> ClaimNotes? { notes[id] }
  func watch(of id: ClaimID) -> ClaimWatch? { watches[id] }
  func outages(of lease: TradeID) -> Timetable { outages[lease] ?? Timetable() }

  /// Whether a claim's offers have left the book, and the ledger knows all of their trades.
  func isDelisted(_ id: ClaimID, after salesCount: Int) -> Bool { delisted[id].map { $0 <= salesCount } ?? false }

  mutating func noteListed(_ id: ClaimID) { delisted[id] = nil }
  mutating func noteDelisted(_ id: ClaimID, salesCount: Int) { delisted[id] = salesCount }

  // MARK: Deciding

  /// The status that a claim should have now; nil while the provider cannot decide yet.
  mutating func decide(
    _ file: ClaimFile, _ leases: LeaseCore, _ accounts: AccountCore, now: Timestamp, into effects: inout [LedgerEffect]
  ) -> ClaimStatus? {
    guard let current = file.status ?? firstStatus(of: file, leases, accounts, now: now) else { return nil }
    observe(file, leases, accounts, now: now, into: &effects)
    let next = file.advanced(current, by: facts(about: file, leases, accounts, now: now))
    if next.ask != current.ask, let ask = file.ask(now: now) { watches[file.id]?.noteReplaced(ask, now: now) }
    // Its remaining hours are about to be offered again.
    if next.stage < .closing { noteListed(file.id) }
    return next
  }

  /// A provider's own shares get their first status when they are granted.
  private func firstStatus(of file: ClaimFile, _ leases: LeaseCore, _ accounts: AccountCore, now: Timestamp)
    -> ClaimStatus?
  {
    guard file.claim.kind != .share, !accounts.isFeedRecovering else { return nil }
    // A lender may return a pledge before the borrower has.
    guard accounts.holds(file, with: file.claim.grantor) else { return nil }
    let admission = ClaimAdmission(leases: leases, accounts: accounts)
    return file.firstStatus(
      refusal: admission.obstacle(to: file.claim, terms: accounts.policy.resale, now: now), now: now)
  }

  private func facts(about file: ClaimFile, _ leases: LeaseCore, _ accounts: AccountCore, now: Timestamp) -> ClaimFacts
  {
    ClaimObserver(registry: self, leases: leases, accounts: accounts).facts(about: file, now: now)
  }

  // MARK: Notes

  /// Brings what this node remembers of a claim up to date.
  private mutating func observe(
    _ file: ClaimFile, _ leases: LeaseCore, _ accounts: AccountCore, now: Timestamp, into effects: inout [LedgerEffect]
  ) {
    guard let status = file.status, status.outcome != .refused else { return }
    let facts = facts(about: file, leases, accounts, now: now)
    var notes = notes[file.id] ?? ClaimNotes(observedUntil: now)
    var watch = watches[file.id] ?? ClaimWatch()
    watch.noteCover(isLacking: facts.uncoveredMicros > 0, now: now)
    if let charge = AwaitedCharge(of: file, in: accounts, self, now: now) {
      if notes.awaitedCharge != charge.kind {
        notes.awaitedCharge = charge.kind
        notes.billedMicros = charge.billedMicros
        watch.highestRiskMicros = 0
      }
      // A credit lowers what was billed before the charge. It must not hide what is billed after it.
      notes.billedMicros = min(notes.billedMicros, charge.billedMicros)
      watch.highestRiskMicros = max(watch.highestRiskMicros, charge.otherRiskMicros)
    }
    watches[file.id] = file.isOpen ? watch : nil
    keep(notes, of: file.id, into: &effects)
    if now >= min(notes.observedUntil + leases.rules.readingMilliseconds, file.claim.end) {
      countLostHours(of: file, during: facts.outages, leases, accounts, now: now, into: &effects)
    }
  }

  /// - Returns: the leases whose outages have changed, ascending, each with the earlier ones.
  mutating func replaceOutages(with new: [TradeID: Timetable]) -> [(lease: TradeID, earlier: Timetable)] {
    let former = exchange(&outages, with: new)
    let changed = Set(former.keys).union(new.keys).filter { former[$0] != new[$0] }
    return changed.sorted().map { ($0, former[$0] ?? Timetable()) }
  }

  /// Nothing could be sold while this node was off. A backup does not tell since when that was.
  mutating func countDowntime(
    _ leases: LeaseCore, _ accounts: AccountCore, now: Timestamp, into effects: inout [LedgerEffect]
  ) {
    for file in accounts.claims.live {
      guard let observedUntil = notes[file.id]?.observedUntil, observedUntil >= accounts.restoreTime ?? .zero else {
        continue
      }
      let downtime = GPUBlock(gpus: .max, start: observedUntil + leases.rules.readingMilliseconds, end: now)
      countLostHours(of: file, during: Timetable(downtime), leases, accounts, now: now, into: &effects)
    }
  }

  mutating func countLostHours(
    of file: ClaimFile, during outages: Timetable, _ leases: LeaseCore, _ accounts: AccountCore, now: Timestamp,
    into effects: inout [LedgerEffect]
  ) {
    guard var notes = notes[file.id], let status = file.status else { return }
    let idle = file.idleHours(in: status, facts(about: file, leases, accounts, now: now))
    let passed = idle.part(from: notes.observedUntil, to: now)
    guard !passed.isEmpty else { return }
    notes.lostGPUSeconds += passed.intersection(outages).gpuSeconds
    notes.observedUntil = now
    keep(notes, of: file.id, into: &effects)
  }

  private mutating func keep(_ new: ClaimNotes, of id: ClaimID, into effects: inout [LedgerEffect]) {
    guard notes.updateValue(new, forKey: id) != new else { return }
    effects.append(.write([StoredRow(.claimNotes, key: id.bytes, bytes: new.encoded())], nil))
  }
}
