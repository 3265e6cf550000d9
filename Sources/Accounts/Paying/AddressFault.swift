/// Why money that is sent to a payment method's address would be lost.
///
/// A node checks its own settings and the bills that it shows. It does not check the messages of other nodes, because
/// earlier versions have signed such addresses, and their documents must stay readable.
public enum AddressFault: Hashable, Sendable, CustomStringConvertible {
  /// The address is not valid for its currency, or its checksum is wrong.
  case invalidAddress
  /// The checksum of the token's contract is wrong.
  case invalidContract
  /// The payee is the token's own contract.
  case contractAsPayee
  /// The payee is the zero address, which nobody owns.
  case zeroAddress

  /// What is wrong, for people.
  public var description: String {
    switch self {
    case .invalidAddress: "the address fails its checksum"
    case .invalidContract: "the token's contract fails its checksum"
    case .contractAsPayee: "the address is the token's own contract"
    case .zeroAddress: "the address is the zero address"
    }
  }
}

extension PaymentMethod {
  /// What is wrong with the address; nil if nothing is known to be. An IBAN's check digits are part of its form.
  public var addressFault: AddressFault? {
    switch kind {
    case .bitcoin:
      return BitcoinAddress.isValid(address) ? nil : .invalidAddress
    case .token:
      if !EVMAddress.isValid(address) { return .invalidAddress }
      if !EVMAddress.isValid(contract) { return .invalidContract }
      if address.lowercased() == contract.lowercased() { return .contractAsPayee }
      return address.dropFirst(2).allSatisfy { $0 == "0" } ? .zeroAddress : nil
    case .lightning, .bank, .other:
      return nil
    }
  }
}
