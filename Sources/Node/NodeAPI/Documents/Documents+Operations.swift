import Market

/// One of the node's internal queues.
public struct QueueDocument: Codable, Hashable, Sendable {
  /// The queue's name.
  public var name: String
  /// The number of waiting items, or of bytes if the name says so.
  public var length: Int64
  /// The maximum length. Nil if something else limits the queue.
  public var bound: Int64?
  /// How much was dropped since the node started. Nil for a queue that never drops anything.
  public var dropped: Int64?

  public init(name: String, length: Int64, bound: Int64? = nil, dropped: Int64? = nil) {
    self.name = name
    self.length = length
    self.bound = bound
    self.dropped = dropped
  }
}

/// An initial peer that the node cannot reach.
public struct UnreachedPeerDocument: Codable, Hashable, Sendable {
  /// `host:port`.
  public var address: String
  /// Why the last attempt failed.
  public var why: String

  public init(address: String, why: String) {
    self.address = address
    self.why = why
  }
}

/// The node's activity per second, averaged over the last ten seconds.
public struct RatesDocument: Codable, Hashable, Sendable {
  /// Entries handed to the disk.
  public var entriesPerSecond: Double
  /// Operations in this node's entries and in verified entries of other nodes.
  public var operationsPerSecond: Double
  /// Signatures verified.
  public var verificationsPerSecond: Double
  /// Commands answered.
  public var commandsPerSecond: Double

  public init(
    entriesPerSecond: Double, operationsPerSecond: Double, verificationsPerSecond: Double, commandsPerSecond: Double
  ) {
    self.entriesPerSecond = entriesPerSecond
    self.operationsPerSecond = operationsPerSecond
    self.verificationsPerSecond = verificationsPerSecond
    self.commandsPerSecond = commandsPerSecond
  }
}

/// The store and the disk that it is on.
public struct DiskDocument: Codable, Hashable, Sendable {
  /// The database with its write-ahead log.
  public var storeBytes: Int64
  /// The disk space available to the node's user.
  public var freeBytes: Int64

  /// Sizes in bytes.
  public init(storeBytes: Int64, freeBytes: Int64) {
    self.storeBytes = storeBytes
    self.freeBytes = freeBytes
  }
}

/// The answer of `/health` and `/ready` when all is well.
public struct HealthDocument: Codable, Hashable, Sendable {
  /// `ok`.
  public var status: String
  /// True while the node rests. Nil otherwise.
  @OmittedIfFalse public var resting: Bool = false

  /// All is well.
  public init(isResting: Bool = false) {
    status = "ok"
    resting = isResting
  }
}
