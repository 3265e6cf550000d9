import Foundation
import Gossip
import Market
import NodeAPI
import NodeCore
import NodeCrypto

extension FraudProofDocument {
  /// The document of a proof from the network of `genesis`.
  package init(_ proof: FraudProof, genesis: Genesis) {
    self.init(
      network: genesis.networkID.hex, genesis: Data(genesis.file).base64EncodedString(),
      proof: Data(proof.encoded()).base64EncodedString(), decoded: Decoded(proof))
  }

  /// Checks the document by its own content alone: that the genesis is the network's, that all signatures are valid,
  /// that the signed entries show a fraud of the stated kind, and that `decoded` matches them.
  func verify() throws(FraudFileError) -> Decoded {
    guard format == Self.format else { throw .field("format", value: format.excerpt, allowed: Self.format) }
    let file = try Self.base64(self.genesis, "genesis")
    let genesis: Genesis
    do { genesis = try Genesis(file: file) } catch { throw .genesis(error) }
    guard genesis.networkID.hex == network else {
      throw .field("network", value: network.excerpt, allowed: "\(genesis.networkID), the hash of the genesis")
    }
    let proof: FraudProof
    let bytes = try Self.base64(self.proof, "proof")
    do { proof = try FraudProof(decoding: bytes, maximumEntryBytes: genesis.limits.entryBytes) } catch {
      throw .proof(error)
    }
    for check in OperationCodec.signatureChecks(of: proof) {
      guard let key = try? VerifyingKey(check.node),
        key.isValid(check.signature, over: check.message, domain: check.domain, network: genesis.networkID)
      else { throw .signature(check.node) }
    }
    switch OperationCodec(genesis: genesis).verdict(on: proof) {
    case .valid: break
    case .invalid: throw .showsNothing(proof.kind)
    case .unknown: throw .laterVersion
    }
    let signed = Decoded(proof)
    guard decoded == signed else {
      throw .field("decoded", value: "\(decoded)".excerpt, allowed: "\(signed), as signed")
    }
    return signed
  }

  private static func base64(_ text: String, _ name: String) throws(FraudFileError) -> [UInt8] {
    guard let data = Data(base64Encoded: text), data.base64EncodedString() == text else {
      throw .field(name, value: "\(text.utf8.count) characters", allowed: "canonical base64")
    }
    return Array(data)
  }
}

extension FraudProofDocument.Decoded {
  init(_ proof: FraudProof) {
    self.init(
      author: proof.author.hex, kind: proof.kind.name, sequence: proof.sequence,
      timeMs: proof.entries[proof.entries.count - 1].time, entries: proof.entries.count)
  }
}

/// Why a document is not a valid proof of fraud.
enum FraudFileError: FieldError, Equatable, CustomStringConvertible {
  /// A field has a value that is not allowed.
  case invalidValue(InvalidValue)
  /// Invalid genesis.
  case genesis(GenesisError)
  /// Invalid bytes in `proof`.
  case proof(FraudProofError)
  /// A signature is not the author's in this market.
  case signature(NodeID)
  /// The signatures are valid, but the entries show no fraud.
  case showsNothing(FraudKind)
  /// The entries have parts that only a later version reads.
  case laterVersion

  var description: String {
    switch self {
    case .invalidValue(let value): value.description
    case .genesis(let error): "genesis: \(error)"
    case .proof(let error): error.description
    case .signature(let node): "a signature is not valid for node \(node) in this market"
    case .showsNothing(let kind): "the signed entries do not prove fraud of the kind \(kind.name)"
    case .laterVersion: "the signed entries have parts that this version cannot read; update p2pnode to check the proof"
    }
  }
}
