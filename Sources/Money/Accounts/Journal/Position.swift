/// What one party of an account has been charged and has paid, by purpose and in micro-units.
///
/// A signed payment names no purpose, apart from a refund. So this is the one place that assigns it: Lightning pays
/// rent, and other money pays claims first. Both nodes derive the same from the same entries.
struct Position: Hashable {
  /// The charges of one purpose, and the money that has gone to them.
  struct Item: Hashable {
    let charged: Int64
    let paid: Int64

    /// Negative if the party has paid ahead.
    var due: Int64 { charged - paid }
  }

  /// Its own leases. A refund takes back money that it had paid for them.
  let rent: Item
  /// The prices and proceeds of claims, and the discounts that it has granted.
  let claims: Item
  let refundsGiven: Int64
  let refundsReceived: Int64
  /// The part of ``claims`` that it has granted by corrections.
  private let discounts: Int64

  /// - Parameter agreed: the account as this party sees it, including `refunds` and `lightningMicros`.
  init(_ agreed: Balance, refunds: Balance, lightningMicros: Int64) {
    refundsGiven = refunds.paid
    refundsReceived = refunds.received
    let admitted = max(0, -agreed.corrected)
    // A renter admits what hours without a meter have cost, whereas a provider grants a discount.
    let admittedRent = agreed.sold == 0 ? admitted : 0
    discounts = admitted - admittedRent
    let claimed = agreed.payable + discounts
    let payments = agreed.paid - refundsGiven
    claims = Item(charged: claimed, paid: max(0, min(claimed, payments - lightningMicros)))
    rent = Item(charged: agreed.bought + admittedRent, paid: payments - claims.paid - refundsReceived)
  }

  /// Its charges for all purposes.
  var charged: Int64 { rent.charged + claims.charged }

  /// All money that it has sent, including what was refunded.
  var sent: Int64 { rent.paid + claims.paid + refundsGiven + refundsReceived }

  /// By how much that money exceeds its rent and claims; negative if it falls short. A discount is left out, because
  /// it turns what the other party has paid into an advance.
  var surplus: Int64 { sent - (charged - discounts) }

  /// The part of that surplus which readings have used that it has yet to sign. The other party pays that much less.
  func surplus(usedBy unsignedMicros: Int64) -> Int64 { min(unsignedMicros, max(0, surplus)) }

  /// What it has yet to send for those. A refund has only returned its own money.
  var debt: Int64 { max(0, refundsReceived - surplus) }

  /// What its leases have not used of a Lightning prepayment.
  ///
  /// - Parameter unconfirmed: what it has sent besides, without the other party's signature.
  func unusedPrepayment(of confirmed: Int64, unconfirmed: Int64 = 0) -> Int64 {
    max(0, min(confirmed, -rent.due) + unconfirmed)
  }
}
