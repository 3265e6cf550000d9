import Market
import NodeCrypto
import Wire

/// Why a document between two nodes is invalid.
public enum DocumentError: FieldError, Equatable, CustomStringConvertible {
  /// More bytes than an honest node makes.
  case tooLong(Int, maximum: Int)
  /// Not a canonical encoding.
  case malformed(WireError)
  /// A field has a value that is not allowed.
  case invalidValue(InvalidValue)
  /// The node did not sign this statement on this market.
  case signature(role: String, NodeID, purpose: SigningDomain)
  /// The node that sent the document is not the other party.
  case stranger(NodeID, allowed: NodeID)
  /// The document is well formed, but this node cannot sign it; the sentence says why.
  case cannotSign(String)

  public var description: String {
    switch self {
    case .tooLong(let count, let maximum): "\(count) bytes; allowed: at most \(maximum)"
    case .malformed(let error): error.description
    case .invalidValue(let value): value.description
    case .signature(let role, let node, let purpose):
      "the \(role)'s signature is not valid for node \(node), this \(purpose) and this market"
    case .stranger(let node, let allowed): "the sender is \(node), but the other party is \(allowed)"
    case .cannotSign(let reason): reason
    }
  }
}
