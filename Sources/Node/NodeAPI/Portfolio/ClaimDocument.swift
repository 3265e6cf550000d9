import Market

/// A resale, a revenue share or a pledge, as listed by `GET /v1/claims`.
public struct ClaimDocument: Codable, Hashable, Sendable {
  /// What kind of claim it is.
  public enum Kind: String, Codable, CaseIterable, Sendable {
    case resale, share, pledge
  }

  /// This node's part in it.
  public enum Role: String, Codable, CaseIterable, Sendable {
    case grantor, beneficiary, provider
    case formerBeneficiary = "former_beneficiary"
  }

  /// How far it has come. It is `pending` until the provider has answered.
  public enum State: String, Codable, CaseIterable, Sendable {
    case pending, unsecured, offered, accepted, active, foreclosed, closing, closed
  }

  /// Why it is closing or closed.
  public enum Outcome: String, Codable, CaseIterable, Sendable {
    case refused, declined, withdrawn, expired, repaid, completed
  }

  /// What a party can do about it.
  public enum Action: String, Codable, CaseIterable, Sendable {
    case accept, decline, withdraw, reprice, repay, foreclose, transfer
  }

  /// The claim's id.
  public var id: String
  /// What kind of claim it is.
  public var kind: Kind
  /// This node's role in the claim.
  public var role = Role.grantor
  /// The claim's state.
  public var state = State.pending
  /// Why it is closing or closed.
  public var outcome: Outcome?
  /// What the provider says about the outcome.
  public var note: String?
  /// The node that delivers the hours and keeps the accounts.
  public var provider: String
  /// The seller of a resale, the borrower of a pledge, or the provider of a share.
  public var grantor: String
  /// The node that receives the proceeds now.
  public var beneficiary: String
  /// The node that has been offered the share and has not answered.
  public var transferee: String?
  /// When it was granted.
  public var createdMs: Timestamp = 0
  /// When it expires unless it is in force by then.
  public var deadlineMs: Timestamp?
  /// The class of its GPUs. Nil for a share of all classes.
  public var gpuClass: String?
  /// For a share: the machine of the provider's cluster whose earnings count. Defaults to all.
  public var machine: String?
  /// The start of its hours or its period.
  public var startMs: Timestamp = 0
  /// Their end.
  public var endMs: Timestamp = 0
  /// The part of the proceeds, in hundredths of a percent.
  public var basisPoints: Int64 = 0
  /// The price of a share, or the loan of a pledge.
  public var priceMicros: Int64 = 0
  /// The cap of a share, or the debt of a pledge.
  public var capMicros: Int64?
  /// The part of the cap or debt that is still outstanding.
  public var outstandingMicros: Int64?
  /// The proceeds that this node has been credited; for the provider, those that it has credited.
  public var proceedsMicros: Int64 = 0
  /// For a resale or a pledge: its hours.
  public var hours: ClaimHoursDocument?
  /// For a pledge: when the debt is due.
  public var dueMs: Timestamp?
  /// For a pledge: the ratio of value to debt below which both parties are warned, in hundredths of a percent.
  public var warningBasisPoints: Int64?
  /// For a share: the most that the provider's other shares take of the same earnings, in hundredths of a percent.
  public var promisedBasisPoints: Int64?
  /// What this node still has to pay the provider before the claim can advance.
  public var payableMicros: Int64?
  /// What this node can do about it now.
  public var actions: [Action] = []
  /// What needs attention, a sentence each.
  public var warnings: [String] = []
  /// The periods in which the node could not check the provider's reports against its sales.
  public var unknownPeriods: [UnknownPeriodDocument]?
  /// In `GET /v1/claims/{id}`: the sales that were reported, the earliest first.
  public var sales: [ClaimSaleDocument]?
  /// In `GET /v1/claims/{id}`: the monthly statements of a share.
  public var statements: [ShareStatementDocument]?

