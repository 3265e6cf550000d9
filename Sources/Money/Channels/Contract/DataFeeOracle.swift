import EVM
import ProviderTerms

/// The contract in which a rollup of the OP Stack, such as Base, states what it charges for a transaction's data. No gas
/// estimate includes that fee.
public enum DataFeeOracle {
  private static let address = EVMAddress(constant: "0x420000000000000000000000000000000000000F")
  private static let sampleBytes: Int64 = 1000

  /// Asks for the most that a transaction of a sample size costs.
  public static let readFee = EVMCall(
    to: address, data: ABIFunction("getL1FeeUpperBound(uint256)")(.number(sampleBytes)))

  /// The wei for each byte in the result of ``readFee``; 0 on a chain without the contract, and nil if it is malformed.
  public static func feePerByte(in result: [UInt8]) -> Int64? {
    result.isEmpty ? 0 : ABIReader(result).amount(0).map { $0 / sampleBytes }
  }
}
