import Accounts
import Payments

extension PaymentMethod {
  static var exampleBank: PaymentMethod {
    var method = PaymentMethod(.bank, address: "DE89370400440532013000", currency: "EUR")
    method.holder = "Example Ltd"
    return method
  }

  /// A token with an address and a contract from the examples of EIP-55.
  static func exampleToken(rate: Int64 = 1_000_000, source: String = "par") -> PaymentMethod {
    var method = PaymentMethod(
      .token, address: "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed", currency: "EURC",
      rate: Rate(micros: rate, source: source))
    method.contract = "0xfB6916095ca1df60bB79Ce92cE3Ea74c37c5d359"
    method.chain = 1
    method.decimals = 6
    return method
  }
}

extension MoneyPolicy {
  /// The default policy with one payment method.
  static func taking(_ method: PaymentMethod) -> MoneyPolicy {
    var policy = MoneyPolicy()
    policy.methods = [method]
    return policy
  }
}
