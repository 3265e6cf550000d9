import Market
import Records
import Wire

/// A token on a chain. It has six decimals, and one of its units counts as one unit of the market's currency.
public struct Asset: Hashable, Codable, Sendable {
  /// The allowed ids of chains: what every JSON reader takes exactly.
  public static let chainIDs: ClosedRange<Int64> = 1...(1 << 53)
  /// The allowed amounts in micro-units.
  public static let amounts: ClosedRange<Int64> = 0...(1 << 53)

  /// The chain's id.
  public let chainID: Int64
  /// The token's contract.
  public let token: EVMAddress

  public init(chainID: Int64, token: EVMAddress) {
    self.chainID = chainID
    self.token = token
  }
}

/// The deposits that a provider takes. It publishes them in its profile.
public struct ChannelTerms: Hashable, Codable, Sendable {
  /// The withdrawal notices that the contract allows, in seconds.
  public static let notices: ClosedRange<Int64> = 900...2_592_000

  /// What is deposited.
  public let asset: Asset
  /// Where the provider's earnings go.
  public let payout: EVMAddress
  /// The provider's wallet, which redeems vouchers and refunds deposits.
  public let claimant: EVMAddress
  /// How long a renter has to wait for a withdrawal, in seconds.
  public let noticeSeconds: Int64

  public init(asset: Asset, payout: EVMAddress, claimant: EVMAddress, noticeSeconds: Int64) {
    self.asset = asset
    self.payout = payout
    self.claimant = claimant
    self.noticeSeconds = noticeSeconds
  }

  /// The withdrawal notice in milliseconds.
  public var noticeMilliseconds: TimeSpan { noticeSeconds * 1000 }
}

extension ChannelTerms: WireCoded {
  /// The terms as a message.
  public var wire: WireChannelTerms {
    var wire = WireChannelTerms()
    wire.chain = UInt64(asset.chainID)
    wire.token = .init(asset.token.bytes)
    wire.payout = .init(payout.bytes)
    wire.claimant = .init(claimant.bytes)
    wire.noticeSeconds = UInt32(noticeSeconds)
    return wire
  }

  /// Reads terms.
  public init(wire: WireChannelTerms) throws(DocumentError) {
    let chainID = try Field.number(wire.chain, "chain", Asset.chainIDs)
    asset = Asset(chainID: chainID, token: try Field.address(wire.token, "token"))
    payout = try Field.address(wire.payout, "payout")
    claimant = try Field.address(wire.claimant, "claimant")
    noticeSeconds = try Field.number(wire.noticeSeconds, "notice_seconds", Self.notices)
  }
}

extension Field {
  package static func address(_ bytes: some Collection<UInt8>, _ name: String) throws(DocumentError) -> EVMAddress {
    guard let address = EVMAddress(bytes: bytes), !address.isZero else {
      throw .field(name, value: "\(bytes.count) bytes", allowed: "20 bytes that are not all zero")
    }
    return address
  }
}
