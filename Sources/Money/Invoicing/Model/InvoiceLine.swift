import Market
import NodeCrypto

/// What a line of an invoice is for.
public enum InvoiceItem: Hashable, Sendable {
  /// All leases of one GPU class at one price, which includes tax.
  case gpuTime(gpuClass: String, price: Price)
  /// A sale without a meter reading, or a correction. The id identifies it in the account.
  case adjustment(id: Digest, description: String)

  /// The longest description of an adjustment, in bytes.
  public static let maximumDescriptionBytes = 300
  static let maximumClassBytes = 64
}

/// One line of an invoice or credit note. Its amounts are never negative.
public struct InvoiceLine: Hashable, Sendable {
  /// The month of the supply.
  public let month: Month
  /// What was supplied.
  public let item: InvoiceItem
  /// The GPU time; 0 for an adjustment.
  public let gpuSeconds: Int64
  /// The part of the account that the line bills, in micro-units with tax.
  public let ledgerMicros: Int64
  /// The amount without tax.
  public internal(set) var net: Cents
}
