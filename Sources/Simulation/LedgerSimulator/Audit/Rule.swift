/// What the audit demands. The number is that of the promise.
public enum Rule: String, CaseIterable, Sendable {
  case freeHours = "1: all that is free on a machine can be rented as one lease"
  case manualOffer = "1: the unsold hours of an offer placed by hand keep its price"
  case resaleListed = "1: the unsold hours of a resale are on offer"
  case soldOnce = "1: no hour is sold twice"
  case claimedOnce = "1: no hour carries two claims"
  case deliveredOnce = "1: no hour is delivered twice"
  case firmLease = "1: a firm lease is never interrupted"
  case madeWay = "1: an interruptible lease makes way for a firm one, a power event and maintenance"

  case budget = "2: all strangers together cost no more than the budget"
  case credit = "2: a stranger uses no more than its credit"
  case ending = "2: no way of ending a lease makes it cheaper"
  case laterEnding = "2: ending later never costs less"
  case endTime = "2: no end time is believed unchecked"
  case ownDeposit = "2: a deposit covers only its own renter"

  case usableTime = "3: a renter pays only for time in which it could use the machine"
  case noticeGiven = "3: an interruption comes after its notice"
  case freeNotice = "3: nothing is billed from the notice of an interruption on"
  case pathBlamed = "3: no renter is blamed for a path that has failed"
  case shellsKept = "3: no transfer through a relay takes a shell away"
  case undeliveredClaim = "3: claimed hours that the provider does not deliver cost nothing"
  case lenderFirst = "3: the credit for undelivered collateral goes to the lender first"
  case lenderWarned = "3: a lender is told when its collateral cannot be delivered"
  case total = "3: no lease costs more than its total"
  case saleTerms = "3: a lease that was sold by use is billed for the time used or held"
  case advance = "3: a provider collects only what it has earned"
  case advanceReturned = "3: what a wallet has paid too much comes back by itself"
  case prepaymentReturned = "3: an unused Lightning prepayment comes back by itself"
  case withdrawal = "3: a withdrawal brings back all that was not spent"

  case balance = "4: every balance equals its recomputation"
  case unsigned = "4: both sides agree on what only one has signed"
  case cover = "4: both sides agree on a renter's cover when nothing is under way"
  case compared = "4: connected nodes finish comparing their account"
  case validMessages = "4: no valid message is refused"
  case readable = "4: what a node has stored can be read"
  case purpose = "4: a payment settles what it was made for"
  case paidStaysPaid = "4: a renter does not withdraw what it has paid"
  case lightningCredited = "4: every Lightning payment is credited once, and nothing else is"
  case paidOnce = "4: Lightning pays no debt that is paid, and no more ahead than planned"
  case repeatedRequest = "4: a repeated request has no second effect"
  case proceeds = "4: a claim gets its part of what buyers have paid"
  case refundedRevenue = "4: what was refunded is not reported as revenue"
  case loanIsNoSale = "4: a recovered loan is no sale"
  case salesAgree = "4: sales and invoices agree on both sides"
  case paidInvoice = "4: a paid invoice asks for nothing"
  case tax = "4: proceeds are passed on with their tax"
  case debt = "4: a lender gets the debt, and the borrower the rest"
  case escrow = "4: what the provider holds in escrow is passed on"
  case overpromised = "4: no more than all earnings are promised"
  case accusation = "4: an honest provider is not accused"

  case suggestion = "5: fresh keys cannot move the suggested price out of its bounds"
  case followedPrice = "5: fresh keys cannot move an offer out of its bounds"
  case collateral = "5: collateral is worth no more than it has cost"
  case unpricedCollateral = "5: a lender is warned of collateral without a price"

  case plannedCost = "6: no purchase costs more than its confirmed plan"
  case plannedPart = "6: no part of a chain costs more than its confirmed price"
  case chainIsOneRental = "6: the parts of a chain are one rental"
  case brokenChain = "6: a chain that could not be bought costs nothing"
  case plannedEnding = "6: no ending costs more than its plan"
  case plannedLock = "6: no purchase locks more than its confirmed plan"
  case dailyLimit = "6: no node pays more by Lightning than its daily limit"
  case jobBudget = "6: no job spends more than its budget"
  case jobLimit = "6: no more jobs of a sweep run than it allows"
  case rentalCost = "4: a rental costs what the ledger has charged for its leases"
  case jobCost = "4: jobs report what their leases have cost"
  case replicaPrice = "6: no replica costs more than a quarter above its plan"
  case purchaseRecorded = "6: a job's file has all that the job buys"

  case restoredFirst = "7: nothing runs in a workspace before its files are back"
  case workKept = "7: no saved file is lost"
  case workComesHome = "7: a rental or a job ends well only when its work is home"
  case ownDisk = "7: a kept disk goes only to its own workspace"
  case setupKept = "7: a restore changes nothing that runs on a rented machine"
  case lossReported = "7: the owner hears of files that are not saved"

  case stopStops = "8: nothing is bought after a stop"
  case stopEnds = "8: what is stopped ends, and gives back its machines"
  case rentalEnds = "8: any name of a rental ends all that follows it, and nothing before"
  case trueStatus = "8: what a status shows is true"
  case pauseBlamed = "8: no provider is reported for a lack of credit"

  /// Whether a break can lose money, a key or saved work, or sell an hour twice. The others delay or misinform.
  public var isSafety: Bool {
    switch self {
    case .freeHours, .manualOffer, .resaleListed, .madeWay, .pathBlamed, .shellsKept, .lenderWarned, .cover, .compared,
      .validMessages, .refundedRevenue, .loanIsNoSale, .accusation, .suggestion, .unpricedCollateral, .jobLimit,
      .jobCost, .trueStatus, .pauseBlamed:
      false
    default: true
    }
  }
}

/// A rule that a run has broken.
public struct Violation: Hashable, Sendable {
  public let rule: Rule
  /// When, and what was found.
  public let detail: String
}
