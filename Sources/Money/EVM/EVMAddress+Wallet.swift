import ProviderTerms
import WalletKeys

extension EVMAddress {
  public init(of key: WalletKey) {
    guard let address = EVMAddress(bytes: key.addressBytes) else { preconditionFailure("a key without an address") }
    self = address
  }
}
