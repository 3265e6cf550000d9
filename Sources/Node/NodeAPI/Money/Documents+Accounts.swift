/// What is open with one node: the element of `GET /v1/accounts`.
public struct AccountDocument: Codable, Hashable, Sendable {
  /// The other node's present key.
  public var node: String
  /// What it calls itself.
  public var name: String?
  /// The currency's code.
  public var currency: String
  /// What both have signed.
  public var agreed: BalanceDocument
  /// What only one has signed.
  public var claimed: BalanceDocument
  /// How much it may owe this node.
  public var limitMicros: Int64
  /// The credit that it gives this node; nil until it has said so.
  public var credit: CreditDocument?
  /// The ways in which it takes money; nil until it has said so.
  public var ways: [String]?
  /// The same for a payer to choose from: a bank account is listed once, as `bank`.
  public var methods: [String]?
  /// Whether this node makes new sales to it.
  public var sells: Bool
  /// Whether this node makes new purchases from it.
  public var buys: Bool
  /// Leases with it that are over and signed, and for which it is not blamed.
  public var leasesKept: Int
  /// Leases that failed by its fault, as both have signed.
  public var leasesBroken: Int
  /// Leases that failed by its fault, as only one has signed.
  public var leasesAccused: Int
  /// What this node's open leases with it will still cost.
  public var bookedMicros: Int64?
  /// The unspent deposits in channels with it that count as cover; nil without a channel.
  public var depositMicros: Int64?
  /// The part of the paid and received money that vouchers have moved; nil without a channel.
  public var voucherMicros: Int64?
  /// The part of the agreed paid and received money that Lightning invoices have moved; nil without any.
  public var lightningMicros: Int64?
  /// The part of the claimed received money that the node is about to confirm by itself; nil without any.
  public var arrivingMicros: Int64?
  /// What this node's Lightning wallet is paying the other node, with no outcome yet; nil without such a payment.
  public var sendingMicros: Int64?
  /// The part of this node's advance that the other node is sending back, and that covers no lease; nil without any.
  public var returningMicros: Int64?
  /// What covers this node's leases besides its credit: advances and deposits, less its debt.
  public var fundsMicros: Int64?
  /// Why the balance may be incomplete after a restore, for people; nil when it is complete.
  public var doubt: String?
  /// How many invoices and credit notes the two nodes have issued to each other.
  public var invoiceCount: Int?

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
  /// Leases that this node has let.
  public var soldMicros: Int64
  /// Leases that it has rented.
  public var boughtMicros: Int64
  /// Money that has come.
  public var receivedMicros: Int64
  /// Money that has gone.
  public var paidMicros: Int64
  /// Corrections in this node's favour, less those in the other's.
  public var correctedMicros: Int64
  /// What claims have brought this node, less what they have brought the other; nil without any.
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
  public var pauseAfterMs: Int64
  /// How long a pause lasts before it ends the lease.
  public var endAfterMs: Int64
  /// What this node may buy; nil when the provider's software does not say.
  public var admission: AdmissionDocument?
  /// What ending a lease early costs.
  public var earlyEnd: EarlyEndDocument?
  /// How long it holds a booking that is not covered; nil when its bookings do not lapse.
  public var coverWithinMs: Int64?

  /// One with the fields that are always there.
  public init(limitMicros: Int64, pauseAfterMs: Int64, endAfterMs: Int64) {
    self.limitMicros = limitMicros
    self.pauseAfterMs = pauseAfterMs
    self.endAfterMs = endAfterMs
  }
}

/// An account with its lines: `GET /v1/accounts/{node}`.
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
  public var kind: Kind
  /// Its current state.
  public var state: State
  /// When it was read or noted.
  public var timeMs: Int64
  /// By how much the other node owes more; negative for less.
  public var amountMicros: Int64
  /// What it is, for people.
  public var text: String
  /// The reference of a payment.
  public var reference: String?
  /// What the owner should check about a payment; nil when there is nothing.
  public var warnings: [String]?
  /// What is unpaid of an agreed lease. Payments settle the oldest leases first.
  public var unpaidMicros: Int64?
  /// The transactions in which this node has redeemed the vouchers of the line.
  public var claims: [TransactionDocument]?

  /// One with the fields that are always there.
  public init(id: String, kind: Kind, state: State, timeMs: Int64, amountMicros: Int64, text: String) {
    self.id = id
    self.kind = kind
    self.state = state
    self.timeMs = timeMs
    self.amountMicros = amountMicros
    self.text = text
  }
}

