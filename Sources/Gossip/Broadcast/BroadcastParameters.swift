import Market

/// The numbers that steer the broadcast of entries: part of ``GossipParameters``.
public struct BroadcastParameters: Hashable, Sendable {
  /// How long announcements are collected before they leave in one message.
  public var flushMilliseconds: TimeSpan = 10
  /// How long reports of duplicates wait for a message to leave with.
  public var reportMilliseconds: TimeSpan = 250
  /// How long an announced entry is waited for before it is asked for: the eager push is usually on its way.
  public var firstGraftMilliseconds: TimeSpan = 30
  /// How long one peer is given before the next that announced the entry is asked.
  public var nextGraftMilliseconds: TimeSpan = 200
  /// After how long an entry that was asked for and did not come is a broken promise.
  public var promiseMilliseconds: TimeSpan = 3000
  /// A neighbour is audited when others have brought this many entries since it last brought one.
  public var auditEntries = 256
  /// A neighbour is silent when others have brought this many entries since it last pushed or announced any, and at
  /// least ``silentMilliseconds`` have passed.
  public var silentEntries = 128
  /// See ``silentEntries``.
  public var silentMilliseconds: TimeSpan = 10_000
  /// Sends over which a cell is judged. Entries are few, so with more a new link would carry duplicates for much of its life.
  public var window: UInt16 = 4
  /// A cell turns lazy when at least this percentage of its sends were duplicates.
  public var lazyPercent: Int = 50
  /// A lazy cell turns eager when at least this percentage of its announcements were asked for.
  public var eagerPercent: Int = 50
  /// The fewest requests that turn a lazy cell eager: a single one may be due to a late packet.
  public var eagerRequests: UInt16 = 2
  /// Announced entries of one peer that are waited for; more are ignored.
  public var trackedPerPeer = 5000
  /// Entries that one peer is asked for at a time.
  public var graftsInFlight = 100
  /// How often one entry is sent to one peer on request.
  public var servesPerEntry: UInt8 = 3
  /// Entries that are remembered, to recognise announcements and to know which neighbour brought them.
  public var remembered = 65_536
  /// Bytes of entries that are kept in memory, to be sent on request without reading the disk.
  public var keptBytes = 8 << 20
  public var idsPerMessage = 4000

  /// The standard values.
  public init() {}
}
