import Market

/// Your balance with one node.
public struct AccountDocument: Codable, Hashable, Sendable {
  /// The other node's current key.
  public var node: String
  /// The name that the other node reports.
  public var name: String?
  /// The currency's code.
  public var currency: String
  /// The amounts that both parties have signed.
  public var agreed: BalanceDocument
  /// The amounts that only one party has signed.
  public var claimed: BalanceDocument
  /// How much it may owe this node.
  public var limitMicros: Int64
  /// The credit that it gives this node. Nil until it has said so.
  public var credit: CreditDocument?
  /// Its payment methods. Nil until it has sent them.
  public var ways: [String]?
  /// The same for a payer to choose from: a bank account is listed once, as `bank`.
  public var methods: [String]?
  /// Whether this node makes new sales to it.
  public var sells: Bool
  /// Whether this node makes new purchases from it.
  public var buys: Bool
  /// Ended and signed leases for which the other node was not at fault.
  public var leasesKept: Int
  /// Leases that failed by its fault, as both have signed.
  public var leasesBroken: Int
  /// Leases that failed by its fault, as only one has signed.
  public var leasesAccused: Int
  /// What this node's open leases with it will still cost.
  public var bookedMicros: Int64?
  /// What this node's open sales to it will still bring, with or without a worker. Nil without any.
  public var openSalesMicros: Int64?
  /// What this node's open purchases from it will still cost, with or without a worker. Nil without any.
  public var openPurchasesMicros: Int64?
  /// What it has billed for hours that it delivered by hand, and you have not confirmed. Nil without any.
  public var toConfirmMicros: Int64?
  /// The part of the balance that this node has paid ahead. Nil without any.
  public var paidAheadMicros: Int64?
  /// The part of the balance that the other node has paid ahead. Nil without any.
  public var receivedAheadMicros: Int64?
  /// The unspent deposit in channels with the other node that counts as cover.
  public var depositMicros: Int64?
  /// The part of `agreed.paid_micros` and `agreed.received_micros` together that vouchers have paid.
  public var voucherMicros: Int64?
  /// The part of the agreed paid and received money that Lightning invoices have moved. Nil without any.
  public var lightningMicros: Int64?
  /// The part of the claimed received money that the node is about to confirm by itself. Nil without any.
  public var arrivingMicros: Int64?
  /// What this node's Lightning wallet is paying the other node, with no outcome yet. Nil without such a payment.
  public var sendingMicros: Int64?
  /// The part of this node's advance that the other node is sending back, and that covers no lease. Nil without any.
  public var returningMicros: Int64?
  /// What covers this node's leases besides its credit: advances and deposits, less its debt.
  public var fundsMicros: Int64?
  /// An explanation of why the balance may be incomplete after a restore.
  public var doubt: String?
  /// How many invoices and credit notes the two nodes have issued to each other.
  public var invoiceCount: Int?
  /// The account in sentences, for a person.
  public var text: AccountTextDocument?

  /// One with the fields that are always there.
  public init(
    node: String, currency: String, agreed: BalanceDocument, claimed: BalanceDocument, limitMicros: Int64, sells: Bool,
    buys: Bool, leasesKept: Int, leasesBroken: Int, leasesAccused: Int
  ) {
    self.node = node
    self.currency = currency
    self.agreed = agreed
    self.claimed = claimed
    self.limitMicros = limitMicros
    self.sells = sells
    self.buys = buys
    self.leasesKept = leasesKept
    self.leasesBroken = leasesBroken
    self.leasesAccused = leasesAccused
  }
}

/// The sums of an account in micro-units.
public struct BalanceDocument: Codable, Hashable, Sendable {
  /// Leases that this node has sold.
  public var soldMicros: Int64
  /// Leases that this node has bought.
  public var boughtMicros: Int64
  /// Payments received.
  public var receivedMicros: Int64
  /// Payments made.
  public var paidMicros: Int64
  /// Corrections in this node's favour, less those in the other's.
  public var correctedMicros: Int64
  /// This node's proceeds from claims, minus the other node's. Nil if there are none.
  public var claimsMicros: Int64?
  /// What the other node owes this one; negative when it is the other way round.
  public var netMicros: Int64

