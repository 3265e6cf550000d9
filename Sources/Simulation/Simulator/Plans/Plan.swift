import Market

/// Everything that a run does: its nodes, its permanent faults and its steps. It is drawn from the seed before the run
/// begins, so that it can be printed and single steps can be left out.
public struct Plan: Sendable {
  /// The scenario for which it was drawn.
  public var scenario: Scenario
  /// The seed of the plan, which also seeds the run.
  public var seed: UInt64
  /// Number of honest nodes at the start.
  public var nodes: Int
  /// The hostile nodes.
  public var hostile: [Behaviour]
  /// Whether hostile nodes stay active in the liveness phase.
  public var hostilePersist: Bool
  /// Permanent delays and faults of the safety phase.
  public var conditions: Conditions
  /// Number of entries after which an author writes a checkpoint, which lets others prune its feed.
  public var checkpointEntries: Int64
  /// The length of the safety phase in milliseconds.
  public var duration: TimeSpan
  /// The steps, ascending by time.
  public var steps: [Step]
}

/// One step of a run.
public struct Step: Sendable {
  /// Its number in the complete plan, which stays the same when other steps are left out.
  public let number: Int
  /// Time in milliseconds after the network has formed.
  public let at: TimeSpan
  /// What happens.
  public let action: Action
}

/// What can happen in a step. Node numbers are taken modulo the number of nodes.
public enum Action: Sendable {
  /// A node places an order.
  case place(node: Int, OrderBody)
  /// The owner of one of the orders placed so far cancels it.
  case cancel(order: Int)
  /// The owner of one of the orders placed so far amends it.
  case amend(order: Int, Amendment)
  /// A node crashes and starts again after a while. The given percentage of the commit in progress reaches the disk.
  case crash(node: Int, survivingPercent: Int, isSilent: Bool, downMilliseconds: TimeSpan)
  /// A node crashes and finds part of another author's feed unreadable at its next start.
  case readError(node: Int, feed: Int, downMilliseconds: TimeSpan)
  /// A node restarts from an old backup that lacks the end of its own feed. Skipped unless all other nodes hold that
  /// end.
  case restoreBackup(node: Int, entries: Int, downMilliseconds: TimeSpan)
  /// A new node joins.
  case join(bootstrap: Int)
  /// A node finishes its open trades and leaves permanently.
  case leave(node: Int)
  /// The network is partitioned: `parts` has the part of each node. With `isOneWay`, each part still reaches the next
  /// one.
  case partition(parts: [Int], isOneWay: Bool, breakingPercent: Int64)
  /// The partition ends.
  case heal
  /// The connections between two nodes are reset.
  case reset(Int, Int)
  /// A node hands its feed over to a new key, under which it starts again.
  case rotate(node: Int)
  /// Writes to a node's disk fail for a while.
  case diskFailure(node: Int, duration: TimeSpan)
  /// Commits take longer on all disks for a while.
  case slowDisks(by: TimeSpan, duration: TimeSpan)
  /// A node's clock is set to a new offset from the true time.
  case setClock(node: Int, offset: TimeSpan)
  /// A node cancels its orders, and for a while rests whenever it may. It can call another node meanwhile.
  case rest(node: Int, duration: TimeSpan, calling: Int?)
}

/// A change to an order.
public enum Amendment: Sendable {
  /// A new price in micro-units.
  case price(Int64)
  /// A change of the number of GPUs.
  case gpus(Int32)
  /// A new expiry in milliseconds since the start of the virtual clock.
  case expiry(TimeSpan)
}

/// The kinds of trouble that a run can have.
public enum Scenario: String, CaseIterable, Sendable {
  /// A random combination of all kinds.
  case swarm
  /// No faults.
  case calm
  /// Partitions, some of them one-way.
  case partition
  /// Nodes join, leave, crash and restart.
  case churn
  /// Disks that are slow or fail, and crashes that lose or tear commits.
  case storage
  /// Clocks that are off, drift and are set.
  case clocks
  /// Lost, reordered and duplicated packets, slow links and resets.
  case packets
  /// Hostile nodes.
  case hostile
  /// Nodes that rest and wake.
  case rests
  /// A swarm in which half of the nodes run the ``LaterVersion``, and some upgrade to it.
  case versions
}

/// The behaviour of a hostile node. Most run a real core and alter its effects, so they act like honest nodes except in
/// what the case describes.
public enum Behaviour: String, CaseIterable, Sendable {
  /// Runs two cores under one identity, which sign different entries with the same sequence.
  case twins
  /// Sends nothing once connected.
  case mute
  /// Answers no history requests and forwards only its own entries.
  case withholder
  /// Withholds the feeds of some authors and forwards all others.
  case selective
  /// Answers everything very late.
  case trickler
  /// Flips bits in some of its messages.
  case corrupter
  /// Flips bits in the signatures of entries.
  case forger
  /// Sends random bytes, in short and long messages.
  case garbler
  /// Repeats received messages to everybody.
  case replayer
  /// Floods the network with valid entries and profiles.
  case flooder
  /// Requests the same history again and again.
  case amplifier
  /// Opens idle connections under many identities.
  case sybil
  /// Spreads addresses at which there is no node, and names of bulletins that do not exist.
  case poisoner
  /// Has a clock that is wrong by up to an hour.
  case timeTraveller
  /// Runs with the genesis of another network.
  case foreigner
  /// Publishes a handwritten feed that contains a fraud.
  case swindler
  /// Starts purchases from several makers and neither confirms nor withdraws them before they lapse.
  case lapser
  /// Confirms only some legs of a purchase.
  case partialCloser
  /// Confirms a purchase to some peers and withdraws it to others, with the same sequence.
  case doubleCloser
  /// Proposes different purchases to different peers, with the same sequence.
  case doubleProposer
  /// Publishes cheap offers in a handwritten feed and answers no proposals.
  case silentMaker

  /// Hostile buyers with handwritten feeds.
  static let crookedBuyers: [Behaviour] = [.lapser, .partialCloser, .doubleCloser, .doubleProposer]
}
