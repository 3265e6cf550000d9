import NodeCrypto
import Settlement
import Wire

/// A statement that several nodes sign, each in a role.
public protocol CosignedStatement: Signable, WireCoded {
  /// Who signs.
  associatedtype Role: Hashable, Sendable

  /// The roles in the order of their fields on the wire; at most three.
  static var roles: [Role] { get }

  /// The purpose of a role's signature.
  static func domain(of role: Role) -> SigningDomain

  /// Checks that a document with just these signatures can exist.
  func checkSigners(_ signers: Set<Role>) throws(DocumentError)

  /// Decides which of two versions of a document counts: the one with the greater rank, compared element by element.
  func rank(signers: Set<Role>) -> [UInt64]
}

extension CosignedStatement {
  /// By default, all roles sign for the same purpose.
  public static func domain(of role: Role) -> SigningDomain { domain }

  /// By default, the first role is the author, without which there is no document.
  public func checkSigners(_ signers: Set<Role>) throws(DocumentError) {
    guard let author = Self.roles.first, !signers.contains(author) else { return }
    throw .field("\(author)_signature", value: "0 bytes", allowed: "64 bytes")
  }
}

/// A statement with the signatures that it has so far.
///
/// Documents are totally ordered, so a record that keeps the greatest one merges the same way in any order. It is an
/// immutable class because the ledger holds many records, each with room for several documents.
public final class Cosigned<Statement: CosignedStatement>: Sendable {
  /// What it says.
  public let statement: Statement
  private let bytes: [UInt8]
  private let signatures: [Statement.Role: Signature]

  private init(_ statement: Statement, bytes: [UInt8], signatures: [Statement.Role: Signature]) {
    self.statement = statement
    self.bytes = bytes
    self.signatures = signatures
  }

  /// A statement with its first signature.
  public convenience init(_ statement: Statement, by signer: Identity, as role: Statement.Role, network: NetworkID) {
    let bytes = statement.encoded()
    let signature = signer.sign(bytes, domain: Statement.domain(of: role), network: network)
    self.init(statement, bytes: bytes, signatures: [role: signature])
  }

  /// The roles that have signed.
  public var signers: Set<Statement.Role> { Set(signatures.keys) }

  public func isSigned(by role: Statement.Role) -> Bool { signatures[role] != nil }

  /// The same statement with one more signature.
  public func countersigned(by signer: Identity, as role: Statement.Role, network: NetworkID) -> Cosigned {
    var extended = signatures
    extended[role] = signer.sign(bytes, domain: Statement.domain(of: role), network: network)
    return Cosigned(statement, bytes: bytes, signatures: extended)
  }

  /// The same statement without a role's signature.
  public func removingSignature(of role: Statement.Role) -> Cosigned {
    Cosigned(statement, bytes: bytes, signatures: signatures.filter { $0.key != role })
  }

  /// Verifies each signature against the node that has its role.
  ///
  /// - Complexity: one Ed25519 verification for each signature.
  public func verifySignatures(network: NetworkID, node: (Statement.Role) -> NodeID) throws(DocumentError) {
    for role in Statement.roles {
      guard let signature = signatures[role] else { continue }
      let domain = Statement.domain(of: role)
      guard signature.isValid(over: bytes, by: node(role), domain: domain, network) else {
        throw .signature(role: "\(role)", node(role), purpose: domain)
      }
    }
  }
}

extension Cosigned: WireCoded {
  /// The statement's bytes and the signatures, in the order of the roles.
  public var wire: WireCosigned {
    var wire = WireCosigned()
    wire.statement = .init(bytes)
    let fields = [\WireCosigned.firstSignature, \.secondSignature, \.thirdSignature]
    for (role, field) in zip(Statement.roles, fields) {
      wire[keyPath: field] = .init(signatures[role]?.bytes ?? [])
    }
    return wire
  }

  /// Reads a document. Its signatures are not verified.
  public convenience init(wire: WireCosigned) throws(DocumentError) {
    let statement = try Statement(decoding: wire.statement)
    let fields = [wire.firstSignature, wire.secondSignature, wire.thirdSignature]
    var signatures: [Statement.Role: Signature] = [:]
    for (index, field) in fields.enumerated() where !field.isEmpty {
      guard index < Statement.roles.count else {
        throw .field("signature \(index + 1)", value: "given", allowed: "at most \(Statement.roles.count) signatures")
      }
      let role = Statement.roles[index]
      signatures[role] = try Field.signature(field, "\(role)_signature")
    }
    try statement.checkSigners(Set(signatures.keys))
    self.init(statement, bytes: Array(wire.statement), signatures: signatures)
  }
}

// Texts that look the same can be different bytes, so the bytes are compared.
extension Cosigned: Hashable, Comparable {
  /// Whether bytes and signatures are the same.
  public static func == (left: Cosigned, right: Cosigned) -> Bool {
    left === right || (left.bytes == right.bytes && left.signatures == right.signatures)
  }

  /// Adds the bytes.
  public func hash(into hasher: inout Hasher) { hasher.combine(bytes) }

  /// Orders by rank, and by the encoding where the ranks are equal.
  public static func < (left: Cosigned, right: Cosigned) -> Bool {
    guard left != right else { return false }
    let leftRank = left.statement.rank(signers: left.signers)
    let rightRank = right.statement.rank(signers: right.signers)
    guard leftRank == rightRank else { return leftRank.lexicographicallyPrecedes(rightRank) }
    return left.encoded().lexicographicallyPrecedes(right.encoded())
  }
}
