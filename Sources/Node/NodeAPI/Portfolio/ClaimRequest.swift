/// A new claim: the body of `POST /v1/claims`.
public struct ClaimRequest: Codable, Hashable, Sendable {
  /// What kind of claim it is.
  public var kind: ClaimDocument.Kind
  /// Of a resale or a pledge: the lease, by its id or the first digits.
  public var lease: String?
  /// How many of its GPUs; nil for all that are free.
  public var gpus: Int64?
  /// The start of the hours or of a share's period; nil for as early as possible.
  public var startMs: Int64?
  /// Their end; nil for the end of the lease. A share needs one.
  public var endMs: Int64?
  /// The price per GPU-hour of a resale, or the opening price of a foreclosure, which is otherwise the lease's.
  public var askMicros: Int64?
  /// The lender or the investor.
  public var node: String?
  /// The loan, or the price of a share.
  public var priceMicros: Int64?
  /// The debt, which is otherwise the loan, or the cap of a share.
  public var capMicros: Int64?
  /// Of a pledge: when the debt is due.
  public var dueMs: Int64?
  /// Of a pledge: the ratio of value to debt for a warning, in hundredths of a percent.
  public var warningBasisPoints: Int64?
  /// Of a share: its part, in hundredths of a percent.
  public var basisPoints: Int64?
  /// Of a share: the class whose earnings it covers; nil for all.
  public var gpuClass: String?
  /// Of a share: the machine of the provider's cluster whose earnings count; nil for all.
  public var machine: String?
  /// `true` to see the claim without granting it.
  public var dryRun: Bool?

  /// The ratio for a warning when a request names none.
  public static let defaultWarningBasisPoints: Int64 = 12_000

  /// A request that states only the kind.
  public init(_ kind: ClaimDocument.Kind) { self.kind = kind }
}

/// What the provider is to do about a claim: the body of `POST /v1/claims/{id}/instructions`.
public struct ClaimInstructionRequest: Codable, Hashable, Sendable {
  /// What is to be done.
  public var action: ClaimDocument.Action
  /// To reprice: the new price per GPU-hour.
  public var askMicros: Int64?
  /// To transfer: the other node.
  public var node: String?

  /// An instruction.
  public init(_ action: ClaimDocument.Action, askMicros: Int64? = nil, node: String? = nil) {
    self.action = action
    self.askMicros = askMicros
    self.node = node
  }
}
