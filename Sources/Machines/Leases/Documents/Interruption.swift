import Market
import NodeCrypto
import ProviderTerms
import Records
import Wire

/// The provider's notice that it takes back the GPUs of an interruptible lease.
public struct Interruption: CosignedStatement {
  /// The purpose of the provider's signature.
  public static let domain = SigningDomain.interruption
  /// The renter has agreed in the terms.
  public static let roles: [Party] = [.provider]

  public let trade: TradeID
  /// From the notice until the machine stops. It is not billed, and may reach into the lease's extensions.
  public let period: Period

  init(trade: TradeID, period: Period) {
    self.trade = trade
    self.period = period
  }

  /// Reads a notice.
  public init(wire: WireInterruption) throws(DocumentError) {
    guard wire.hasPeriod else { throw .field("period", value: "missing", allowed: "there") }
    trade = try Field.identifier(wire.trade, "trade")
    period = try Period(wire: wire.period)
  }

  /// The notice as a message.
  public var wire: WireInterruption {
    var wire = WireInterruption()
    wire.trade = .init(trade.bytes)
    wire.period = period.wire
    return wire
  }

  /// The earlier of two notices counts, because the renter may have acted on it.
  public func rank(signers: Set<Party>) -> [UInt64] { [.max - period.since.wire] }
}

/// A notice with the provider's signature.
public typealias SignedInterruption = Cosigned<Interruption>

extension Cosigned<Interruption> {
  /// Checks that this belongs to the sale and gives the notice that was sold, and the signature.
  func verify(_ sale: Sale, network: NetworkID) throws(DocumentError) {
    try sale.checkTrade(statement.trade)
    guard let notice = sale.terms.notice else {
      throw .field("interruption", value: "given", allowed: "none in a firm lease")
    }
    let given = statement.period.duration
    guard given >= notice.duration else {
      throw .field("period", value: "\(given) ms", allowed: "at least \(notice.duration) ms")
    }
    try verifySignatures(network: network, node: sale.node)
  }
}

extension LeaseRecord {
  /// From the notice of an interruption until the machine stops; nil without one.
  public var noticePeriod: Period? { interruption?.statement.period }

  /// Whether the provider has given notice, or has taken back hours that needed none.
  public var isInterrupted: Bool { interruption != nil || interruptedEnd != nil }

  var interruptedEnd: End? { ends.first { $0.end.reason == .interrupted }?.end }

  /// Whether an end is an interruption with proper notice, which breaks no promise. A provider that has cut the notice
  /// short has billed time within it.
  public func isProperInterruption(_ end: End, of sale: Sale) -> Bool {
    guard end.reason == .interrupted, let notice = sale.terms.notice else { return false }
    return (reading?.time ?? .zero) + notice.duration <= end.time
  }
}
