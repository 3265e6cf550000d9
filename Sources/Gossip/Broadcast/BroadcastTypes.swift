import DequeModule
import Market
import NodeCrypto
import Wire

extension Broadcast {
  /// An entry that was seen.
  struct Item: Sendable {
    let author: NodeID
    let sequence: UInt64
    /// From whom it first came; nil for one of ours.
    var from: ConnectionID?
    /// Whether it goes out eagerly.
    let isNew: Bool
    /// The entry, while it is kept at hand.
    var entry: SignedEntry?
    /// Neighbours that hold it, or have been sent it.
    var holders = SlotSet()
    /// Neighbours that were asked for it: their copies are not reported as duplicates.
    var asked = SlotSet()
    /// How often neighbours have been sent it on request.
    var serves: [ConnectionID: UInt8] = [:]

    /// Forgets a neighbour that is gone, since its slot will be used again.
    mutating func forget(_ slot: Int, _ connection: ConnectionID) {
      holders.remove(slot)
      asked.remove(slot)
      if !serves.isEmpty { serves[connection] = nil }
    }
  }

  /// An entry that was announced and has not come.
  struct Missing: Sendable {
    var announcers: [ConnectionID]
    /// How many of the announcers have been asked.
    var askedCount = 0
    /// The announcers whose answers are awaited.
    var asking: [ConnectionID] = []

    /// Forgets an announcer that is gone.
    mutating func forget(_ connection: ConnectionID) {
      guard let index = announcers.firstIndex(of: connection) else { return }
      announcers.remove(at: index)
      if index < askedCount { askedCount -= 1 }
      asking.removeAll { $0 == connection }
    }
  }

  struct Neighbour: Sendable {
    let slot: Int
    /// Whether it gets the entries of all authors, or only this node's own.
    var takesAll: Bool
    /// ``Broadcast/arrivals`` when it last brought an entry of another author's, or passed an audit.
    var broughtAt: Int
    /// ``Broadcast/arrivals`` and the time when it last brought or announced anything.
    var spokeAt: (arrivals: Int, time: Timestamp)
    /// The entry that it was asked for in an audit.
    var audit: UInt64?
    var announcements: [UInt64] = []
    var duplicates: [UInt64] = []
    var grafts: [UInt64] = []
    /// How many entries that it announced are awaited.
    var tracked = 0
    var inFlight = 0
  }

  /// Alarms for announced entries. They all have the same delay, so the first added is the first due.
  struct AlarmQueue: Sendable {
    struct Alarm: Sendable {
      let due: Timestamp
      let name: UInt64
      /// The peer that has to have delivered by then; nil when it is time to ask the next announcer.
      let promise: ConnectionID?
    }

    private var alarms = Deque<Alarm>()

    var nextDue: Timestamp? { alarms.first?.due }

    /// A clock that steps back must not put the queue out of order.
    mutating func append(_ name: UInt64, at due: Timestamp, promise: ConnectionID? = nil) {
      alarms.append(Alarm(due: max(due, alarms.last?.due ?? .zero), name: name, promise: promise))
    }

    mutating func popDue(now: Timestamp) -> Alarm? {
      guard let first = alarms.first, first.due <= now else { return nil }
      return alarms.removeFirst()
    }
  }
}

/// A set of the slots of neighbours in ``Broadcast``.
struct SlotSet: Hashable, Sendable {
  /// The most neighbours.
  static let capacity = 128

  private var bits: UInt128 = 0

  /// The lowest slot that is not in the set; nil when all are in it.
  var firstAbsent: Int? {
    let first = (~bits).trailingZeroBitCount
    return first < Self.capacity ? first : nil
  }

  func contains(_ slot: Int) -> Bool { bits >> slot & 1 == 1 }

  mutating func insert(_ slot: Int) { bits |= 1 << slot }

  mutating func remove(_ slot: Int) { bits &= ~(1 << slot) }
}

/// What a neighbour is told of entries by name: Plumtree's IHAVE, the reports of duplicates, and GRAFT.
struct TreeMessage: Equatable, Sendable {
  let connection: ConnectionID
  /// Entries that this node holds.
  var announcements: [UInt64]
  /// Pushed entries that were known already.
  var duplicates: [UInt64]
  /// Entries that were announced and are asked for.
  var grafts: [UInt64]

  /// Takes a message of at most `count` names off the front; nil when nothing is left.
  mutating func takePrefix(_ count: Int) -> TreeMessage? {
    guard !(announcements.isEmpty && duplicates.isEmpty && grafts.isEmpty) else { return nil }
    var room = count
    func take(_ names: inout [UInt64]) -> [UInt64] {
      let part = Array(names.prefix(room))
      names.removeFirst(part.count)
      room -= part.count
      return part
    }
    let first = take(&grafts)
    let second = take(&duplicates)
    return TreeMessage(connection: connection, announcements: take(&announcements), duplicates: second, grafts: first)
  }
}
