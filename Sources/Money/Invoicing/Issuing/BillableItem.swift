import Market
import NodeCrypto

/// One sale or correction in the seller's account with a customer, at its present amount.
public struct BillableItem: Hashable, Sendable {
  /// The month in which the account books it.
  public let month: Month
  /// What was sold.
  public let item: InvoiceItem
  /// The GPU time; 0 for an adjustment.
  public let gpuSeconds: Int64
  /// The amount in micro-units, with tax. Negative for a correction in the customer's favor.
  public let micros: Int64
  /// The part of the amount that the customer has not paid.
  public var dueMicros: Int64

  /// A sale, or with a negative amount a correction.
  public init(month: Month, item: InvoiceItem, gpuSeconds: Int64 = 0, micros: Int64) {
    self.month = month
    self.item = item
    self.gpuSeconds = gpuSeconds
    self.micros = micros
    dueMicros = max(0, micros)
  }
}

/// What sales have in common when they share a line, and by which later invoices recognize what has been billed.
struct LineKey: Hashable, Comparable {
  private enum Subject: Hashable, Comparable {
    case gpuTime(gpuClass: String, price: Price)
    // Without the description, so that new wording never bills an adjustment again.
    case adjustment(Digest)
  }

  private let month: Month
  private let subject: Subject

  init(month: Month, item: InvoiceItem) {
    self.month = month
    switch item {
    case .gpuTime(let gpuClass, let price): subject = .gpuTime(gpuClass: gpuClass, price: price)
    case .adjustment(let id, _): subject = .adjustment(id)
    }
  }

  static func < (left: Self, right: Self) -> Bool { (left.month, left.subject) < (right.month, right.subject) }
}

extension Sequence<BillableItem> {
  /// Adds up the items that share a line, drops the sums that are zero, and sorts the rest.
  func grouped() -> [BillableItem] {
    let groups = Dictionary(grouping: self) { LineKey(month: $0.month, item: $0.item) }
    let sums = groups.sorted { $0.key < $1.key }.map { _, items in
      BillableItem(
        month: items[0].month,
        item: items[0].item,
        gpuSeconds: Int64(clamping: items.reduce(Int128(0)) { $0 + Int128($1.gpuSeconds) }),
        micros: Int64(clamping: items.reduce(Int128(0)) { $0 + Int128($1.micros) }))
    }
    return sums.filter { $0.micros != 0 }
  }
}
