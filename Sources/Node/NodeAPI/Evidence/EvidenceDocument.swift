import Market

/// What an evidence file is to be about.
public enum EvidenceSubject: Hashable, Sendable {
  /// A lease or a claim, by its id or the first digits.
  case id(String)
  /// This node's business as a provider.
  case period(startMs: Timestamp, endMs: Timestamp)
}

/// The signed documents about a lease, a claim or a period, for a lender or an investor.
public struct EvidenceDocument: Codable, Hashable, Sendable, SignedJSON {
  /// What it is about.
  public enum Kind: String, Codable, CaseIterable, Sendable {
    case lease, claim, period
  }

  /// A lease with its proofs.
  public struct Lease: Codable, Hashable, Sendable {
    /// The proof of the trade.
    public var receipt: ReceiptDocument
    /// A base64 `Lease` message with the signed readiness and its check, the agreed reading, and any early end.
    public var proof: String
    /// What the issuer says was paid for it. Nil when it does not know.
    public var paidMicros: Int64?
    /// What the issuer says it has earned, with corrections and withheld hours. Nil when that is what the reading
    /// costs.
    public var revenueMicros: Int64?
    /// In Base64: the result of its speed test, with both signatures.
    public var speed: String?

    public init(receipt: ReceiptDocument, proof: String, paidMicros: Int64?) {
      self.receipt = receipt
      self.proof = proof
      self.paidMicros = paidMicros
    }
  }

  /// `p2pnode-evidence-v4`, or an earlier version in a file that an earlier release has written.
  public var format: String = EvidenceVersion.current.rawValue
  /// The network's id.
  public var network: String
  /// The currency's code.
  public var currency: String
  /// The key that has signed the file.
  public var issuer: String
  /// When it was written.
  public var writtenMs: Timestamp
  /// What it is about.
  public var kind = Kind.period
  /// The id of the lease or the claim.
  public var subject: String?
  /// The provider of everything in it.
  public var provider: String
  /// The start of the period, the lease or the claim.
  public var startMs: Timestamp = 0
  /// The end of the period.
  public var endMs: Timestamp = 0
  /// The leases. Those of a share are in its postings instead.
  public var leases: [Lease] = []
  /// For each claim its documents in Base64, each a `ClaimEntry` without an account. The claim itself comes first.
  public var claims: [[String]] = []
  /// For a period: the GPUs that the provider says it had in service.
  public var service: [GPUBlockDocument] = []
  /// In Base64: the provider's latest profile as a `Bulletin`. Nil when the issuer has none.
  public var profile: String?
  /// A summary of the other fields. `verify` recomputes it.
  public var summary: EvidenceSummary?
  /// The issuer's signature over the other fields, encoded as JSON with sorted keys and no whitespace.
  public var signature: String?

  /// An empty file about the issuer's own business.
  public init(network: String, currency: String, issuer: String, writtenMs: Timestamp) {
    self.network = network
    self.currency = currency
    self.issuer = issuer
    self.writtenMs = writtenMs
    provider = issuer
  }
}

/// What an evidence file shows, sorted by who vouches for it.
public struct EvidenceSummary: Codable, Hashable, Sendable {
  /// What the provider and each buyer have both signed.
  public struct Signed: Codable, Hashable, Sendable {
    /// The trades.
    public var leases = 0
    /// Their total by the receipts.
    public var boughtMicros: Int64 = 0
    /// How many different keys have bought them.
    public var buyers = 0
    /// The largest buyer's part of the revenue, in hundredths of a percent.
    public var largestBuyerBasisPoints: Int64 = 0
    /// The leases whose machine the buyer has checked.
    public var checked = 0
    /// The leases that ended by the provider's fault.
    public var failed = 0
    /// The GPU time in the readings.
    public var gpuSeconds: Int64 = 0
    /// What the readings cost.
    public var revenueMicros: Int64 = 0
    /// The revenue per GPU-hour. Nil without a reading.
    public var perGpuHourMicros: Int64?

    /// No leases.
    public init() {}
  }

