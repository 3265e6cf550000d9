import EVM
import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement
import WalletKeys
import Wire

/// A renter's permission to take a running total out of a channel. A voucher for a higher total replaces a lower one.
///
/// It has two signatures. The wallet's is the one that the contract checks. The node's, around the whole voucher, puts it
/// into an account and dates it.
public struct Voucher: Signable {
  /// The purpose of the node's signature.
  public static let domain = SigningDomain.voucher

  /// The channel that pays.
  public let channel: Channel
  /// The provider's key when the voucher was signed.
  public let provider: NodeID
  /// All that the channel has paid, in micro-units.
  public let totalMicros: Int64
  /// The channel's balance as the renter has seen it. A higher figure tells the provider to look at the chain.
  public let depositMicros: Int64
  /// The wallet's signature of the total.
  public let signature: [UInt8]
  /// When it was signed.
  public let time: Timestamp

  /// Signs a total with the channel's wallet.
  public init(
    channel: Channel, provider: NodeID, totalMicros: Int64, depositMicros: Int64, time: Timestamp, key: WalletKey
  ) {
    self.channel = channel
    self.provider = provider
    self.totalMicros = totalMicros
    self.depositMicros = depositMicros
    self.time = time
    signature = ContractSignature.sign(Escrow.voucherDigest(channel, totalMicros: totalMicros), with: key)
  }

  /// Checks that the contract would accept the wallet's signature.
  public func verifyWalletSignature() throws(DocumentError) {
    let digest = Escrow.voucherDigest(channel, totalMicros: totalMicros)
    guard ContractSignature.signer(of: digest, signature) == channel.payer else {
      throw .field("the voucher's signature", value: "invalid", allowed: "one by \(channel.payer)")
    }
  }
}

extension Voucher: WireCoded {
  /// The voucher as a message.
  public var wire: WireVoucher {
    var wire = WireVoucher()
    wire.channel = channel.wire
    wire.provider = .init(provider.bytes)
    wire.totalMicros = UInt64(totalMicros)
    wire.depositMicros = UInt64(depositMicros)
    wire.signature = .init(signature)
    wire.timeMs = time.wire
    return wire
  }

  /// Reads a voucher. The wallet's signature is not verified.
  public init(wire: WireVoucher) throws(DocumentError) {
    channel = try Channel(wire: wire.channel)
    provider = try Field.identifier(wire.provider, "provider")
    depositMicros = try Field.number(wire.depositMicros, "deposit_micros", Asset.amounts)
    totalMicros = try Field.number(wire.totalMicros, "total_micros", 0...depositMicros)
    signature = try Field.walletSignature(wire.signature)
    time = try Field.time(wire.timeMs)
  }
}
