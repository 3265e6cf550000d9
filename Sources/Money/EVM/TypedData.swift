import ProviderTerms
import WalletKeys

/// A struct type of EIP-712, whose members are all static.
public struct TypedStruct: Sendable {
  private let typeHash: Word

  /// The type with a declaration such as `Voucher(bytes32 channelId,uint128 maxClaimableAmount)`.
  public init(_ declaration: String) { typeHash = Word(hashing: declaration.utf8) }

  public func hash(_ members: [Word]) -> Word { Word(hashing: ([typeHash] + members).flatMap(\.bytes)) }
}

/// The contract and chain for which typed data is signed (EIP-712).
public struct TypedDataDomain: Hashable, Sendable {
  private static let type = TypedStruct(
    "EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)")

  /// The hash of the domain.
  public let separator: Word

  /// The domain whose separator a contract has reported.
  public init(separator: Word) { self.separator = separator }

  public init(name: String, version: String, chainID: Int64, contract: EVMAddress) {
    separator = Self.type.hash([Word(hashing: name.utf8), Word(hashing: version.utf8), Word(chainID), Word(contract)])
  }

  /// What is signed for a value.
  public func digest(of type: TypedStruct, _ members: [Word]) -> Word {
    Word(hashing: [0x19, 0x01] + separator.bytes + type.hash(members).bytes)
  }
}

/// Signatures as contracts take them, which end with 27 or 28 in place of the recovery id.
public enum ContractSignature {
  private static let recoveryOffset: UInt8 = 27

  public static func sign(_ digest: Word, with key: WalletKey) -> [UInt8] {
    var signature = key.sign(digest: digest.bytes)
    signature[signature.count - 1] += recoveryOffset
    return signature
  }

  /// The address that has signed a digest; nil for a signature that a contract would refuse.
  public static func signer(of digest: Word, _ signature: [UInt8]) -> EVMAddress? {
    guard let last = signature.last, last >= recoveryOffset else { return nil }
    let plain = Array(signature.dropLast()) + [last - recoveryOffset]
    return WalletKey.signer(of: digest.bytes, signature: plain).flatMap { EVMAddress(bytes: $0) }
  }
}
