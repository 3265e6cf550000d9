import NodeCrypto
import ProviderTerms
import Records
import Settlement
import Wire

/// A provider's statement that it has seen a deposit on the chain and takes vouchers up to it.
///
/// It tells the renter that it can buy. It also tells a provider that has lost its store which channels it had accepted,
/// whatever its payout address has become since.
public struct DepositReceipt: Signable {
  /// The purpose of the provider's signature.
  public static let domain = SigningDomain.deposit

  public let channel: ChannelID
  /// The renter's key when the receipt was signed.
  public let renter: NodeID
  /// The channel's balance in micro-units. A receipt for more replaces one for less.
  public let micros: Int64

  public init(channel: ChannelID, renter: NodeID, micros: Int64) {
    self.channel = channel
    self.renter = renter
    self.micros = micros
  }
}

extension DepositReceipt: WireCoded {
  /// The receipt as a message.
  public var wire: WireDepositReceipt {
    var wire = WireDepositReceipt()
    wire.channel = .init(channel.bytes)
    wire.renter = .init(renter.bytes)
    wire.micros = UInt64(micros)
    return wire
  }

  /// Reads a receipt.
  public init(wire: WireDepositReceipt) throws(DocumentError) {
    channel = try Field.word(wire.channel, "channel")
    renter = try Field.identifier(wire.renter, "renter")
    micros = try Field.number(wire.micros, "micros", 1...Asset.amounts.upperBound)
  }
}
