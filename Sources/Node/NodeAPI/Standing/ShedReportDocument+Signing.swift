import NodeCrypto

extension ShedReportDocument {
  package static let formatName = "p2pnode-shed-v1"
  /// What stands for a sensor where there is none.
  package static let estimate = "board power"

  package func signed(by identity: Identity, network: NetworkID) throws -> ShedReportDocument {
    var report = self
    (report.node, report.network) = (identity.nodeID.hex, network.hex)
    report.signature = identity.sign(try report.statement.signedBytes(), domain: .shed, network: network).hex
    return report
  }

  /// The outlook is a forecast for the owner. Leaving it out lets earlier versions verify a report that has one.
  private var statement: ShedReportDocument {
    var statement = self
    statement.outlook = nil
    return statement
  }

  /// Whether the node that it names has signed all of it but the outlook.
  package var isSigned: Bool {
    guard format == Self.formatName, let network = NetworkID(hex: network), let node = NodeID(hex: node),
      let signature = signature.flatMap({ Signature(hex: $0) })
    else { return false }
    guard let key = try? VerifyingKey(node), let bytes = try? statement.signedBytes() else { return false }
    return key.isValid(signature, over: bytes, domain: .shed, network: network)
  }
}
