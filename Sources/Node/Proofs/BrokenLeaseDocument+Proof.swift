import Foundation
import Market
import NodeAPI
import NodeCrypto
import Profiles
import Records

extension BrokenLeaseDocument {
  package init(_ proof: BrokenLease, network: NetworkID) {
    self.init(network: network.hex, proof: Data(proof.bulletin.bytes).base64EncodedString(), decoded: Decoded(proof))
  }

  /// Checks the document by its own content: both signatures, and that `decoded` is what they sign.
  func verify() throws(DocumentError) -> Decoded {
    guard format == Self.format else { throw .field("format", value: format.excerpt, allowed: Self.format) }
    guard let network = NetworkID(hex: network) else {
      throw .field("network", value: network.excerpt, allowed: "64 hexadecimal digits")
    }
    guard let bytes = Data(base64Encoded: proof) else {
      throw .field("proof", value: "\(proof.utf8.count) characters", allowed: "base64")
    }
    let content = try BulletinContent(decoding: Array(bytes))
    guard case .brokenLease(let lease) = content else {
      throw .field("proof", value: "a profile", allowed: "the proof of a broken lease")
    }
    try content.verify(network: network)
    let signed = Decoded(lease)
    guard decoded == signed else { throw .field("decoded", value: "changed", allowed: "what the proof says") }
    return signed
  }
}

extension BrokenLeaseDocument.Decoded {
  fileprivate init(_ proof: BrokenLease) {
    let end = proof.signedEnd.end
    self.init(
      trade: end.trade.hex, provider: proof.terms.provider.hex, renter: proof.terms.buyer.hex,
      gpuClass: proof.terms.gpuClass, gpus: Int64(proof.terms.gpus), endedMs: end.time,
      reason: proof.reasonText)
  }
}
