import EVM
import Market
import ProviderTerms
import WalletKeys

/// The calls and signatures of a token like USDC: ERC-20 with transfers by authorization (EIP-3009).
public enum Token {
  /// The decimals that a token must have, so that its smallest unit is a micro-unit.
  public static let decimals: Int64 = 6
  /// The first topic of the event that every transfer logs.
  public static let transferTopic = Word(hashing: "Transfer(address,address,uint256)".utf8)

  private static let authorizationType = TypedStruct(
    "ReceiveWithAuthorization(address from,address to,uint256 value,uint256 validAfter,uint256 validBefore,"
      + "bytes32 nonce)")

  /// Asks for an address's balance.
  public static func readBalance(of owner: EVMAddress, token: EVMAddress) -> EVMCall {
    EVMCall(to: token, data: ABIFunction("balanceOf(address)")(.address(owner)))
  }

  /// Asks for the token's decimals.
  public static func readDecimals(token: EVMAddress) -> EVMCall {
    EVMCall(to: token, data: ABIFunction("decimals()")())
  }

  /// Asks for the domain of the token's signatures. It contains the token's name, which differs between chains.
  public static func readDomainSeparator(token: EVMAddress) -> EVMCall {
    EVMCall(to: token, data: ABIFunction("DOMAIN_SEPARATOR()")())
  }

  static func transfer(_ micros: Int64, to recipient: EVMAddress, token: EVMAddress) -> EVMCall {
    EVMCall(to: token, data: ABIFunction("transfer(address,uint256)")(.address(recipient), .number(micros)))
  }

  /// The signature with which `recipient` can fetch an amount until `expiry`.
  static func authorize(
    _ micros: Int64, to recipient: EVMAddress, expiry: Timestamp, nonce: Word, domain: TypedDataDomain, key: WalletKey
  ) -> [UInt8] {
    let validAfter = Word.zero
    let members = [Word(EVMAddress(of: key)), Word(recipient), Word(micros), validAfter, Word(expiry.seconds), nonce]
    return ContractSignature.sign(domain.digest(of: authorizationType, members), with: key)
  }
}
