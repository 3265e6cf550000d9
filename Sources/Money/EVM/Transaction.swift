import NodeCrypto
import ProviderTerms
import WalletKeys

/// An amount of a chain's own currency, in units of 10^-18.
public typealias Wei = UInt128

/// What a transaction offers for each unit of gas, in wei (EIP-1559).
public struct GasFees: Hashable, Codable, Sendable {
  /// The most that it pays, with the priority fee.
  public var maximum: Int64
  /// What it pays on top of the block's base fee.
  public var priority: Int64

  public init(maximum: Int64, priority: Int64) {
    self.maximum = maximum
    self.priority = priority
  }
}

/// A message to an account or a contract.
public struct EVMCall: Hashable, Sendable {
  /// The recipient.
  public let to: EVMAddress
  /// The function and its arguments.
  public let data: [UInt8]
  /// What is sent with it.
  public let value: Wei

  public init(to: EVMAddress, data: [UInt8] = [], value: Wei = 0) {
    self.to = to
    self.data = data
    self.value = value
  }
}

/// A signed transaction of type 2 (EIP-1559).
public struct EVMTransaction: Hashable, Sendable {
  private static let type: UInt8 = 2

  /// Its position among the sender's transactions.
  public let nonce: Int64
  /// What it offers for its gas.
  public let fees: GasFees
  /// What is sent to the chain.
  public let bytes: [UInt8]
  /// What the chain knows it by.
  public let hash: Word

  /// Signs a call.
  public init(_ call: EVMCall, chainID: Int64, nonce: Int64, gas: Int64, fees: GasFees, key: WalletKey) {
    let accessList = RLP.list([])
    let fields: [RLP] = [
      .number(chainID), .number(nonce), .number(fees.priority), .number(fees.maximum), .number(gas),
      .string(call.to.bytes), .number(call.value), .string(call.data), accessList,
    ]
    let signature = key.sign(digest: Keccak256.hash([Self.type] + RLP.list(fields).encoded))
    let signatureFields: [RLP] = [
      .number(signature[64]), .number(bigEndian: signature[..<32]), .number(bigEndian: signature[32..<64]),
    ]
    self.nonce = nonce
    self.fees = fees
    bytes = [Self.type] + RLP.list(fields + signatureFields).encoded
    hash = Word(hashing: bytes)
  }
}

/// Recursive length prefix, the encoding of transactions (Ethereum's yellow paper, appendix B).
private enum RLP {
  case string([UInt8])
  case list([RLP])

  static func number(_ number: some BinaryInteger) -> RLP { .number(bigEndian: Word(number).bytes[...]) }

  static func number(bigEndian bytes: ArraySlice<UInt8>) -> RLP { .string(Array(bytes.drop { $0 == 0 })) }

  var encoded: [UInt8] {
    switch self {
    case .string(let bytes) where bytes.count == 1 && bytes[0] < 0x80: bytes
    case .string(let bytes): Self.prefixed(bytes, base: 0x80)
    case .list(let items): Self.prefixed(items.flatMap(\.encoded), base: 0xc0)
    }
  }

  private static func prefixed(_ payload: [UInt8], base: UInt8) -> [UInt8] {
    let longestShortForm = 55
    guard payload.count > longestShortForm else { return [base + UInt8(payload.count)] + payload }
    let length = Array(Word(payload.count).bytes.drop { $0 == 0 })
    return [base + UInt8(longestShortForm + length.count)] + length + payload
  }
}