  /// One with the fields that are always there.
  public init(
    soldMicros: Int64, boughtMicros: Int64, receivedMicros: Int64, paidMicros: Int64, correctedMicros: Int64,
    netMicros: Int64
  ) {
    self.soldMicros = soldMicros
    self.boughtMicros = boughtMicros
    self.receivedMicros = receivedMicros
    self.paidMicros = paidMicros
    self.correctedMicros = correctedMicros
    self.netMicros = netMicros
  }
}

/// The credit that a provider has stated.
public struct CreditDocument: Codable, Hashable, Sendable {
  /// How much this node may owe.
  public var limitMicros: Int64
  /// How long before a pause it gives notice.
  public var pauseAfterMs: TimeSpan
  /// How long a pause lasts before it ends the lease.
  public var endAfterMs: TimeSpan
  /// What this node may buy: anything, only what is covered in full, or nothing.
  public var admission: AdmissionDocument?
  /// What ending a lease early costs: the whole window, or the time used.
  public var earlyEnd: EarlyEndDocument?
  /// How long it holds a booking that is not covered; nil when its bookings do not lapse.
  public var coverWithinMs: TimeSpan?

  /// One with the fields that are always there.
  public init(limitMicros: Int64, pauseAfterMs: TimeSpan, endAfterMs: TimeSpan) {
    self.limitMicros = limitMicros
    self.pauseAfterMs = pauseAfterMs
    self.endAfterMs = endAfterMs
  }
}

/// An account with its lines, as returned by `GET /v1/accounts/{node}`.
public struct AccountHistoryDocument: Codable, Hashable, Sendable {
  /// The sums.
  public var account: AccountDocument
  /// The leases and payments, the latest first.
  public var lines: [AccountLineDocument]

  /// One with the fields that are always there.
  public init(account: AccountDocument, lines: [AccountLineDocument]) {
    self.account = account
    self.lines = lines
  }
}

/// A lease or a payment in an account. A lease has a second line for what is only claimed.
public struct AccountLineDocument: Codable, Hashable, Sendable {
  public enum Kind: String, OpenEnum {
    case lease, payment, voucher, refund, correction, claim, unknown
  }

  /// Whether both parties have signed a line.
  public enum State: String, OpenEnum {
    case agreed, claimed, declined, unknown
  }

  /// The lease's id, or the payment's.
  public var id: String
  /// `lease`, `payment`, `refund`, `correction`, `claim` or `voucher`. A `voucher` line is what one channel has paid in
  /// one month: it is always `agreed`, and its amount grows with each reading.
  public var kind: Kind
  /// `agreed`, `claimed` or `declined`.
  public var state: State
  /// When the reading was taken or the payment was recorded.
  public var timeMs: Timestamp
  /// How much the line adds to the other node's debt. Negative if it reduces the debt.
  public var amountMicros: Int64
  /// A description of the line.
  public var text: String
  /// The reference of a payment.
  public var reference: String?
  /// What the owner should check about a payment; nil when there is nothing.
  public var warnings: [String]?
  /// `true` for a trade that no worker delivers. Its buyer confirms a `claimed` line.
  @OmittedIfFalse public var byHand: Bool = false
  /// The unpaid part of an agreed lease. Payments settle the oldest leases first.
  public var unpaidMicros: Int64?
  /// On a `voucher` line, the transactions that have claimed its vouchers.
  public var claims: [TransactionDocument]?

  /// One with the fields that are always there.
  public init(id: String, kind: Kind, state: State, timeMs: Timestamp, amountMicros: Int64, text: String) {
    self.id = id
    self.kind = kind
    self.state = state
    self.timeMs = timeMs
    self.amountMicros = amountMicros
    self.text = text
  }
}

