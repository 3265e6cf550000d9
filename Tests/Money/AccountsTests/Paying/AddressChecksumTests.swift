import Accounts
import EVM
import ProviderTerms
import Testing

/// Most addresses are the examples of BIP 173, BIP 350 and EIP-55.
@Suite("Address checksums")
struct AddressChecksumTests {
  @Test(
    "a bitcoin address is accepted, and refused with any one character changed or missing",
    arguments: [
      "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4", "BC1QW508D6QEJXTDG4Y5R3ZARVARY0C5XW7KV8F3T4",
      "tb1qrp33g0q5c5txsp9arysrx4k6zdkfs4nce4xj0gdcccefvpysxf3q0sl5k7",
      "bc1p0xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vqzk5jj0", "bc1zw508d6qejxtdg4y5r3zarvaryvaxxpcs",
      "1BgGZ9tcN4rm9KBzDn7KprQz87SZ26SAMH", "3J98t1WpEZ73CNmQviecrnyiWrnqRhWNLy", "1111111111111111111114oLvT2",
    ])
  func bitcoin(address: String) {
    #expect(BitcoinAddress.isValid(address))
    for index in address.indices {
      let replacement = address[index] == "7" ? "8" : "7"
      #expect(!BitcoinAddress.isValid("\(address[..<index])\(replacement)\(address[index...].dropFirst())"))
      #expect(!BitcoinAddress.isValid(String(address[..<index] + address[index...].dropFirst())))
    }
  }

  @Test(
    "other text is not a bitcoin address, even with a correct checksum",
    arguments: [
      // Version 1 with the checksum of version 0, and the other way round.
      "bc1p0xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vqh2y7hd", "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kemeawh",
      // An unknown network, version 17, a version 0 program of 16 bytes, padding that is not zero, and no data.
      "tc1p0xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vq5zuyut",
      "BC130XLXVLHEMJA6C4DQV22UAPCTQUPFHLXM9H8Z3K2E72Q4K9HCZ7VQ7ZWS8R", "BC1QR508D6QEJXTDG4Y5R3ZARVARYV98GJ9P",
      "tb1p0xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vpggkg4j", "bc1gmk9yu",
      // Mixed case, and the addresses of other coins.
      "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3T4", "T9yD14Nj9j7xAB4dbGeiX9h8unkKHxuWwb",
      "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed", "", "1", "bc1",
    ])
  func notBitcoin(text: String) {
    #expect(!BitcoinAddress.isValid(text))
  }

  @Test(
    "an EVM address is accepted with its checksum or in one case, and refused with any one capital changed",
    arguments: ["0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed", "0xfB6916095ca1df60bB79Ce92cE3Ea74c37c5d359"])
  func evm(address: String) {
    #expect(EVMAddress(address) != nil)
    #expect(EVMAddress(address.lowercased()) != nil)
    #expect(EVMAddress("0x" + address.dropFirst(2).uppercased()) != nil)
    for index in address.indices where address[index].isLetter {
      let letter = address[index]
      let flipped = letter.isUppercase ? letter.lowercased() : letter.uppercased()
      #expect(EVMAddress("\(address[..<index])\(flipped)\(address[index...].dropFirst())") == nil)
    }
  }

  @Test(
    "other text is not an EVM address",
    arguments: [
      "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAec", "0x5aaeb6053f3e94c9b9a09f33669435e7ef1beae",
      "0x5aaeb6053f3e94c9b9a09f33669435e7ef1beaeg", "0x5aaeb6053f3e94c9b9a09f33669435e7ef1be１", "",
    ])
  func notEVM(text: String) {
    #expect(EVMAddress(text) == nil)
  }
}
