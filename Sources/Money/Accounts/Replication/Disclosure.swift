import Payments

/// Which of its owner's personal details a node states to another. Anybody can ask for conditions, so each detail goes
/// only to those who need it to pay or to invoice.
struct Disclosure {
  private let policy: MoneyPolicy
  private let mayPay: Bool
  private let isSupplier: Bool
  private let isTradingPartner: Bool

  init(in account: Account, _ policy: MoneyPolicy, admission: SalesTerms.Admission) {
    let journal = account.journal
    let agreed = journal.agreed
    let owesMoney = journal.creditGiven > 0 || journal.booked.sold > 0
    let isCustomer = agreed.sold > 0 || agreed.received > 0 || agreed.receivable > 0
    let isNamed = policy.isKnown(account.keys) || !policy.allowed.isDisjoint(with: account.keys)
    let isBlocked = !policy.blocked.isDisjoint(with: account.keys)
    self.policy = policy
    mayPay = owesMoney || (!isBlocked && (isCustomer || isNamed || admission == .coveredOnly))
    isSupplier = agreed.bought > 0 || journal.unconfirmed.bought > 0 || journal.booked.bought > 0
    isTradingPartner = !journal.charges.isEmpty || !journal.claimPostings.isEmpty
  }

  /// The ways to pay by hand, with their account numbers and holders.
  var methods: [PaymentMethod] { mayPay ? policy.methods : [] }

  /// A supplier needs all of it for its invoices. A customer finds the rest on the invoices that it gets.
  var business: Business {
    guard !isSupplier else { return policy.business }
    var business = Business()
    guard isTradingPartner else { return business }
    business.country = policy.business.country
    business.taxBasisPoints = policy.business.taxBasisPoints
    return business
  }
}
