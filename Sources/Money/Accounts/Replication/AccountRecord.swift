import Channels
import Invoicing
import NodeCrypto
import Payments
import Settlement

/// All that two owners have signed about money, under any of their keys. Records merge like a maximum.
///
/// Entries are grouped by the first byte of their keys. Two nodes compare a hash of each group and send only the groups
/// that differ, so a comparison costs little however long the history is.
struct AccountRecord: Sendable {
  /// What a message tells of its sender's whole record.
  struct Summary: Hashable, Sendable {
    let conditions: [NodeID: Signed<Conditions>]
    let groups: Set<Digest>
  }

  /// The latest conditions of the two present keys, by their author.
  private(set) var conditions: [NodeID: Signed<Conditions>] = [:]
  /// The payments that wait for a second signature.
  private(set) var waitingPayments: [Digest: Payment] = [:]
  /// The invoices and credit notes of both owners.
  private(set) var invoices: [Invoice] = []
  /// The size of those documents, by the key that has signed them.
  private(set) var invoiceBytes: [NodeID: Int] = [:]
  /// The channels for which there are vouchers.
  private(set) var channels: [ChannelID: Channel] = [:]
  private(set) var voucherCount = 0
  private(set) var receiptCount = 0
  private(set) var chargeCount = 0
  private(set) var correctionCount = 0
  private(set) var hasAgreedPayment = false

  private var groups: [UInt8: [Digest: AccountEntry]] = [:]
  /// The hashes of the groups, as of the last ``summary()``.
  private(set) var hashes: [UInt8: Digest] = [:]
  private var changedGroups: Set<UInt8> = []

  subscript(key: Digest) -> AccountEntry? { groups[key.bytes[0]]?[key] }

  /// Whether the two have traded, so that there is something to correct. Signer and receiver must agree on this rule.
  var allowsCorrections: Bool { chargeCount > 0 }

  /// All entries, by ascending keys.
  var entries: [AccountEntry] { groups.keys.sorted().flatMap(sortedEntries(in:)).map(\.value) }

  /// - Returns: whether the conditions are later than the known ones.
  mutating func insert(_ signed: Signed<Conditions>) -> Bool {
    if let known = conditions[signed.signer] {
      let isLater = known.statement.time < signed.statement.time
      let winsTie = known.statement.time == signed.statement.time && known.bytes.lexicographicallyPrecedes(signed.bytes)
      guard isLater || winsTie else { return false }
    }
    conditions[signed.signer] = signed
    return true
  }

  /// - Returns: the version that counts now; nil when the entry adds nothing.
  mutating func insert(_ entry: AccountEntry) -> AccountEntry? {
    let key = entry.key
    let known = self[key]
    guard let merged = known == nil ? entry : known?.merged(with: entry) else { return nil }
    groups[key.bytes[0], default: [:]][key] = merged
    changedGroups.insert(key.bytes[0])
    if known == nil, merged.charge != nil { chargeCount += 1 }
    if known == nil, let channel = merged.voucher?.statement.channel {
      channels[channel.id] = channel
      voucherCount += 1
    }
    if known == nil, case .deposit = merged { receiptCount += 1 }
    if case .invoice(let signed) = merged {
      invoices.append(signed.statement)
      invoiceBytes[signed.signer, default: 0] += signed.bytes.count
    }
    if let signed = merged.payment {
      waitingPayments[key] = signed.state == .claimed ? signed.payment : nil
      hasAgreedPayment = hasAgreedPayment || signed.state == .agreed
      if known == nil, signed.payment.kind == .correction { correctionCount += 1 }
    }
    return merged
  }

  /// - Complexity: O(entries of the groups that have changed).
  mutating func summary() -> Summary {
    for group in changedGroups {
      let bytes = sortedEntries(in: group).flatMap(\.value.comparedBytes)
      hashes[group] = Blake2b.hash(bytes)
    }
    changedGroups = []
    return Summary(conditions: conditions, groups: Set(hashes.values))
  }

  /// The entries after a key in the groups that the other node does not have, by ascending keys. The hashes are those of
  /// the last ``summary()``.
  func entries(missingFrom theirs: Summary, after cursor: Digest?) -> some Sequence<AccountEntry> {
    let first = cursor?.bytes[0] ?? 0
    let differing = hashes.filter { $0.key >= first && !theirs.groups.contains($0.value) }.keys.sorted()
    return differing.lazy.flatMap { group in
      sortedEntries(in: group).filter { key, _ in cursor.map { $0 < key } ?? true }.map(\.value)
    }
  }

  func sortedEntries(in group: UInt8) -> [(key: Digest, value: AccountEntry)] {
    (groups[group] ?? [:]).sorted { $0.key < $1.key }
  }
}
