import Market
import NodeCrypto

/// What a call has shown of another node.
public enum Presence: Hashable, Sendable {
  /// It is online, and may have a worker.
  case present
  /// It is online, and hands its machines over manually.
  case manual
  /// It does not answer at any of its addresses or relays.
  case absent
  /// It names no way to reach it, so only its heartbeats say that it is online.
  case unreachable
}

/// Who has been called, and with what result. A heartbeat can be minutes old, and a proposal to a node that is off
/// reserves its order until that node returns.
public struct RollCall: Sendable {
  private struct Entry: Sendable {
    /// Nil until the first answer.
    var presence: Presence?
    /// When it was first called, or its presence last changed.
    var since: Timestamp
    /// When it is called again or forgotten.
    var due: Timestamp
  }

  /// How many nodes are called at first, and how many once some have turned out to be unusable.
  public static let firstWidth: Int = 8
  public static let fullWidth: Int = 512
  /// How long an answer is awaited, and how long a node then counts as present.
  private static let freshMilliseconds: TimeSpan = 15_000
  /// How long the other results count. By then a node that is off has missed its heartbeat.
  private static let memoryMilliseconds: TimeSpan = 600_000
  private static let retryMilliseconds: ClosedRange<TimeSpan> = 2000...60_000

  private var entries: [NodeID: Entry] = [:]
  private var nodesByPresence: [Presence: Set<NodeID>] = [:]
  /// The next moment at which ``takeCalls(now:)`` has something to do.
  private(set) var nextDue: Timestamp?

  subscript(node: NodeID) -> Presence? { entries[node]?.presence }

  /// For look-up only.
  func nodes(_ presence: Presence) -> Set<NodeID> { nodesByPresence[presence] ?? [] }

  /// Has a node called, unless its answer is known or awaited.
  mutating func call(_ node: NodeID, now: Timestamp) {
    if entries[node] == nil { set(node, to: Entry(since: now, due: now)) }
  }

  mutating func note(_ presence: Presence, of node: NodeID, now: Timestamp) {
    guard let entry = entries[node] else { return }
    let since = entry.presence == presence ? entry.since : now
    let pause: TimeSpan =
      switch presence {
      case .present: Self.freshMilliseconds
      case .manual: Self.memoryMilliseconds
      case .absent, .unreachable:
        min(max(now - since, Self.retryMilliseconds.lowerBound), Self.retryMilliseconds.upperBound)
      }
    set(node, to: Entry(presence: presence, since: since, due: now + pause))
  }

  /// Has an unusable node called again. It stays unusable meanwhile, so that nobody waits for the answer.
  mutating func noteSignOfLife(of node: NodeID) {
    guard var entry = entries[node], let presence = entry.presence, presence != .present else { return }
    entry.due = .zero
    set(node, to: entry)
  }

  /// Forgets old results, and returns the nodes to call now, ascending.
  mutating func takeCalls(now: Timestamp) -> [NodeID] {
    var calls: [NodeID] = []
    for (node, entry) in entries where entry.due <= now {
      if entry.presence == .present || now - entry.since >= Self.memoryMilliseconds {
        set(node, to: nil)
      } else {
        entries[node]?.due = now + Self.freshMilliseconds
        calls.append(node)
      }
    }
    nextDue = entries.values.lazy.map(\.due).min()
    return calls.sorted()
  }

  private mutating func set(_ node: NodeID, to entry: Entry?) {
    if let former = self[node] { nodesByPresence[former]?.remove(node) }
    entries[node] = entry
    guard let entry else { return }
    if let presence = entry.presence { nodesByPresence[presence, default: []].insert(node) }
    nextDue = min(nextDue ?? entry.due, entry.due)
  }
}