/// A payment to prepare with `POST /v1/accounts/{node}/bill`, or to record with `POST /v1/accounts/{node}/payments`.
public struct PaymentRequest: Codable, Hashable, Sendable {
  /// `payment`, `refund` or `correction`. Defaults to a payment.
  public var kind: String?
  /// The amount in the market's currency. For a bill, it defaults to what you owe.
  public var amountMicros: Int64?
  /// The payment method: `bitcoin`, `lightning`, `token`, `bank` or `other`. For a bill, it defaults to the payee's
  /// first method.
  public var way: String?
  /// The value of one unit of the method's currency. Defaults to the payee's rate.
  public var rateMicros: Int64?
  /// Where that rate is from.
  public var rateSource: String?
  /// The payee's address. Send it to confirm that you accept a changed address.
  public var address: String?
  /// Letters, digits and hyphens. A payment uses its bill's reference, or any other unused one.
  public var reference: String?
  /// A free-text note.
  public var note: String?

  /// One that states nothing.
  public init() {}
}

/// Instructions for paying a node.
public struct BillDocument: Codable, Hashable, Sendable {
  /// The payee.
  public var node: String
  /// The payment to record after you have paid.
  public var payment: PaymentRequest
  /// What will be credited, in the market's currency.
  public var amountMicros: Int64
  /// All of the payee's payment methods.
  public var ways: [String]
  /// The amount to send, with its currency. Nil if the payee has no payment method.
  public var sent: String?
  /// Where to send the money, in readable form.
  public var destination: String?
  /// Where the last payment went, when this address is new. There is no link until the payer agrees.
  public var formerDestination: String?
  /// A payment link for a wallet app.
  public var link: String?
  /// The QR code's rows without a margin, `1` for dark.
  public var code: [String]?
  /// What the payer should check first, such as a rate that is out of date.
  public var warnings: [String]?

  /// One with the fields that are always there.
  public init(node: String, payment: PaymentRequest, amountMicros: Int64, ways: [String]) {
    self.node = node
    self.payment = payment
    self.amountMicros = amountMicros
    self.ways = ways
  }
}

/// A lease's meter reading.
public struct ReadingDocument: Codable, Hashable, Sendable {
  public enum PauseReason: String, OpenEnum {
    /// The renter's credit and funds are used up.
    case credit
    /// The renter has not signed its readings.
    case unsigned
    case unknown
  }

  /// The amounts that both parties have signed.
  public var agreedMicros: Int64
  /// The additional amount that only the provider has signed.
  public var claimedMicros: Int64
  /// The GPU-seconds that both have signed.
  public var gpuSeconds: Int64
  /// Why the renter's node will not sign the claimed amount.
  public var objection: String?
  /// Why a pause is announced or has begun: the renter's funds are used up, or it has not signed its readings.
  public var pauseReason: PauseReason?
  /// Why this node's Lightning wallet is not paying for a lease whose credit is running out.
  public var paymentProblem: String?
  /// The earliest time at which the pause begins. For a paused lease, the time at which it will be ended.
  public var deadlineMs: Timestamp?
  /// The source of the measurements below. Nil if there are none.
  public var source: String?
  /// The energy that the GPUs used.
  public var joules: Int64?
  /// Their mean load.
  public var loadPercent: Int64?
  /// The most memory that was in use on one of them.
  public var memoryMib: Int64?

  /// One with the fields that are always there.
  public init(agreedMicros: Int64, claimedMicros: Int64, gpuSeconds: Int64) {
    self.agreedMicros = agreedMicros
    self.claimedMicros = claimedMicros
    self.gpuSeconds = gpuSeconds
  }
}

/// What one source has earned in a month, as listed by `GET /v1/earnings`.
public struct EarningsDocument: Codable, Hashable, Sendable {
  /// Where the money comes from.
  public enum Source: String, CaseIterable, Codable, Comparable, Sendable {
    /// The leases of one class and machine.
    case leases
    /// Sales without a meter reading, which the renter has admitted with a correction.
    case unmetered
    /// Corrections in a renter's favour.
    case corrections
    /// The hours that renters have resold or pledged, at the prices of their leases.
    case withheld
    /// The proceeds of hours that this node has resold.
    case resales
    /// What this node has passed on to resellers and lenders.
    case passedOn = "passed_on"
    /// What this node's revenue shares have brought it, less what it has distributed to the holders of its own.
    case shares
    /// What this node has recovered beyond its loans, less what it has lost of them and the interest that it has paid.
    case interest
    /// What the wallet has spent on collecting and returning deposits, at `wallet.gas_rate`.
    case gas
    /// The routing fees of the Lightning refunds that this node has made.
    case routing

