import Market
import Payments

/// A payee's methods, under the names by which a payer chooses them.
///
/// On the wire, the kind `bank` is an IBAN that is paid in euros. Any other bank transfer has the kind `other`, and one
/// account may be stated as both. A payer sees it once, as `bank`.
public struct PaymentChoices: Sendable {
  private let methods: [PaymentMethod]
  private let currency: String

  /// - Parameter currency: the market's currency.
  public init(_ methods: [PaymentMethod], currency: String) {
    self.methods = methods
    self.currency = currency
  }

  /// The names to offer, each once.
  public var names: [String] { distinctMethods.map(name(of:)).distinct() }

  /// The name that leads back to a method, also together with its rate.
  ///
  /// A second bank account keeps the name `other` if `bank` could mean the one in euros.
  public func name(of method: PaymentMethod) -> String {
    let couldMeanEuros = euroAccount.map { isPriced($0) || method.rate != nil } ?? false
    let kind: PaymentMethod.Kind = method.isBankTransfer && !couldMeanEuros ? .bank : method.kind
    return "\(kind)"
  }

  /// The method that a payer names. `bank` also means an account that is not in euros, if only that can be billed.
  ///
  /// - Parameter hasRate: whether the payer states a rate.
  public func method(named name: String, hasRate: Bool) -> PaymentMethod? {
    let named = methods.first { "\($0.kind)" == name }
    if let named, isPriced(named) || hasRate { return named }
    guard name == "\(PaymentMethod.Kind.bank)" else { return named }
    return methods.first { $0.isBankTransfer && isPriced($0) } ?? named
  }

  /// The method for a payer that names none. One with a wrong address comes last, so that the bill can say so.
  public func preferredMethod(lastUsed: PaymentMethod?) -> PaymentMethod? {
    let usable = distinctMethods.filter { $0.addressFault == nil }
    let asBefore = usable.first { $0.kind == lastUsed?.kind }
    let sameAccount = usable.first { lastUsed?.hasSameIBAN(as: $0) == true }
    return asBefore ?? sameAccount ?? usable.first(where: isPriced) ?? usable.first ?? methods.first
  }

  private var euroAccount: PaymentMethod? { methods.first { $0.kind == .bank } }

  /// The methods without a second statement of an account that can be billed in euros.
  private var distinctMethods: [PaymentMethod] {
    guard let euroAccount, isPriced(euroAccount) else { return methods }
    return methods.filter { $0.kind == .bank || !$0.hasSameIBAN(as: euroAccount) }
  }

  private func isPriced(_ method: PaymentMethod) -> Bool { method.rate != nil || method.currency == currency }
}
