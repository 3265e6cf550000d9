import Market
import NodeCrypto

/// What a renter agrees to by confirming a plan. No purchase costs or locks more.
public struct PurchaseTerms: Codable, Hashable, Sendable {
  /// The provider's id.
  public var provider: NodeID
  /// The index of the machine in the request's `machines`; 0 for an extension.
  public var choice: Int
  /// The class's id.
  public var gpuClass: String
  /// The GPUs of each machine.
  public var gpus: Int64
  /// When the lease starts.
  public var startMs: Timestamp
  /// Its length.
  public var durationMs: TimeSpan
  /// Micro-units per GPU-hour.
  public var priceMicros: Int64
  /// The most that all machines cost together.
  public var totalMicros: Int64
  /// The most that the wallet adds to its deposit with the provider.
  public var lockedMicros: Int64
  /// What ending the lease early costs: the whole `window`, or the time `used`.
  public var earlyEnd: EarlyEndDocument
  /// For how long the lease runs while the renter's node is off; 0 if it needs the node.
  public var unattendedMs: TimeSpan = 0
  /// The notice before an interruption. Nil for a firm lease.
  public var interruptionNoticeMs: TimeSpan?
  /// `true` if the length follows from `at_most_micros`. The end is then confirmed, and a later start shortens the
  /// lease.
  @OmittedIfFalse public var isOpenEnded: Bool = false
  /// The parts of a chain. Exactly these are bought, or none.
  public var parts: [QuoteDocument.Part]?
  /// What the offers of those parts have to meet.
  public var requirements: RequirementsDocument?

  public init(_ quote: QuoteDocument.Piece, choice: Int) {
    self.choice = choice
    provider = quote.provider
    gpuClass = quote.gpuClass
    gpus = quote.gpus
    startMs = quote.startMs
    durationMs = quote.endMs - quote.startMs
    priceMicros = quote.priceMicros
    totalMicros = quote.totalMicros
    lockedMicros = max(quote.deposit?.maximumMicros ?? 0, quote.deposit?.lightning?.laterDepositMicros ?? 0)
    interruptionNoticeMs = quote.interruptible?.noticeMs
    earlyEnd = quote.earlyEnd
    parts = quote.parts
  }
}

/// One way to carry out a purchase.
public struct PurchasePlan: Codable, Hashable, Sendable {
  /// What the renter confirms.
  public var terms: PurchaseTerms
  /// The offer, the machine, and the account with the provider. Its total is for all machines.
  public var quote: QuoteDocument.Piece
  /// Where the machine is.
  public var region: String?
  /// What all machines cost an hour, in micro-units.
  public var hourlyMicros: Int64
  /// For how long the machines are free from the start on.
  public var freeMs: TimeSpan
  /// The expected time from the start until the machine has its image, the data and a workspace's downloads.
  public var preparationMs: TimeSpan = 0
  /// What your computer has to send.
  public var uploadBytes: Int64?
  /// What a workspace has left out, and the machine will probably download again.
  public var downloadBytes: Int64?
  /// `true` if the provider should still have the workspace's disk. That is not promised.
  @OmittedIfFalse public var hasKeptDisk: Bool = false
  /// What the whole work is expected to cost.
  public var expectedMicros: Int64
  /// How much the renter's credit, advance payments and wallet can cover with this provider.
  public var coverMicros: Int64
  /// Sentences that say what is locked, what ending early costs, and how long the lease runs unattended.
  public var notes: [String] = []
  /// Sentences about what may go wrong.
  public var warnings: [String] = []
  /// Why it cannot be bought. Nil if it can.
  public var obstacle: String?
  /// The payment in advance that would cover it. Nil if none is needed, or none would help.
  public var missingMicros: Int64?

  /// A plan that buys exactly what a quote has.
  public init(terms: PurchaseTerms, quote: QuoteDocument.Piece, hourlyMicros: Int64, coverMicros: Int64) {
    self.terms = terms
    self.quote = quote
    self.hourlyMicros = hourlyMicros
    self.coverMicros = coverMicros
    freeMs = terms.durationMs
    expectedMicros = terms.totalMicros
  }
}

/// The ways to carry out a purchase. A plan reserves nothing.
public struct PurchasePlans: Codable, Hashable, Sendable {
  /// Up to three plans, the best first.
  public var plans: [PurchasePlan] = []
  /// The plans that were passed over, each with its obstacle.
  public var skipped: [PurchasePlan] = []
  /// Why nothing can be bought. Nil if something can.
  public var reason: String?
  /// What the cheapest free machine costs an hour, if only the request's price limit rules it out.
  public var hourlyMicrosAboveLimit: Int64?

  /// How many providers this search has found to be offline, unreachable or manual.
  public var unusableProviders: Int?
  /// Present while the search is still running: how many providers have been checked. Repeat the request within five
  /// seconds.
  public var searchedProviders: Int?

  /// No plans yet.
  public init() {}
}
