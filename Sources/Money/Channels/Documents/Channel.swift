import EVM
import Market
import NodeCrypto
import ProviderTerms
import Records
import Wire

/// A channel's id in the contract.
public typealias ChannelID = Word

/// A renter's deposit for one provider. The contract keeps only its hash, so all of it is needed to move the money.
public struct Channel: Hashable, Sendable {
  /// The provider's terms when the channel was opened.
  public let terms: ChannelTerms
  /// The renter's wallet.
  public let payer: EVMAddress
  /// Which two nodes it is for, and when it was opened.
  public let salt: ChannelSalt
  /// Its id in the contract.
  public let id: ChannelID

  /// A channel, whether or not it has been funded.
  public init(terms: ChannelTerms, payer: EVMAddress, salt: ChannelSalt) {
    self.terms = terms
    self.payer = payer
    self.salt = salt
    id = Escrow.channelID(terms: terms, payer: payer, salt: salt)
  }
}

/// The part of a channel that the renter chooses.
///
/// It names both nodes, so that no other node can present the deposit as its own, and so that a wallet which finds the
/// channel on the chain knows whom it was for. The time makes it unique: vouchers never expire, so a channel that has
/// been emptied must never be funded again.
public struct ChannelSalt: Hashable, Sendable {
  private static let prefixByteCount = 12

  /// The salt as the contract has it.
  public let word: Word

  /// A salt that was read from a message or from the chain.
  public init(_ word: Word) { self.word = word }

  public init(renter: NodeID, provider: NodeID, openedAt: Timestamp) {
    let nodes = Array(renter.bytes.prefix(Self.prefixByteCount)) + provider.bytes.prefix(Self.prefixByteCount)
    let time = Word(openedAt.wire).bytes.dropFirst(nodes.count)
    word = Word(bytes: nodes + time) ?? .zero
  }

  /// The beginning of the renter's id.
  public var renterPrefix: ArraySlice<UInt8> { word.bytes.prefix(Self.prefixByteCount) }
  /// The beginning of the provider's id.
  public var providerPrefix: ArraySlice<UInt8> { word.bytes[Self.prefixByteCount..<2 * Self.prefixByteCount] }

  /// When the renter says that it opened the channel.
  public var openedAt: Timestamp {
    let milliseconds = word.bytes.dropFirst(2 * Self.prefixByteCount).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
    return Timestamp(wire: milliseconds) ?? .maximum
  }

  /// Whether it names one of these keys as the renter.
  public func hasRenter(among keys: some Sequence<NodeID>) -> Bool {
    keys.contains { $0.bytes.starts(with: renterPrefix) }
  }

  /// Whether it names one of these keys as the provider.
  public func hasProvider(among keys: some Sequence<NodeID>) -> Bool {
    keys.contains { $0.bytes.starts(with: providerPrefix) }
  }
}

extension Channel: WireCoded {
  /// The channel as a message.
  public var wire: WireChannel {
    var wire = WireChannel()
    wire.terms = terms.wire
    wire.payer = .init(payer.bytes)
    wire.salt = .init(salt.word.bytes)
    return wire
  }

  /// Reads a channel.
  public init(wire: WireChannel) throws(DocumentError) {
    self.init(
      terms: try ChannelTerms(wire: wire.terms), payer: try Field.address(wire.payer, "payer"),
      salt: ChannelSalt(try Field.word(wire.salt, "salt")))
  }
}

extension Channel: Codable {
  private enum CodingKeys: CodingKey {
    case terms, payer, salt
  }

  /// Reads a channel, and derives its id.
  public init(from decoder: any Decoder) throws {
    let container = try decoder.container(keyedBy: CodingKeys.self)
    self.init(
      terms: try container.decode(ChannelTerms.self, forKey: .terms),
      payer: try container.decode(EVMAddress.self, forKey: .payer),
      salt: ChannelSalt(try container.decode(Word.self, forKey: .salt)))
  }

  /// Writes a channel without its id.
  public func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode(terms, forKey: .terms)
    try container.encode(payer, forKey: .payer)
    try container.encode(salt.word, forKey: .salt)
  }
}
