import NodeCrypto

extension ShedReportDocument {
  package static let formatName = "p2pnode-shed-v1"
  /// What stands for a sensor where there is none.
  package static let estimate = "board power"

  package func signed(by identity: Identity, network: NetworkID) throws -> ShedReportDocument {
    var report = self
    (report.node, report.network) = (identity.nodeID.hex, network.hex)
    report.signature = identity.sign(try report.signedBytes(), domain: .shed, network: network).hex
    return report
  }

  /// Whether the node that it names has signed all of it.
  package var isSigned: Bool {
    guard format == Self.formatName, let network = NetworkID(hex: network), let node = NodeID(hex: node),
      let signature = signature.flatMap({ Signature(hex: $0) })
    else { return false }
    return (try? VerifyingKey(node).isValid(signature, over: signedBytes(), domain: .shed, network: network)) == true
  }
}
