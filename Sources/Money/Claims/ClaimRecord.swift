import NodeCrypto
import Records
import Settlement
import Wire

/// Something that is signed about a claim.
public enum ClaimRecord: Hashable, Sendable {
  case claim(Signed<Claim>)
  case instruction(Signed<ClaimInstruction>)
  case status(Signed<ClaimStatus>)
  case posting(Signed<ClaimPosting>)
  case statement(Signed<ShareStatement>)

  /// The claim that it is about.
  public var claim: ClaimID {
    switch self {
    case .claim(let signed): Blake2b.hash(signed.bytes)
    case .instruction(let signed): signed.statement.claim
    case .status(let signed): signed.statement.claim
    case .posting(let signed): signed.statement.claim
    case .statement(let signed): signed.statement.claim
    }
  }

  /// Who has signed it.
  public var signer: NodeID {
    switch self {
    case .claim(let signed): signed.signer
    case .instruction(let signed): signed.signer
    case .status(let signed): signed.signer
    case .posting(let signed): signed.signer
    case .statement(let signed): signed.signer
    }
  }

  /// Documents with the same key are versions of each other.
  package var key: Digest {
    let subject: [UInt8] =
      switch self {
      case .claim: [1]
      case .instruction(let signed): [2, signed.statement.action.kind.rawValue] + signed.signer.bytes
      case .status: [3]
      case .posting(let signed): [4] + signed.statement.id.bytes
      case .statement(let signed): [5] + signed.statement.party.bytes + signed.statement.month.description.utf8
      }
    return Blake2b.hash(claim.bytes + subject)
  }

  /// Whether it counts instead of another version. The bytes decide between equal ranks.
  package func supersedes(_ other: ClaimRecord) -> Bool {
    guard rank == other.rank else { return other.rank.lexicographicallyPrecedes(rank) }
    return self != other && other.wire.encoded().lexicographicallyPrecedes(wire.encoded())
  }

  private var rank: [Int64] {
    switch self {
    case .claim: []
    case .instruction(let signed): [signed.statement.time.milliseconds]
    case .status(let signed): signed.statement.rank
    case .posting(let signed): signed.statement.rank
    case .statement(let signed): [signed.statement.revision]
    }
  }

  /// Verifies its signatures. Whether the signer may sign it depends on the claim, and is not checked.
  public func verify(network: NetworkID) throws(DocumentError) {
    switch self {
    case .claim(let signed):
      let grantor = signed.statement.grantor
      guard signed.signer == grantor else { throw .signature(role: "grantor", grantor, purpose: .claim) }
      try signed.verifySignature(network: network)
    case .instruction(let signed): try signed.verifySignature(network: network)
    case .status(let signed): try signed.verifySignature(network: network)
    case .posting(let signed):
      try signed.verifySignature(network: network)
      try signed.statement.sale?.charge.verify(network: network, known: nil)
    case .statement(let signed): try signed.verifySignature(network: network)
    }
  }
}

extension ClaimRecord: WireCoded {
  /// The document as an entry that names no account.
  public var wire: WireClaimEntry {
    var wire = WireClaimEntry()
    switch self {
    case .claim(let signed): wire.claim = signed.wire
    case .instruction(let signed): wire.instruction = signed.wire
    case .status(let signed): wire.status = signed.wire
    case .posting(let signed): wire.posting = signed.wire
    case .statement(let signed): wire.statement = signed.wire
    }
    return wire
  }

  /// Reads the document of an entry. Its signatures are not verified.
  public init(wire: WireClaimEntry) throws(DocumentError) {
    switch wire.document {
    case .claim(let part)?: self = .claim(try Signed(wire: part))
    case .instruction(let part)?: self = .instruction(try Signed(wire: part))
    case .status(let part)?: self = .status(try Signed(wire: part))
    case .posting(let part)?: self = .posting(try Signed(wire: part))
    case .statement(let part)?: self = .statement(try Signed(wire: part))
    case nil: throw .field("document", value: "empty", allowed: "one of the known kinds")
    }
  }
}

/// A document in the account between a claim's provider and one of its parties.
///
/// The provider copies a claim and its status into the account with each party, so the parties of a pledge never have to
/// reach each other.
public struct ClaimEntry: Sendable {
  package let provider: NodeID
  package let party: NodeID
  package let document: ClaimRecord

  package init(provider: NodeID, party: NodeID, document: ClaimRecord) {
    self.provider = provider
    self.party = party
    self.document = document
  }

  package var key: Digest { Blake2b.hash(Array("claim".utf8) + party.bytes + document.key.bytes) }
}

extension ClaimEntry: WireCoded {
  /// The entry as a message.
  public var wire: WireClaimEntry {
    var wire = document.wire
    wire.provider = .init(provider.bytes)
    wire.party = .init(party.bytes)
    return wire
  }

  /// Reads an entry. Its signatures are not verified.
  public init(wire: WireClaimEntry) throws(DocumentError) {
    provider = try Field.identifier(wire.provider, "provider")
    party = try Field.identifier(wire.party, "party")
    document = try ClaimRecord(wire: wire)
  }
}
