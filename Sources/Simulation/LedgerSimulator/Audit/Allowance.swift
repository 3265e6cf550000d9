/// A loss that the audit accepts up to a bound. BOUNDS.md states each bound.
public enum Allowance: CaseIterable, Sendable {
  // Promise 1
  case unheardRenter
  case handover
  // Promise 2
  case outage
  case lostGPU
  case pauseLag
  case earnedCredit
  case depositGrace
  case forgottenStrangers
  case unbilledReading
  case waivedRest
  case freeNotice
  // Promise 3
  case rounding
  case lockoutRetry
  case hiddenLockout
  case forgottenLockout
  case payoutDust
  case uncountedCollateral
  case abandonedClaim
  // Promise 4
  case futureInvoice
  case doubtfulBalance
  case lostAccount
  case discountOnInvoice
  case unconfirmedClaim
  case spentBalance
  case lostClaim
  case unattributedPayment
  case waitingRepayment
  case loweredCharge
  case unknownTaxRate
  case uncertainJobCost
  // Promise 6
  case forgottenPayments
  case disputedCharge
  case admittedCharge
  case forgottenPurchase
}

extension World {
  /// Requires that an amount exceeds its limit by no more than some allowances, and counts those that it takes.
  func require(
    _ amount: Int64, atMost limit: Int64, allowing allowances: [(Allowance, Int64)], _ rule: Rule,
    _ detail: @autoclosure () -> String
  ) {
    var excess = amount - limit
    for (allowance, bound) in allowances where excess > 0 && bound > 0 {
      allow(allowance)
      excess -= bound
    }
    require(excess <= 0, rule, detail())
  }

  /// Requires something of a case that an allowance does not apply to, and counts a case that needs it.
  func require(
    _ holds: Bool, allowing allowance: Allowance, if applies: @autoclosure () -> Bool, _ rule: Rule,
    _ detail: @autoclosure () -> String
  ) {
    guard !holds else { return }
    applies() ? allow(allowance) : require(false, rule, detail())
  }

  func allow(_ allowance: Allowance) { coverage.allowances[allowance, default: 0] += 1 }
}
