import EVM
import Market
import ProviderTerms
import Records
import WalletKeys
import Wire

/// A deposit that a renter has signed, and that anybody can submit. It can move the tokens only into its channel.
public struct DepositAuthorization: Hashable, Codable, Sendable {
  /// Above every nonce, which is the serial of a deposit that the wallet submits itself.
  private static let firstSerial: Int64 = 1 << 54

  /// Where the tokens go.
  public let channel: Channel
  /// How many.
  public let micros: Int64
  /// The channel's balance before it.
  public let balanceMicros: Int64
  /// When the token stops accepting it, by the chain's clock.
  @StoredTime public private(set) var expiry: Timestamp
  let signature: [UInt8]

  init(
    _ micros: Int64, into channel: Channel, holding balanceMicros: Int64, expiry: Timestamp, token: TypedDataDomain,
    key: WalletKey
  ) {
    self.channel = channel
    self.micros = micros
    self.balanceMicros = balanceMicros
    self.expiry = expiry
    signature = Escrow.authorize(
      micros, into: channel, serial: Self.firstSerial + balanceMicros, validBefore: expiry, token: token, key: key)
  }

  /// A renter that decides twice from the same balance signs the same serial, so only one of the deposits is made.
  var serial: Int64 { Self.firstSerial + balanceMicros }

  /// What the token remembers once it has been used.
  public var nonce: Word { Escrow.authorizationNonce(of: channel, serial: serial) }
}

extension DepositAuthorization: WireCoded {
  /// The authorization as a message.
  public var wire: WireDepositAuthorization {
    var wire = WireDepositAuthorization()
    wire.channel = channel.wire
    wire.micros = UInt64(micros)
    wire.balanceMicros = UInt64(balanceMicros)
    wire.expiryMs = expiry.wire
    wire.signature = .init(signature)
    return wire
  }

  /// Reads an authorization. The token verifies its signature.
  public init(wire: WireDepositAuthorization) throws(DocumentError) {
    channel = try Channel(wire: wire.channel)
    micros = try Field.number(wire.micros, "micros", 1...Asset.amounts.upperBound)
    balanceMicros = try Field.number(wire.balanceMicros, "balance_micros", Asset.amounts)
    expiry = try Field.time(wire.expiryMs, "expiry_ms")
    signature = try Field.walletSignature(wire.signature)
  }
}
