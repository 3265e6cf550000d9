import Channels
import Payments
import ProviderTerms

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
  /// The payee is the contract that holds the channels, which cannot return a plain transfer.
  case escrowAsPayee
  /// The payee is the zero address, which nobody owns.
  case zeroAddress

  /// What is wrong with sending a token to an address; nil if nothing is known to be.
  public init?(sendingTo payee: EVMAddress, token: EVMAddress) {
    if payee == token {
      self = .contractAsPayee
    } else if payee == Escrow.address || payee == Escrow.collector {
      self = .escrowAsPayee
    } else if payee.isZero {
      self = .zeroAddress
    } else {
      return nil
    }
  }

  /// What is wrong, for people.
  public var description: String {
    switch self {
    case .invalidAddress: "the address has an invalid checksum"
    case .invalidContract: "the token's contract address has an invalid checksum"
    case .contractAsPayee: "the address is the token's own contract"
    case .escrowAsPayee: "the address is the payment channel contract"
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
      guard let payee = EVMAddress(address) else { return .invalidAddress }
      guard let token = EVMAddress(contract) else { return .invalidContract }
      return AddressFault(sendingTo: payee, token: token)
    case .lightning, .bank, .other:
      return nil
    }
  }
}
