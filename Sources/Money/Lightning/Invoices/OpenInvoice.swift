import Market
import NodeCrypto
import Records
import Wire

/// An invoice between two nodes whose payment is not in their account yet.
public struct OpenInvoice: Hashable, Sendable {
  /// What this node has to do with it. The numbers are on disk.
  public enum Stage: UInt8, CaseIterable, Sendable {
    /// This node has issued it.
    case issued = 1
    /// This node is paying it.
    case paying
    /// This node may have paid it before it lost its disk.
    case adopted
    /// The payment can no longer arrive, or the owner has said so. The wallet is still asked from time to time.
    case abandoned
    /// It is paid.
    case paid
    /// The wallet has refused or failed every request to pay it so far.
    case refused
    /// This node has issued it, and another one since. It may still be paid.
    case replaced

    public var isIncoming: Bool { self == .issued || self == .replaced }
  }

  /// How long a payment may take to begin, in milliseconds.
  public static let lifetimeMilliseconds: TimeSpan = 120_000
  /// How long the Lightning network can hold a payment before it settles or fails: 2,016 blocks, and a margin.
  public static let longestHoldMilliseconds: TimeSpan = 15 * 86_400_000

  public let invoice: LightningInvoice
  /// Its description.
  public let memo: InvoiceMemo
  /// The other party.
  public let node: NodeID
  /// What this node has to do with it.
  public var stage: Stage
  /// After this time, the wallet begins no payment of it.
  public let deadline: Timestamp

  /// An invoice that is open from now on; nil unless its amount is that of its memo.
  public init?(_ invoice: LightningInvoice, with node: NodeID, _ stage: Stage, now: Timestamp) {
    self.init(invoice, node: node, stage: stage, deadline: min(invoice.expiry, now + Self.lifetimeMilliseconds))
  }

  private init?(_ invoice: LightningInvoice, node: NodeID, stage: Stage, deadline: Timestamp) {
    guard let memo = InvoiceMemo(invoice.description), let amount = invoice.millisatoshis,
      amount.quotientAndRemainder(dividingBy: 1000) == (memo.satoshis, 0)
    else { return nil }
    self.invoice = invoice
    self.memo = memo
    self.node = node
    self.stage = stage
    self.deadline = deadline
  }

  /// What identifies its payment.
  public var hash: PaymentHash { invoice.hash }

  /// Whether no payment of it can still settle.
  public func isVoid(now: Timestamp) -> Bool { now > deadline + Self.longestHoldMilliseconds }
}

extension OpenInvoice: WireCoded {
  /// The same as a message.
  public var wire: WireOpenInvoice {
    var wire = WireOpenInvoice()
    wire.invoice = invoice.text
    wire.description_p = invoice.separateDescription
    wire.node = .init(node.bytes)
    wire.stage = UInt32(stage.rawValue)
    wire.deadlineMs = deadline.wire
    return wire
  }

  /// Reads a stored invoice.
  public init(wire: WireOpenInvoice) throws(DocumentError) {
    let open = try OpenInvoice(
      LightningInvoice(wire.invoice, separateDescription: wire.description_p),
      node: Field.identifier(wire.node, "node"), stage: Field.choice(wire.stage, "stage"),
      deadline: Field.time(wire.deadlineMs, "deadline_ms"))
    guard let open else { throw .field("invoice", value: "without a memo", allowed: "one between two nodes") }
    self = open
  }
}