/// A payment to make or to note: the body of `POST /v1/accounts/{node}/bill` and `…/payments`.
public struct PaymentRequest: Codable, Hashable, Sendable {
  /// `payment`, `refund` or `correction`; nil for a payment.
  public var kind: String?
  /// In the market's currency; nil in a bill for what is owed.
  public var amountMicros: Int64?
  /// `bitcoin`, `lightning`, `token`, `bank` or `other`; nil in a bill for the payee's first way.
  public var way: String?
  /// What a unit of the way's currency is worth; nil for the payee's rate.
  public var rateMicros: Int64?
  /// Where that rate is from.
  public var rateSource: String?
  /// The payee's address, with which the payer agrees to a new one.
  public var address: String?
  /// Letters, digits and hyphens. A payment needs the one of its bill, or any other new one.
  public var reference: String?
  /// For people.
  public var note: String?

  /// One that states nothing.
  public init() {}
}

/// How to pay a node: the answer of `POST /v1/accounts/{node}/bill`.
public struct BillDocument: Codable, Hashable, Sendable {
  /// The payee.
  public var node: String
  /// What to note once it is paid.
  public var payment: PaymentRequest
  /// What will be credited, in the market's currency.
  public var amountMicros: Int64
  /// All ways in which the payee takes money.
  public var ways: [String]
  /// The amount to send, with its currency; nil when the payee names no way.
  public var sent: String?
  /// Where to, for people.
  public var destination: String?
  /// Where the last payment went, when this address is new. There is no link until the payer agrees.
  public var formerDestination: String?
  /// What a wallet opens.
  public var link: String?
  /// The QR code's rows without a margin, `1` for dark.
  public var code: [String]?
  /// What the payer should check first, such as a rate that is out of date; nil when there is nothing.
  public var warnings: [String]?

  /// One with the fields that are always there.
  public init(node: String, payment: PaymentRequest, amountMicros: Int64, ways: [String]) {
    self.node = node
    self.payment = payment
    self.amountMicros = amountMicros
    self.ways = ways
  }
}

/// Where the meter of a lease stands.
public struct ReadingDocument: Codable, Hashable, Sendable {
  public enum PauseReason: String, OpenEnum {
    /// The renter's credit and funds are used up.
    case credit
    /// The renter has not signed its readings.
    case unsigned
    case unknown
  }

  /// What both have signed.
  public var agreedMicros: Int64
  /// What only the provider has signed, on top of that.
  public var claimedMicros: Int64
  /// The GPU-seconds that both have signed.
  public var gpuSeconds: Int64
  /// Why the renter's node does not sign the claim, for people.
  public var objection: String?
  /// Why a pause is announced or has begun.
  public var pauseReason: PauseReason?
  /// Why this node's Lightning wallet does not prevent or end a pause for credit, for people.
  public var paymentProblem: String?
  /// When the pause begins at the earliest; of a paused lease, when it is ended.
  public var deadlineMs: Int64?
  /// Who has measured the figures below; nil when nobody has.
  public var source: String?
  /// The energy of the GPUs.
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

/// What one source has earned in a month: the element of `GET /v1/earnings`.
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
  /// Where the money comes from.
  public var source: Source
  /// The class's id; empty unless the source is `leases`.
  public var gpuClass: String
  /// The machine's name; empty for leases that never had one.
  public var machine: String
  /// The GPU time that both have signed.
  public var soldGpuSeconds: Int64
  /// The GPU time in which node and worker ran and nothing was charged.
  public var idleGpuSeconds: Int64
  /// What both have signed, with tax. Negative for corrections.
  public var agreedMicros: Int64
  /// The tax that `agreedMicros` includes.
  public var taxMicros: Int64
  /// What only this node has signed.
  public var claimedMicros: Int64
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
  /// Confirms that a payment arrived.
  public static let confirmPayment = APIRoute<NoBody, AccountLineDocument>(
    .post, "payments/:id/confirm", repetition: .restartable)
  /// Reports that a payment did not arrive.
  public static let declinePayment = APIRoute<NoBody, AccountLineDocument>(
    .post, "payments/:id/decline", repetition: .restartable)
  /// What the node has earned.
  public static let earnings = APIRoute<NoBody, [EarningsDocument]>(.get, "earnings")
}
