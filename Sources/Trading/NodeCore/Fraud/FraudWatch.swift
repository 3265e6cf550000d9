import DequeModule
import Gossip
import NodeCrypto

/// Statements that authors have signed for others, each of which names an entry that must contain it. They are kept
/// until that entry comes. Also the frauds that were found.
struct FraudWatch: Sendable {
  /// A statement that one entry of a feed must contain.
  struct Awaited: Sendable {
    let kind: FraudKind
    let statement: SignedBytes
  }

  /// The most statements that are kept of one author. If there are more, those for the earliest entries are kept.
  static let maximumPerAuthor = 64
  /// The most authors without a known feed of whom statements are kept, since a liar can invent any number of names. If
  /// there are more, the oldest is forgotten.
  static let maximumStrangers = 4096

  /// By author, then by the sequence of the entry. For look-up only.
  private var awaited: [NodeID: [UInt64: [Awaited]]] = [:]
  /// The authors without a known feed, oldest first; may contain some whose feed has come since.
  private var strangers = Deque<NodeID>()
  /// The authors that are still without a known feed. For look-up only.
  private var strange: Set<NodeID> = []
  /// Suspected frauds, for which entries have to be collected.
  var cases: [FraudCase] = []
  /// Proofs that are complete. All their signatures have been checked.
  var proofs: [FraudProof] = []

  /// Waits for the entry at `sequence` of `author`, which must contain the statement.
  ///
  /// - Parameter isStranger: whether no entry of the author is held.
  mutating func await(_ statement: Awaited, of author: NodeID, at sequence: UInt64, isStranger: Bool) {
    if isStranger, strange.insert(author).inserted {
      strangers.append(author)
      // An author may be in the queue twice, if its feed was known and pruned in between. It is removed with the first
      // of the two.
      while strange.count > Self.maximumStrangers || strangers.count > 2 * Self.maximumStrangers,
        let first = strangers.popFirst()
      {
        if strange.remove(first) != nil { awaited[first] = nil }
      }
    }
    var places = awaited[author] ?? [:]
    guard places[sequence]?.contains(where: { $0.statement.bytes == statement.statement.bytes }) != true else { return }
    places[sequence, default: []].append(statement)
    if places.values.reduce(0, { $0 + $1.count }) > Self.maximumPerAuthor, let last = places.keys.max() {
      places[last]?.removeLast()
      if places[last]?.isEmpty == true { places[last] = nil }
    }
    awaited[author] = places
  }

  /// Takes out the statements that the entry at `sequence` must contain, and forgets those for earlier entries.
  mutating func take(_ author: NodeID, at sequence: UInt64) -> [Awaited] {
    strange.remove(author)
    guard let places = awaited[author] else { return [] }
    let left = places.filter { $0.key > sequence }
    awaited[author] = left.isEmpty ? nil : left
    return places[sequence] ?? []
  }

  /// The number of authors without a known feed of whom statements are kept.
  var strangerCount: Int { strange.count }
}