  public init(id: String, kind: Kind, provider: String, grantor: String, beneficiary: String) {
    self.id = id
    self.kind = kind
    self.provider = provider
    self.grantor = grantor
    self.beneficiary = beneficiary
  }
}

/// A number of GPUs for a period.
public struct GPUBlockDocument: Codable, Hashable, Sendable {
  /// The number of GPUs.
  public var gpus: Int64
  /// The start of the period.
  public var startMs: Timestamp
  /// The end of the period, exclusive.
  public var endMs: Timestamp

  public init(gpus: Int64, startMs: Timestamp, endMs: Timestamp) {
    self.gpus = gpus
    self.startMs = startMs
    self.endMs = endMs
  }
}

/// The hours of a resale or a pledge.
public struct ClaimHoursDocument: Codable, Hashable, Sendable {
  /// The lease that they belong to.
  public var lease: String
  /// The GPUs at each time.
  public var blocks: [GPUBlockDocument]
  /// The total GPU time.
  public var gpuSeconds: Int64 = 0
  /// The GPU time that is sold.
  public var soldGpuSeconds: Int64 = 0
  /// The price per GPU-hour at which they are on sale, or at which a foreclosure would open.
  public var askMicros: Int64 = 0
  /// The provider's offers for them that are in this node's book.
  public var offers: [String] = []
  /// The further proceeds that the sold hours will bring if their buyers pay, after the fee.
  public var expectedMicros: Int64 = 0
  /// What the grantor has been charged for the hours that have left its lease. Nil for a lender.
  public var chargedMicros: Int64?
  /// For an open pledge: what the hours are worth by the book, after the fee. Nil when the book has no price for them.
  /// No hour counts for more than it cost.
  public var valueMicros: Int64?
  /// For an open pledge: what the unsold hours cost at the lease's price. Nil when the node does not have the lease's
  /// trade.
  public var costMicros: Int64?
  /// For an open pledge: how much of the unsold time other nodes' orders put a price on.
  public var pricedGpuSeconds: Int64?

  public init(lease: String, blocks: [GPUBlockDocument]) {
    self.lease = lease
    self.blocks = blocks
  }
}

/// A sale whose proceeds belong to a claim.
public struct ClaimSaleDocument: Codable, Hashable, Sendable {
  /// The trade's id.
  public var trade: String
  /// What was sold.
  public var block: GPUBlockDocument
  /// Its price per GPU-hour.
  public var priceMicros: Int64
  /// What the provider says that the buyer has paid.
  public var paidMicros: Int64
  /// What was credited for it.
  public var proceedsMicros: Int64

  public init(trade: String, block: GPUBlockDocument, priceMicros: Int64, paidMicros: Int64, proceedsMicros: Int64) {
    self.trade = trade
    self.block = block
    self.priceMicros = priceMicros
    self.paidMicros = paidMicros
    self.proceedsMicros = proceedsMicros
  }
}

/// What a provider has stated for one month of a share.
public struct ShareStatementDocument: Codable, Hashable, Sendable {
  /// The month in UTC, such as `2026-12`.
  public var month: String
  /// How many leases ended in it.
  public var sales: Int
  /// The share's proceeds from them.
  public var proceedsMicros: Int64

  public init(month: String, sales: Int, proceedsMicros: Int64) {
    self.month = month
    self.sales = sales
    self.proceedsMicros = proceedsMicros
  }
}

extension API {
  /// The claims of a `scope`, or those with one `provider`.
  public static let claims = APIRoute<NoBody, [ClaimDocument]>(.get, "claims")
  /// One claim.
  public static let claim = APIRoute<NoBody, ClaimDocument>(.get, "claims/:id")
  /// Grants a resale, share or pledge.
  public static let grantClaim = APIRoute<ClaimRequest, ClaimDocument>(
    .post, "claims", repetition: .atMostOnce, need: .book)
  /// Acts on a claim.
  public static let instructClaim = APIRoute<ClaimInstructionRequest, ClaimDocument>(
    .post, "claims/:id/instructions", repetition: .atMostOnce)
}
