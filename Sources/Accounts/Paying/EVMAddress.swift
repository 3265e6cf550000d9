import NodeCrypto

/// Checks the address of an account or a contract on an EVM chain.
public enum EVMAddress {
  /// Whether `text` is `0x` and 40 hexadecimal digits whose capitals match the checksum of EIP-55.
  ///
  /// An address in a single case has no checksum. It is accepted, as wallets accept it.
  public static func isValid(_ text: String) -> Bool {
    guard text.hasPrefix("0x") else { return false }
    let digits = text.dropFirst(2)
    guard digits.utf8.count == 40, digits.allSatisfy({ $0.isASCII && $0.isHexDigit }) else { return false }
    let isMixedCase = digits.contains(where: \.isUppercase) && digits.contains(where: \.isLowercase)
    guard isMixedCase else { return true }

    let hash = Keccak256.hash(digits.lowercased().utf8)
    return digits.enumerated().allSatisfy { index, digit in
      let nibble = index.isMultiple(of: 2) ? hash[index / 2] >> 4 : hash[index / 2] & 0x0f
      return digit.isNumber || digit.isUppercase == (nibble >= 8)
    }
  }
}
