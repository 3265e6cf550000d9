import Records
import Wire

/// What one node tells another about paying the gas of a renter that has none.
public struct Sponsorship: Hashable, Sendable {
  /// The most refunds that are asked for at a time.
  public static let maximumRefunds = 16

  /// Whether the sender would submit the receiver's deposits.
  public var paysGas = false
  /// The deposit that the receiver is asked to submit.
  public var deposit: DepositAuthorization?
  /// The channels that the receiver is asked to refund.
  public var refunds: [ChannelID] = []

  /// Neither an offer nor a request.
  public init() {}

  /// Whether the receiver is asked to do something.
  public var hasRequests: Bool { deposit != nil || !refunds.isEmpty }
}

extension Sponsorship: WireCoded {
  /// The same as a message.
  public var wire: WireSponsorship {
    var wire = WireSponsorship()
    wire.paysGas = paysGas
    if let deposit { wire.deposit = deposit.wire }
    wire.refunds = refunds.map { .init($0.bytes) }
    return wire
  }

  /// Reads a message.
  public init(wire: WireSponsorship) throws(DocumentError) {
    guard wire.refunds.count <= Self.maximumRefunds else {
      throw .field("refunds", value: "\(wire.refunds.count) channels", allowed: "at most \(Self.maximumRefunds)")
    }
    paysGas = wire.paysGas
    deposit = wire.hasDeposit ? try DepositAuthorization(wire: wire.deposit) : nil
    for id in wire.refunds { refunds.append(try Field.word(id, "refunds")) }
  }
}
