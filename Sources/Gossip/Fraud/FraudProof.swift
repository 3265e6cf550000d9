import NodeCrypto
import Wire

/// The kinds of fraud that an author's own signatures can prove.
public enum FraudKind: UInt8, CaseIterable, Hashable, Sendable {
  /// It signed two entries at one sequence.
  case fork = 1
  /// It signed an entry with a time before that of the entry which it follows.
  case backdated = 2
  /// It signed an acceptance that names an entry of its feed, and the entry does not contain it.
  case phantomAccept = 3
  /// It signed a confirmation that names an entry of its feed, and the entry does not contain it.
  case phantomConfirm = 4
  /// It sold more of an order of its own than there was.
  case overfill = 5
  /// It signed a checkpoint that states less of an order as taken than it had sold by earlier accepts.
  case falseCheckpoint = 6
}

/// What checking a proof of fraud has found.
public enum ProofVerdict: String, Sendable {
  /// It proves its fraud.
  case valid
  /// No version takes it for a proof.
  case invalid
  /// It may depend on what only a later version reads. Neither its author nor its sender is blamed.
  case unknown
}

/// Signed bytes that no honest author signs. Anybody can check a proof with the market's genesis alone, and it freezes
/// the author's feed on every node.
///
/// | kind | entries | statement |
/// |---|---|---|
/// | fork | the two, the one with the smaller id first | - |
/// | backdated | an entry and the one that follows it | - |
/// | phantom accept, phantom confirm | the one that the statement names | the acceptance or confirmation |
/// | overfill | the feed without a gap from the entry that places the order, or from a checkpoint, through the one that takes too much | - |
/// | false checkpoint | all parts of it without a gap, then entries before it with the accepts, ascending | - |
public struct FraudProof: Sendable {
  /// What it proves.
  public let kind: FraudKind
  /// The author's entries; at least one.
  public let entries: [SignedEntry]
  /// What the author signed outside of its feed, as it was signed.
  public let statement: SignedBytes?

  /// The longest encoding in bytes. An overfill that needs a longer proof is not proven.
  public static let maximumBytes = 512 << 10
  /// The most entries with accepts in the proof of a false checkpoint: each has a signature to check.
  public static let maximumAccepts = 64
  /// The longest statement in bytes.
  static let maximumStatementBytes = 4096

  /// A proof; nil when the parts do not have the shape of the kind. Signatures and operations are not checked.
  public init?(_ kind: FraudKind, entries: [SignedEntry], statement: SignedBytes? = nil) {
    guard let first = entries.first, entries.allSatisfy({ $0.author == first.author }) else { return nil }
    var entries = entries
    switch kind {
    case .fork:
      guard entries.count == 2, entries[0].sequence == entries[1].sequence, entries[0].id != entries[1].id else {
        return nil
      }
      entries.sort { $0.id < $1.id }
    case .backdated:
      guard entries.count == 2, entries[1].follows(entries[0]), entries[1].time < entries[0].time else { return nil }
    case .phantomAccept, .phantomConfirm:
      guard entries.count == 1 else { return nil }
    case .overfill:
      guard zip(entries, entries.dropFirst()).allSatisfy({ $1.follows($0) }) else { return nil }
    case .falseCheckpoint:
      let accepts = entries.drop { $0.sequence >= first.sequence }
      let parts = entries.prefix(entries.count - accepts.count)
      guard (1...Self.maximumAccepts).contains(accepts.count),
        zip(parts, parts.dropFirst()).allSatisfy({ $1.follows($0) }),
        zip(accepts, accepts.dropFirst()).allSatisfy({ $0.sequence < $1.sequence }),
        accepts.allSatisfy({ $0.sequence < first.sequence })
      else { return nil }
    }
    guard (statement != nil) == kind.hasStatement else { return nil }
    self.kind = kind
    self.entries = entries
    self.statement = statement
  }

  /// Two entries of one author at one sequence; nil when they do not contradict each other.
  public init?(_ one: SignedEntry, _ other: SignedEntry) { self.init(.fork, entries: [one, other]) }

  /// The author whose fraud it proves.
  public var author: NodeID { entries[0].author }

  /// The first sequence that it voids; all later ones are void, too.
  public var sequence: UInt64 { entries[kind == .falseCheckpoint ? 0 : entries.count - 1].sequence }

  /// The entries whose signatures have to be checked. Where the next entry names an entry as its predecessor, the next
  /// one's signature covers both.
  public var witnesses: [SignedEntry] {
    entries.indices.filter { $0 + 1 == entries.count || !entries[$0 + 1].follows(entries[$0]) }.map { entries[$0] }
  }

  // MARK: Encoding

  /// The canonical encoding: on the wire, where it is cut into pieces, and in files.
  public func encoded() -> [UInt8] {
    var out = WireFraudProof()
    out.kind = WireFraudKind(rawValue: Int(kind.rawValue)) ?? .unspecified
    out.entries = entries.map(\.wire)
    if let statement {
      out.statement = .init(statement.bytes)
      out.statementSignature = .init(statement.signature.bytes)
    }
    return out.encoded()
  }

