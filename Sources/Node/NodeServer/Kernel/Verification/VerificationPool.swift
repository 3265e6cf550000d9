import Gossip
import Market
import NIOPosix
import NodeCore
import NodeCrypto
import Profiles
import Settlement
import Synchronization
import Transport
import Wire

import class Foundation.ProcessInfo
import var Glibc.PRIO_PROCESS
import struct Glibc.__priority_which_t
import func Glibc.sched_yield
import func Glibc.setpriority

/// Checks entries on all cores, off the event loops and a busy writer: decodes the operations, then verifies every
/// signature in them. Results come back in any order; the core puts the entries in theirs.
///
/// The connections have fair turns. The first invalid entry ends its connection, and the connection's other waiting
/// entries are dropped unchecked. So bad signatures cost the few checks that are under way, not those of a full window.
///
/// The threads have a lower priority than the others of the process, so a flood of entries does not keep the event
/// loops and the writer waiting for a core.
final class VerificationPool: Sendable {
  private struct State {
    var waiting = FairQueue<Job>()
    /// Tasks that are checking entries.
    var taskCount = 0
  }

  /// Tasks at a time.
  private static let maximumTasks = ProcessInfo.processInfo.activeProcessorCount
  /// Results that are reported together, less than a millisecond's work.
  private static let batchCount = 16
  /// Enough for one trade, and too little for more than a few signatures.
  private static let smallEntryBytes = 1024
  /// The nice value of the threads: a third of another thread's share where both want a core.
  private static let niceness: Int32 = 5

  private let codec: OperationCodec
  private let network: NetworkID
  private let known = KnownSignatures()
  private let threads = NIOThreadPool(numberOfThreads: maximumTasks)
  private let state = Mutex(State())
  private let completion: @Sendable ([Outcome]) -> Void
  private let instruments: NodeInstruments
  private let watch: SettlementWatch

  /// - Parameters:
  ///   - watch: is told the operations of valid entries.
  ///   - completion: gets the outcome of each entry once, in groups, from any thread.
  init(
    genesis: Genesis, instruments: NodeInstruments, watch: SettlementWatch,
    completion: @escaping @Sendable ([Outcome]) -> Void
  ) {
    codec = OperationCodec(genesis: genesis)
    network = genesis.networkID
    self.instruments = instruments
    self.watch = watch
    self.completion = completion
    threads.start()
  }

  deinit { threads.shutdownGracefully { _ in } }

