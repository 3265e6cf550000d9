import Market

/// A new claim: the body of `POST /v1/claims`.
public struct ClaimRequest: Codable, Hashable, Sendable {
  /// What kind of claim it is.
  public var kind: ClaimDocument.Kind
  /// For a resale or a pledge: the lease, by its id or the first digits.
  public var lease: String?
  /// How many of its GPUs. Defaults to all that are free.
  public var gpus: Int64?
  /// The start of the hours or of a share's period. Defaults to as early as possible.
  public var startMs: Timestamp?
  /// Their end. Defaults to the end of the lease. A share needs one.
  public var endMs: Timestamp?
  /// The price per GPU-hour of a resale, or the opening price of a foreclosure, which defaults to the lease's price.
  public var askMicros: Int64?
  /// The lender or the investor.
  public var node: String?
  /// The loan, or the price of a share.
  public var priceMicros: Int64?
  /// The debt of a pledge, which defaults to the loan, or the cap of a share.
  public var capMicros: Int64?
  /// For a pledge: when the debt is due.
  public var dueMs: Timestamp?
  /// For a pledge: the ratio of value to debt for a warning, in hundredths of a percent.
  public var warningBasisPoints: Int64?
  /// For a share: its part, in hundredths of a percent.
  public var basisPoints: Int64?
  /// For a share: the class whose earnings it covers. Defaults to all.
  public var gpuClass: String?
  /// For a share: the machine of the provider's cluster whose earnings count. Defaults to all.
  public var machine: String?
  /// `true` previews the claim without creating it.
  @OmittedIfFalse public var dryRun: Bool = false

  /// The ratio for a warning when a request names none.
  public static let defaultWarningBasisPoints: Int64 = 12_000

  public init(_ kind: ClaimDocument.Kind) { self.kind = kind }
}

/// An instruction to the provider about a claim.
public struct ClaimInstructionRequest: Codable, Hashable, Sendable {
  /// The action to perform.
  public var action: ClaimDocument.Action
  /// To reprice: the new price per GPU-hour.
  public var askMicros: Int64?
  /// To transfer: the other node.
  public var node: String?

  public init(_ action: ClaimDocument.Action, askMicros: Int64? = nil, node: String? = nil) {
    self.action = action
    self.askMicros = askMicros
    self.node = node
  }
}
