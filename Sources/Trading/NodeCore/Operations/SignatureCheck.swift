import Gossip
import NodeCrypto
import Settlement

/// One signature to check.
public struct SignatureCheck: Hashable, Sendable {
  /// The signer.
  public let node: NodeID
  /// What was signed, without the prefix and the network's id.
  public let message: [UInt8]
  public let signature: Signature
  /// The purpose of the signature.
  public let domain: SigningDomain

  public init(node: NodeID, message: [UInt8], signature: Signature, domain: SigningDomain) {
    self.node = node
    self.message = message
    self.signature = signature
    self.domain = domain
  }
}

extension OperationCodec {
  /// All signatures in an entry, its own first. They have to be valid before the entry counts.
  public static func signatureChecks(of entry: SignedEntry, operations: [Operation]) -> [SignatureCheck] {
    var checks = [
      SignatureCheck(node: entry.author, message: entry.bytes, signature: entry.signature, domain: .entry)
    ]
    func add<Statement: Signable>(_ signed: Signed<Statement>) {
      checks.append(
        SignatureCheck(
          node: signed.signer, message: signed.bytes, signature: signed.signature, domain: Statement.domain))
    }
    for operation in operations {
      switch operation {
      case .propose(let terms): add(terms)
      case .purchase(let legs): for terms in legs { add(terms) }
      case .confirm(let confirmation, let acceptances):
        add(confirmation)
        for acceptance in acceptances { add(acceptance) }
      case .settle(_, let confirmation): add(confirmation)
      case .accept(let terms, let acceptance):
        add(terms)
        add(acceptance)
      case .receipt(let acceptance): add(acceptance)
      case .checkpoint(let part):
        for terms in part.items.proposals { add(terms) }
        for (terms, acceptance) in part.items.accepts + part.items.holds {
          add(terms)
          add(acceptance)
        }
        for purchase in part.items.purchases {
          for terms in purchase.legs { add(terms) }
          guard let confirmed = purchase.confirmed else { continue }
          add(confirmed.confirmation)
          for acceptance in confirmed.acceptances { add(acceptance) }
        }
      case .rotate(let handover): add(handover)
      case .place, .cancel, .amend, .reject, .release, .withdraw, .free, .unknown: break
      }
    }
    return checks
  }
}