    /// In the order of the cases.
    public static func < (left: Self, right: Self) -> Bool { allCases.prefix { $0 != right }.contains(left) }
  }

  /// The month in UTC, such as `2026-12`.
  public var month: String
  /// The leases of one class and machine, sales without a meter reading, corrections, hours that renters have resold or
  /// pledged, hours that this node has resold, proceeds that it has passed on, revenue shares, interest on loans, the
  /// gas for collecting and returning deposits, or the routing fees of Lightning refunds.
  public var source: Source
  /// The class's id; empty unless the source is `leases`.
  public var gpuClass: String
  /// The machine's name; empty for leases that never had one.
  public var machine: String
  /// The GPU time that both have signed.
  public var soldGpuSeconds: Int64
  /// The GPU time during which the node and its worker ran and nothing was charged.
  public var idleGpuSeconds: Int64
  /// What both have signed, with tax. Negative for corrections.
  public var agreedMicros: Int64
  /// The tax that `agreed_micros` includes.
  public var taxMicros: Int64
  /// What only this node has signed.
  public var claimedMicros: Int64
  /// What the sales that are not over will still bring, with tax. Nil without any.
  public var bookedMicros: Int64?
  /// The energy of the leases in which it was measured.
  public var joules: Int64?
  /// What those leases have earned for each kWh, with tax.
  public var perKwhMicros: Int64?

  /// One with the fields that are always there.
  public init(
    month: String, source: Source, gpuClass: String, machine: String, soldGpuSeconds: Int64, idleGpuSeconds: Int64,
    agreedMicros: Int64, taxMicros: Int64, claimedMicros: Int64
  ) {
    self.month = month
    self.source = source
    self.gpuClass = gpuClass
    self.machine = machine
    self.soldGpuSeconds = soldGpuSeconds
    self.idleGpuSeconds = idleGpuSeconds
    self.agreedMicros = agreedMicros
    self.taxMicros = taxMicros
    self.claimedMicros = claimedMicros
  }
}

extension API {
  /// The account with each counterparty.
  public static let accounts = APIRoute<NoBody, [AccountDocument]>(.get, "accounts")
  /// One account and its history.
  public static let account = APIRoute<NoBody, AccountHistoryDocument>(.get, "accounts/:node")
  /// How to pay a counterparty.
  public static let bill = APIRoute<PaymentRequest, BillDocument>(
    .post, "accounts/:node/bill", repetition: .restartable)
  /// Records a payment, refund or correction.
  public static let notePayment = APIRoute<PaymentRequest, AccountLineDocument>(
    .post, "accounts/:node/payments", repetition: .atMostOnce)
  /// Waives charges that the renter has not signed.
  public static let waive = APIRoute<WaiverRequest, AccountHistoryDocument>(
    .post, "accounts/:node/waive", repetition: .atMostOnce)
  /// Accepts the counterparty's balance.
  public static let acceptBalance = APIRoute<NoBody, AccountHistoryDocument>(
    .post, "accounts/:node/accept", repetition: .atMostOnce)
  /// Lets the wallet pay out the proceeds that it holds back.
  public static let releasePayouts: APIRoute<NoBody, AccountHistoryDocument> = APIRoute(
    .post, "accounts/:node/payout", repetition: .atMostOnce)
  /// Confirms that a payment arrived.
  public static let confirmPayment = APIRoute<NoBody, AccountLineDocument>(
    .post, "payments/:id/confirm", repetition: .restartable)
  /// Confirms that the hours of a trade were delivered by hand, which makes their bill a debt.
  public static let confirmDelivery: APIRoute<NoBody, AccountLineDocument> = APIRoute(
    .post, "trades/:id/confirm", repetition: .atMostOnce)
  /// Reports that a payment did not arrive.
  public static let declinePayment = APIRoute<NoBody, AccountLineDocument>(
    .post, "payments/:id/decline", repetition: .restartable)
  /// What the node has earned.
  public static let earnings = APIRoute<NoBody, [EarningsDocument]>(.get, "earnings")
}