  /// Figures that only the provider can know. Those that the file does not state are nil.
  public struct Stated: Codable, Hashable, Sendable {
    /// The revenue with corrections and withheld hours, if any lease has some.
    public var revenueMicros: Int64?
    /// What the buyers have paid.
    public var paidMicros: Int64?
    /// The GPU time in service.
    public var availableGpuSeconds: Int64?
    /// The part of that which was billed, in hundredths of a percent.
    public var utilisationBasisPoints: Int64?
    /// The mean load of the GPUs in leases.
    public var loadPercent: Int64?
    /// The energy of the leases in which it was measured.
    public var joules: Int64?
    /// What those leases have earned for each kWh.
    public var perKwhMicros: Int64?
    /// Billions of operations per kWh: the tested compute, times the GPU time and the load, over the energy.
    public var gopPerKwh: Int64?
    /// How many claims the provider's profile lists.
    public var publishedClaims: Int64?
    /// The part of its earnings that it has promised according to that profile, in basis points.
    public var promisedBasisPoints: Int64?

    /// No figures.
    public init() {}
  }

  /// A claim.
  public struct Claim: Codable, Hashable, Sendable {
    /// Its id.
    public var id: String
    /// Its kind.
    public var kind: ClaimDocument.Kind
    /// Its parties and terms, for people.
    public var terms: String
    /// Whether a second party has signed it: the provider a resale, or the beneficiary a share or a pledge.
    public var isCountersigned: Bool
    /// Its state by the provider's status.
    public var state = ClaimDocument.State.pending
    /// Its outcome by the provider's status.
    public var outcome: ClaimDocument.Outcome?
    /// The proceeds that the provider has signed that it credited to its beneficiaries.
    public var distributedMicros: Int64 = 0

    /// A claim on which the provider has not decided.
    public init(id: String, kind: ClaimDocument.Kind, terms: String, isCountersigned: Bool) {
      self.id = id
      self.kind = kind
      self.terms = terms
      self.isCountersigned = isCountersigned
    }
  }

  /// A speed test that a renter and the provider have signed.
  public struct SpeedTest: Codable, Hashable, Sendable {
    /// The lease's id.
    public var lease: String
    /// The key that timed it.
    public var renter: String
    /// The lease's class.
    public var gpuClass: String
    /// When it ended.
    public var timeMs: Timestamp
    /// What it has shown.
    public var report: SpeedReport

    public init(lease: String, renter: String, gpuClass: String, timeMs: Timestamp, report: SpeedReport) {
      self.lease = lease
      self.renter = renter
      self.gpuClass = gpuClass
      self.timeMs = timeMs
      self.report = report
    }
  }

  /// One bar of the charts. A lease is spread evenly over the time that its reading covers.
  public struct Interval: Codable, Hashable, Sendable {
    /// Its first moment.
    public var startMs: Timestamp
    /// What the readings cost.
    public var revenueMicros: Int64 = 0
    /// The GPU time in the readings.
    public var gpuSeconds: Int64 = 0
    /// The GPU time in service.
    public var availableGpuSeconds: Int64 = 0
    /// The energy.
    public var joules: Int64 = 0

    public init(startMs: Timestamp) { self.startMs = startMs }
  }

  /// What the file is about, for people.
  public var title: String
  /// The currency's code.
  public var currency: String
  /// What two parties have signed.
  public var signed = Signed()
  /// Figures that only the provider has stated.
  public var stated = Stated()
  /// The claims.
  public var claims: [Claim] = []
  /// The speed tests; nil if there are none.
  public var speedTests: [SpeedTest]?
  /// The figures over time.
  public var intervals: [Interval] = []
  /// What the reader should know before relying on it, a sentence each.
  public var cautions: [String] = []

  public init(title: String, currency: String) {
    self.title = title
    self.currency = currency
  }
}

/// What `prove` has written.
public struct EvidenceFileDocument: Codable, Hashable, Sendable {
  /// The file's path.
  public var file: String
  /// What it shows.
  public var summary: EvidenceSummary?

  public init(file: String, summary: EvidenceSummary?) {
    self.file = file
    self.summary = summary
  }
}

extension API {
  /// The evidence for an `id`, or from `start_ms` to `end_ms`, in any `format`.
  public static let evidence = APIRoute<NoBody, RawContent>(.get, "evidence")
  /// The evidence as JSON.
  public static let evidenceDocument = evidence.answering(EvidenceDocument.self)
}
