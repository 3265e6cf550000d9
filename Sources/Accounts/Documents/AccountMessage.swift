import Leases
import NodeCrypto
import Settlement
import Wire

/// What two nodes have signed about money, apart from readings. Records merge like a maximum, as those of leases do.
public struct AccountRecord: Hashable, Sendable {
  /// The latest conditions by their author.
  private(set) var conditions: [NodeID: Signed<Conditions>] = [:]
  /// By ``Payment/key``.
  private(set) var payments: [Digest: SignedPayment] = [:]

  mutating func insert(_ other: Signed<Conditions>) {
    if let known = conditions[other.signer] {
      let (old, new) = (known.statement.time, other.statement.time)
      guard old < new || old == new && known.bytes.lexicographicallyPrecedes(other.bytes) else { return }
    }
    conditions[other.signer] = other
  }

  mutating func insert(_ other: SignedPayment) {
    let key = other.payment.key
    payments[key] = max(payments[key] ?? other, other)
  }

  var sortedPayments: [SignedPayment] { payments.sorted { $0.key < $1.key }.map(\.value) }

  /// The payments in groups by the first byte of their keys, each with its hash. Nodes send only the groups that differ.
  var groups: [(hash: Digest, payments: [SignedPayment])] {
    Dictionary(grouping: payments.sorted { $0.key < $1.key }) { $0.key.bytes[0] }.sorted { $0.key < $1.key }.map {
      _, group in
      (Blake2b.hash(group.flatMap { $0.value.encoded() }), group.map(\.value))
    }
  }
}

/// A part of an account's record as it goes over the wire, or all of it as it is kept on disk.
public struct AccountMessage: Hashable, Sendable {
  /// Whether the receiver has to answer.
  var asks = false
  /// Whether the sender keeps this account, and the receiver is to keep it too.
  var isOpen = false
  /// Both nodes' conditions, and payments that the receiver may not have.
  public internal(set) var record = AccountRecord()
  /// The hashes of the groups of all the sender's payments.
  var groups: Set<Digest> = []

  /// The canonical encoding.
  public func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, asks ? 1 : 0)
    out.append(2, isOpen ? 1 : 0)
    for (_, conditions) in record.conditions.sorted(by: { $0.key < $1.key }) { out.append(3, conditions.encoded()) }
    for payment in record.sortedPayments { out.append(4, payment.encoded()) }
    for hash in groups.sorted() { out.append(5, hash.bytes) }
    return out.encoded
  }
}

extension AccountMessage {
  /// Reads a message; its signatures are not checked.
  public init(decoding bytes: [UInt8]) throws(DocumentError) {
    self = try bytes.withBytes { (memory) throws(DocumentError) in try AccountMessage(memory) }
  }

  private init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    (asks, isOpen) = (reader.bool(1), reader.bool(2))
    while let part = reader.message(3) { record.insert(try Signed<Conditions>(part)) }
    while let part = reader.message(4) { record.insert(try SignedPayment(part)) }
    while groups.count < 256, let part = reader.message(5) { groups.insert(try identifier(part, "groups")) }
    guard encoded().elementsEqual(bytes) else { throw .notCanonical("Account", bytes) }
  }
}