  /// Reads a proof; signatures and operations are not checked.
  ///
  /// - Throws: ``FraudProofError`` when the bytes are too long, are not canonical, or do not have the shape of a proof.
  public init(decoding bytes: [UInt8], maximumEntryBytes: Int) throws(FraudProofError) {
    guard bytes.count <= Self.maximumBytes else { throw .tooLong(byteCount: bytes.count) }
    let wire: WireFraudProof
    do { wire = try WireFraudProof.decodeCanonical(bytes) } catch { throw .malformed(error) }
    var entries: [SignedEntry] = []
    for entry in wire.entries {
      do { entries.append(try SignedEntry(wire: entry, maximumBytes: maximumEntryBytes)) } catch { throw .entry(error) }
    }
    guard let kind = FraudKind(rawValue: UInt8(clamping: wire.kind.rawValue)) else {
      throw .kind(wire.kind.rawValue, author: entries.first?.author)
    }
    var statement: SignedBytes?
    if !wire.statement.isEmpty || !wire.statementSignature.isEmpty {
      guard let signature = Signature(bytes: wire.statementSignature),
        wire.statement.count <= Self.maximumStatementBytes
      else { throw .statement(byteCount: wire.statement.count, signature: wire.statementSignature.count) }
      statement = SignedBytes(bytes: Array(wire.statement), signature: signature)
    }
    guard let proof = FraudProof(kind, entries: entries, statement: statement),
      proof.entries.map(\.id) == entries.map(\.id)
    else { throw .shape(kind) }
    self = proof
  }
}

extension FraudKind {
  /// Whether such a proof contains something that the author signed outside of its feed.
  var hasStatement: Bool { self == .phantomAccept || self == .phantomConfirm }

  /// The kind's name, for people and programs.
  public var name: String {
    switch self {
    case .fork: "fork"
    case .backdated: "backdated"
    case .phantomAccept: "phantom-accept"
    case .phantomConfirm: "phantom-confirm"
    case .overfill: "overfill"
    case .falseCheckpoint: "false-checkpoint"
    }
  }
}

extension SignedEntry {
  /// Whether it names `other` as the entry before it.
  fileprivate func follows(_ other: SignedEntry) -> Bool { sequence == other.sequence + 1 && previous == other.id }
}

/// Why bytes are not a proof of fraud.
public enum FraudProofError: Error, Equatable, CustomStringConvertible {
  /// More bytes than a proof may have.
  case tooLong(byteCount: Int)
  /// Not the canonical encoding of a proof.
  case malformed(WireError)
  /// An unknown kind, and the author of its first entry.
  case kind(Int, author: NodeID?)
  /// One of its entries is invalid.
  case entry(EntryError)
  /// What the author signed outside of its feed is too long, or the signature has the wrong length.
  case statement(byteCount: Int, signature: Int)
  /// The entries or the statement do not fit the kind.
  case shape(FraudKind)

  public var description: String {
    switch self {
    case .tooLong(let count): "a proof of fraud of \(count) bytes; allowed: at most \(FraudProof.maximumBytes)"
    case .malformed(let error): "a proof of fraud: \(error)"
    case .kind(let value, _): "a proof of fraud of kind \(value); allowed: 1 to \(FraudKind.allCases.count)"
    case .entry(let error): "a proof of fraud: \(error)"
    case .statement(let count, let signature):
      "a statement of \(count) bytes with a signature of \(signature); allowed: at most "
        + "\(FraudProof.maximumStatementBytes) bytes and 64"
    case .shape(let kind): "entries that show no fraud of the kind \(kind.name)"
    }
  }
}

/// A fraud that was noticed, and which entries in the store are needed to prove it.
public enum FraudCase: Sendable {
  /// Another entry is stored at this one's position.
  case fork(SignedEntry)
  /// This one's time is before that of the entry which it follows.
  case backdated(SignedEntry)
  /// The entry at `sequence` of `author` may not contain what the statement says.
  case phantom(FraudKind, author: NodeID, sequence: UInt64, SignedBytes)
  /// From the entry at `from` through the one at `through` more of an order is taken than there is.
  case overfill(author: NodeID, from: UInt64, through: UInt64)
  /// The checkpoint from the entry at `from` through the one at `through` says less than the accepts in these entries.
  case falseCheckpoint(author: NodeID, from: UInt64, through: UInt64, accepts: [UInt64])

  /// The stored entries that are needed, in their order.
  public var stored: [FeedRange] {
    switch self {
    case .fork(let entry): [FeedRange(author: entry.author, from: entry.sequence, through: entry.sequence)]
    case .backdated(let entry): [FeedRange(author: entry.author, from: entry.sequence - 1, through: entry.sequence - 1)]
    case .phantom(_, let author, let sequence, _): [FeedRange(author: author, from: sequence, through: sequence)]
    case .overfill(let author, let from, let through): [FeedRange(author: author, from: from, through: through)]
    case .falseCheckpoint(let author, let from, let through, let accepts):
      [FeedRange(author: author, from: from, through: through)]
        + accepts.map { FeedRange(author: author, from: $0, through: $0) }
    }
  }

  /// The proof with the stored entries; nil when they do not prove it.
  public func proof(with entries: [SignedEntry]) -> FraudProof? {
    switch self {
    case .fork(let entry): FraudProof(.fork, entries: entries + [entry])
    case .backdated(let entry): FraudProof(.backdated, entries: entries + [entry])
    case .phantom(let kind, _, _, let statement): FraudProof(kind, entries: entries, statement: statement)
    case .overfill(_, let from, let through):
      entries.first?.sequence == from && entries.last?.sequence == through
        ? FraudProof(.overfill, entries: entries) : nil
    case .falseCheckpoint: FraudProof(.falseCheckpoint, entries: entries)
    }
  }
}