  /// Runs `body` on one of the threads, unless they are being shut down.
  private func run(_ body: @escaping @Sendable () -> Void) {
    threads.submit { state in
      guard state == .active else { return }
      // On Linux each thread has its own nice value; 0 means the calling thread.
      setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, Self.niceness)
      body()
    }
  }

  /// An entry to check, and its message's credit, which is kept until that is done.
  struct Job: Sendable {
    let entry: SignedEntry
    let credit: Credit
  }

  /// The outcome of a job, and the credit that its message still holds.
  struct Outcome: Sendable {
    let entry: SignedEntry
    /// The entry's operations or its fault; nil when it was dropped unchecked.
    let result: Result<[Operation], EntryFault>?
    let credit: Credit

    /// The event that tells the core.
    var event: NodeEvent { result.map { .verified(entry, $0) } ?? .unchecked(entry) }
  }

  /// Whether no entry waits or is being checked.
  var isIdle: Bool { state.withLock { $0.taskCount == 0 } }
  /// Entries that wait.
  var waitingCount: Int { state.withLock { $0.waiting.count } }

  /// Remembers the signatures in one of our entries, which come back in the counterparty's answer.
  func trust(_ entry: SignedEntry, operations: [Operation]) {
    let checks = OperationCodec.signatureChecks(of: entry, operations: operations)
    for check in checks where check.domain != .entry && check.node == entry.author { known.insert(check) }
  }

  /// Checks entries.
  ///
  /// - Parameter isCallerIdle: lets the caller's thread check a single small entry, which is quicker than waking another
  ///   thread and being woken by it.
  func check(_ jobs: [Job], isCallerIdle: Bool) {
    if isCallerIdle, jobs.count == 1, let job = jobs.first, job.entry.bytes.count <= Self.smallEntryBytes, isIdle {
      return completion([Outcome(entry: job.entry, result: result(of: job.entry), credit: job.credit)])
    }
    let newTasks = state.withLock { state in
      for job in jobs {
        state.waiting.append(job, from: job.credit.connection.id, byteCount: job.entry.bytes.count)
      }
      let newTasks = min(jobs.count, Self.maximumTasks - state.taskCount)
      state.taskCount += newTasks
      return newTasks
    }
    for _ in 0..<newTasks { run { self.work() } }
  }

  /// Checks the connections' entries by turns until none wait.
  ///
  /// While more entries wait, outcomes are reported in groups, because each report costs the threads on both sides
  /// time.
  private func work() {
    var outcomes: [Outcome] = []
    var jobs: [Job] = []
    while true {
      jobs.removeAll(keepingCapacity: true)
      let isLast = state.withLock { state in
        state.waiting.removeFirst(upTo: 0, into: &jobs)
        return state.waiting.isEmpty
      }
      if let connection = jobs.first?.credit.connection.id { check(jobs, from: connection, into: &outcomes) }
      if isLast || outcomes.count >= Self.batchCount {
        if !outcomes.isEmpty { completion(outcomes) }
        outcomes.removeAll(keepingCapacity: true)
        // A thread that wakes on this core then waits for one group only, not for the rest of this thread's time slice.
        sched_yield()
      }
      // Proofs, bulletins and receipts wait for a thread too, and a flood of entries must not starve them.
      guard isLast || !outcomes.isEmpty else { return run { self.work() } }
      guard isLast else { continue }
      let isDone = state.withLock { state in
        if state.waiting.isEmpty { state.taskCount -= 1 }
        return state.waiting.isEmpty
      }
      if isDone { return }
    }
  }

  private func check(_ jobs: [Job], from connection: ConnectionID, into outcomes: inout [Outcome]) {
    var left = jobs[...]
    while let job = left.popFirst() {
      let result = result(of: job.entry)
      outcomes.append(Outcome(entry: job.entry, result: result, credit: job.credit))
      guard case .failure = result else { continue }
      left += state.withLock { $0.waiting.removeAll(from: connection) }
      instruments.entriesVerified["unchecked"].increment(by: left.count)
      outcomes += left.map { Outcome(entry: $0.entry, result: nil, credit: $0.credit) }
      break
    }
  }

  /// Checks a proof of fraud: its signatures, and that the signed entries show a fraud of its kind.
  func check(_ proof: FraudProof, completion: @escaping @Sendable (ProofVerdict) -> Void) {
    run {
      let isSigned = OperationCodec.signatureChecks(of: proof).allSatisfy(self.isValid)
      let verdict = isSigned ? self.codec.verdict(on: proof) : .invalid
      self.instruments.proofsVerified[verdict.rawValue].increment()
      completion(verdict)
    }
  }

  /// Reads a bulletin and verifies its signatures.
  func check(bulletin bytes: [UInt8], completion: @escaping @Sendable (Result<Bulletin, BulletinFault>) -> Void) {
    run { completion(Bulletin.verifying(bytes, network: self.network)) }
  }

  /// Reads encoded receipts and verifies their signatures. The result is nil if one of them is invalid.
  func check(receipts: [[UInt8]], completion: @escaping @Sendable ([Trade]?) -> Void) {
    run {
      let trades = receipts.compactMap { Trade(verifying: $0, network: self.network) }
      completion(trades.count == receipts.count ? trades : nil)
    }
  }

  private func result(of entry: SignedEntry) -> Result<[Operation], EntryFault> {
    let started = MonotonicTime.nanoseconds
    defer { instruments.verification.recordNanoseconds(MonotonicTime.nanoseconds - started) }
    let operations: [Operation]
    do {
      operations = try codec.operations(of: entry)
    } catch {
      instruments.entriesVerified["bad_operations"].increment()
      return .failure(EntryFault("an entry of \(entry.author.short()): \(error)"))
    }
    for check in OperationCodec.signatureChecks(of: entry, operations: operations) where !isValid(check) {
      instruments.entriesVerified["bad_signature"].increment()
      return .failure(
        EntryFault("entry \(entry.sequence) of \(entry.author.short()): a bad signature of \(check.node.short())"))
    }
    instruments.validEntries.increment()
    instruments.count(operations, isOwn: false)
    watch.heard(operations, now: started)
    return .success(operations)
  }

  private func isValid(_ check: SignatureCheck) -> Bool {
    // Both feeds of a trade contain both signatures, so each is verified once and then known.
    let isShared = check.domain != .entry
    if isShared, known.contains(check) {
      instruments.signaturesVerified["known"].increment()
      return true
    }
    guard let key = try? VerifyingKey(check.node),
      key.isValid(check.signature, over: check.message, domain: check.domain, network: network)
    else {
      instruments.signaturesVerified["invalid"].increment()
      return false
    }
    instruments.validSignatures.increment()
    if isShared { known.insert(check) }
    return true
  }
}
