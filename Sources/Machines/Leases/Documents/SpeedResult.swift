import Market
import NodeCrypto
import ProviderTerms
import Records
import Wire

/// What the renter's speed test has shown. The provider signs it too, whatever it says.
public struct SpeedResult: CosignedStatement {
  /// The purpose of the parties' signatures.
  public static let domain: SigningDomain = .speed
  /// The provider signs after the renter.
  public static let roles: [Party] = [.renter, .provider]

  public let trade: TradeID
  /// When the test ended.
  public let time: Timestamp
  /// What it has shown.
  public let report: SpeedReport

  /// The later test counts.
  public func rank(signers: Set<Party>) -> [UInt64] { [time.wire, UInt64(signers.count)] }
}

extension SpeedResult {
  /// The result as a message.
  public var wire: WireSpeedResult {
    var wire = WireSpeedResult()
    wire.trade = .init(trade.bytes)
    wire.timeMs = time.wire
    wire.verdict = UInt32(SpeedReport.Verdict.allCases.prefix { $0 != report.verdict }.count + 1)
    wire.found = report.found.wire
    wire.throttling = report.throttling
    return wire
  }

  /// Reads a result.
  public init(wire: WireSpeedResult) throws(DocumentError) {
    let verdicts = SpeedReport.Verdict.allCases
    let number = try Field.number(wire.verdict, "verdict", 1...Int64(verdicts.count))
    trade = try Field.identifier(wire.trade, "trade")
    time = try Field.time(wire.timeMs)
    report = SpeedReport(verdicts[Int(number) - 1], found: MachineSpeed(wire: wire.found), throttling: wire.throttling)
  }
}

extension Cosigned<SpeedResult> {
  /// Checks that this belongs to the sale, and the signatures.
  func verify(_ sale: Sale, network: NetworkID) throws(DocumentError) {
    try sale.checkTrade(statement.trade)
    try sale.checkUse(statement.time)
    try verifySignatures(network: network, node: sale.node)
  }
}
