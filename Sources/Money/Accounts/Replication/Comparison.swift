import Market
import NodeCrypto

/// An entry that one of the two nodes of an account holds, and that the other keeps refusing.
public struct RefusedEntry: Hashable, Sendable {
  /// What it is, for people.
  public let name: String
  /// The node that refuses it.
  public let refuser: AccountSide
}

extension RefusedEntry {
  fileprivate static let unreadable = RefusedEntry(name: "an unreadable entry", refuser: .own)

  fileprivate init(entry: AccountEntry, refuser: AccountSide) {
    self.refuser = refuser
    name =
      switch entry {
      case .payment(let signed): "\(signed.payment.kind) \(signed.payment.reference)"
      case .charge(let charge): "the charge for lease \(charge.sale.trade.short())"
      case .waiver(let signed): "the waiver for lease \(signed.statement.trade.short())"
      case .invoice(let signed): "invoice \(signed.statement.number)"
      case .voucher: "a wallet payment"
      case .deposit: "the receipt for a deposit"
      case .claim(let claim): "a document of claim \(claim.document.claim.short())"
      }
  }
}

/// Finishes the comparison of two records that never become the same, because one node refuses an entry.
///
/// The other node sends each group that differs in full. If the entries that arrive add up to a hash in its summary, this
/// node has seen all of that group, whether or not it took them. That needs nothing from the other node's software.
struct Comparison: Sendable {
  /// How long a difference has to last, and over how many messages. Many entries are refused only until another has arrived.
  private static let threshold = (duration: TimeSpan.minute, messages: 4)
  /// The most that is kept of a group that takes several messages.
  private static let maximumGroupBytes = 256_000

  private struct ArrivingGroup {
    var lastKey: Digest?
    var bytes: [UInt8] = []
    /// The entries that this node has in the same version.
    var commonKeys: Set<Digest> = []
    var refused: AccountEntry?
  }

  private enum Group: Hashable, Comparable {
    /// The groups with unreadable entries, whose keys are unknown.
    case unreadable
    case numbered(UInt8)
  }

  private struct Difference {
    let since: Timestamp
    var groups: Set<Group>
    var messages = 0
  }

  private var arriving = ArrivingGroup()
  /// The other node's groups that differ and that have arrived in full, each with an entry in which it differs.
  private var seen: [UInt8: (hash: Digest, example: RefusedEntry)] = [:]
  /// The hashes of the other node's groups that have arrived with an unreadable entry.
  private var unreadableGroups: Set<Digest> = []
  private var difference: Difference?
  /// Whether the records differ only by entries that keep being refused.
  private(set) var isFinished = false
  /// One of those entries.
  private(set) var refusedEntry: RefusedEntry?

  /// Has the other node's entries looked at again, because a new one may be what they have waited for.
  mutating func reconsider() {
    arriving = ArrivingGroup()
    seen = [:]
    unreadableGroups = []
    isFinished = false
  }

  /// Notes a message whose summary differs from the record's, after its entries were taken or refused.
  mutating func note(_ message: AccountMessage, _ record: AccountRecord, now: Timestamp) {
    let groups = Dictionary(grouping: message.sortedEntries) { $0.key.bytes[0] }
    for (group, entries) in groups.sorted(by: { $0.key < $1.key }) {
      for entry in entries { append(entry, known: record[entry.key]) }
      let hash: Digest = Blake2b.hash(arriving.bytes)
      guard message.groups.contains(hash) else { continue }
      let refusedHere = arriving.refused.map { RefusedEntry(entry: $0, refuser: .own) }
      let example = refusedHere ?? record.refusedEntry(in: group, except: arriving.commonKeys)
      seen[group] = example.map { (hash, $0) }
    }
    seen = seen.filter { message.groups.contains($0.value.hash) && record.hashes[$0.key] != $0.value.hash }
    isFinished = false
    let unseen = message.groups.subtracting(record.hashes.values).subtracting(seen.values.map(\.hash))
    // Each unreadable entry explains one hash that the others do not add up to.
    if unseen.count <= message.unreadableEntries.count { unreadableGroups = unseen }
    guard unseen.isSubset(of: unreadableGroups) else { return }

    let numbers = Set(record.hashes.filter { !message.groups.contains($0.value) }.keys).union(seen.keys)
    let differing = Set(numbers.map(Group.numbered)).union(unseen.isEmpty ? [] : [.unreadable])
    let lasting = lastingGroup(among: differing, now: now)
    isFinished = lasting != nil
    refusedEntry =
      switch lasting {
      case .numbered(let group): seen[group]?.example ?? record.refusedEntry(in: group, except: [])
      case .unreadable: .unreadable
      case nil: nil
      }
  }

  private mutating func append(_ entry: AccountEntry, known: AccountEntry?) {
    let key = entry.key
    let continuesGroup = arriving.lastKey.map { $0 < key && $0.bytes[0] == key.bytes[0] } ?? false
    if !continuesGroup || arriving.bytes.count > Self.maximumGroupBytes { arriving = ArrivingGroup() }
    let bytes = entry.comparedBytes
    arriving.lastKey = key
    arriving.bytes += bytes
    if known?.comparedBytes == bytes {
      arriving.commonKeys.insert(key)
    } else if known == nil || known?.merged(with: entry) != nil {
      arriving.refused = entry
    }
  }

  /// A group that has differed for long enough; nil if there is none yet.
  private mutating func lastingGroup(among differing: Set<Group>, now: Timestamp) -> Group? {
    let continued = difference.flatMap { $0.groups.isDisjoint(with: differing) ? nil : $0 }
    var present = continued ?? Difference(since: now, groups: differing)
    present.groups.formIntersection(differing)
    present.messages += 1
    difference = present
    let hasLasted = present.messages >= Self.threshold.messages && now >= present.since + Self.threshold.duration
    return hasLasted ? present.groups.min() : nil
  }
}

extension AccountRecord {
  /// An entry of a group that the other node lacks, if it has only some keys of that group.
  fileprivate func refusedEntry(in group: UInt8, except commonKeys: Set<Digest>) -> RefusedEntry? {
    let missing = sortedEntries(in: group).first { !commonKeys.contains($0.key) }
    return missing.map { RefusedEntry(entry: $0.value, refuser: .other) }
  }
}
