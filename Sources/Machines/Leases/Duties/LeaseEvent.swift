import Market
import NodeCrypto
import ProviderTerms

/// What happens to a node's leases.
public enum LeaseEvent: Sendable {
  /// A trade of this node is settled, or is known from before a restart: then with what was kept of its lease. Without a
  /// cover, a provider waits for ``covered(_:_:)``.
  case settled(
    Sale, kept: LeaseRecord = LeaseRecord(), notes: LeaseNotes = LeaseNotes(), origin: LeaseOrigin = .stored,
    cover: Cover? = .unlimited, encumbrance: Encumbrance = Encumbrance())
  /// What ``LeaseEffect/keep(_:revision:)`` gave is on disk, where it survives a loss of power.
  case kept(TradeID, revision: Int)
  /// The worker's connection to the node has begun, and it runs these leases, on these GPUs. Reports and effects from before
  /// are void.
  case workerConnected(running: [TradeID: [LeasedGPU]])
  /// The worker is back, and is about to report its meters. Their readings would otherwise hide how long it was away.
  case workerReturned
  /// The worker says what it has done for a lease.
  case worker(TradeID, WorkerReport)
  /// A node has sent a message about a lease.
  case received(LeaseMessage, from: NodeID)
  /// The node is connected, so that a question about its leases need not wait.
  case met(NodeID)
  /// The check of the machine that this ready describes has ended.
  case checked(Ready, CheckResult)
  /// The renter's speed test has ended. At the start of a lease, this comes before ``checked(_:_:)``.
  case speedTested(TradeID, SpeedReport)
  /// The provider's profile promised this for a lease. The ledger keeps the profile, and repeats this after a restart.
  case promised(TradeID, Promise)
  /// This node's own worker says what it has given a lease that the renter has reported.
  case allocated(TradeID, LeaseResources)
  /// The owner of this node, who rents the machine, wants to run this there. Its revision does not matter.
  case setUp(Setup)
  /// The owner of this node ends the lease; the note says why.
  case givenUp(TradeID, note: String)
  /// The owner of this node wants a rented lease and its extensions to end after so long without use.
  case limitedIdleTime(TradeID, milliseconds: TimeSpan?)
  /// The renter has replaced its key and sends no more messages about the lease. The account has these documents of it,
  /// and after a restore it may not be complete yet.
  case renterReplacedKey(TradeID, LeaseRecord, isComplete: Bool)
  /// This provider needs the GPUs of an interruptible lease back.
  case reclaimed(TradeID)
  /// The lease cannot be delivered, and ends without a further charge.
  case voided(TradeID, VoidReason)
  /// The worker says for how long a lease's machine has been there.
  case metered(TradeID, Usage)
  /// The worker says that the renter of an unattended lease has marked its work as done, or has left it idle.
  case done(TradeID, note: String = "the renter's work is done")
  /// The look at a rented machine has ended.
  case looked(TradeID, EntryOutcome)
  /// The provider's worker has reported on a rented lease's container; nil when it was asked and did not.
  case progressed(TradeID, ContainerProgress?)
  /// The owner of this node, who rents the machine, signs this reading whatever the node has seen.
  case accepted(Reading)
  /// The renter has tried to get into the machine.
  case entered(TradeID, EntryOutcome)
  /// This provider has learned something about the network path to a renter.
  case path(to: NodeID, PathNews)
  /// The cover of a sold lease has changed.
  case covered(TradeID, Cover)
  /// The claims on a lease's hours have changed. The accounts keep them, and repeat this after a restart.
  case encumbered(TradeID, Encumbrance)
  /// A provider has stated what ending early costs. It applies to the leases for which that was not known.
  case termStated(EarlyEndTerm, by: NodeID)
  /// The running node has found that its store is a backup or a copy.
  case restored
  /// ``LeaseCore/nextWake`` has come.
  case timer
}

/// Why a lease cannot be delivered, whatever its machine does.
public enum VoidReason: Sendable {
  /// The provider has replaced the key that sold it.
  case providerReplacedKey
  /// The buyer's answer came so late that the provider has offered the hours again.
  case lateAnswer
}

/// What the worker has done for a lease.
public enum WorkerReport: Sendable {
  /// It runs on these GPUs.
  case prepared([LeasedGPU])
  /// The GPUs are not free yet.
  case busy
  /// The machine cannot run it, for this reason.
  case failed(String)
  /// It cannot run, for a reason that the renter may have caused.
  case unrunnable(String)
  /// It does not run any more, whether the node or something else has stopped it.
  case stopped
}

/// What a renter's node has found on the machine.
public enum CheckResult: Sendable {
  /// These GPUs, all of which work, how long the capacity check took, and what else the container has.
  case found([LeasedGPU], milliseconds: UInt32 = 0, resources: LeaseResources = LeaseResources())
  /// Something that was bought does not work.
  case broken(String)
  /// Nothing: the machine could not be reached.
  case unreachable
}

/// How a renter's attempt to reach its machine has ended.
public enum EntryOutcome: Sendable {
  /// It got through.
  case succeeded
  /// The provider's node answered, and did not let it through.
  case refused
  /// The same, because its worker has nothing of the lease.
  case filesGone
  /// The provider's node did not answer, and this node may be the one that is offline.
  case unreachable
  /// No stream to the provider's node could be opened, although other nodes answer.
  case noPath
}

/// The time for which a lease's machine has been there without a break.
public struct Usage: Hashable, Sendable {
  let since: Timestamp
  let until: Timestamp
  let evidence: Evidence?
  /// When the machine started again without its files.
  public var filesLostAt: Timestamp?

  /// What the worker says.
  public init(since: Timestamp, until: Timestamp, evidence: Evidence? = nil) {
    self.since = since
    self.until = until
    self.evidence = evidence
  }
}
