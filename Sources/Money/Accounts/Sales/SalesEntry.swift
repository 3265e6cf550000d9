import Claims
import Invoicing
import Leases
import Market
import NodeCrypto
import Payments
import Settlement

/// One of the two owners of an account.
public enum AccountSide: CaseIterable, Sendable {
  /// This node's owner.
  case own
  /// The other node's owner.
  case other

  var opposite: AccountSide { self == .own ? .other : .own }
}

/// An agreed amount in one owner's sales to the other. Invoices, statements, earnings and the standing view all add up
/// these entries, so they show the same money.
public struct SalesEntry: Sendable {
  /// The document behind an entry.
  public enum Source: Sendable {
    /// A metered lease.
    case lease(Charge)
    /// A correction by which the buyer admits a debt that no agreed reading covers.
    case unmeteredSale(Payment)
    /// A correction by which the seller lowers the buyer's debt.
    case correction(Payment)
    /// The hours that a claim has taken out of a lease, which the provider sells to the lease's renter.
    case withheldHours(ClaimPosting, micros: Int64)
    /// The proceeds of resold or foreclosed hours, which their holder sells through the provider.
    case resale(ClaimPosting, micros: Int64)
  }

  /// The document behind it.
  public let source: Source
  /// The tax that its amount includes, in hundredths of a percent.
  public internal(set) var taxBasisPoints: Int64
  /// What the provider claims for a lease beyond the agreed amount, in micro-units.
  public let claimedMicros: Int64

  init(_ source: Source, taxBasisPoints: Int64 = 0, claimedMicros: Int64 = 0) {
    self.source = source
    self.taxBasisPoints = taxBasisPoints
    self.claimedMicros = claimedMicros
  }

  /// The amount in micro-units, with tax. A correction's is negative.
  public var micros: Int64 {
    switch source {
    case .lease(let charge): charge.agreedMicros
    case .unmeteredSale(let payment): payment.micros
    case .correction(let payment): -payment.micros
    case .withheldHours(_, let micros), .resale(_, let micros): micros
    }
  }

  /// The tax in the amount, in micro-units.
  public var taxMicros: Int64 { TaxTreatment.tax(includedIn: micros, basisPoints: taxBasisPoints) }

  /// The month in which it is booked.
  public var month: Month { Month(of: time) }

  var time: Timestamp {
    switch source {
    case .lease(let charge): charge.time
    case .unmeteredSale(let payment), .correction(let payment): payment.time
    case .withheldHours(let posting, _), .resale(let posting, _): posting.time
    }
  }

  var posting: ClaimPosting? {
    switch source {
    case .withheldHours(let posting, _), .resale(let posting, _): posting
    case .lease, .unmeteredSale, .correction: nil
    }
  }

  /// The part of the amount without tax that was earned in some times, in micro-units.
  ///
  /// A lease earns evenly while its machine runs. What it costs to end early is earned by then too, not in the hours that
  /// the lease no longer uses.
  func netMicros(in times: Range<Timestamp>) -> Int64 {
    let netMicros = micros - taxMicros
    guard case .lease(let charge) = source else { return times.contains(time) ? netMicros : 0 }
    guard let reading = charge.reading else { return 0 }
    let begin = charge.sale.terms.start
    let end = min(reading.time, charge.stopTime)
    guard begin < end else { return times.contains(end) ? netMicros : 0 }
    let overlap = (begin..<end).clamped(to: times)
    return netMicros.scaled(by: Int64(overlap.upperBound - overlap.lowerBound), over: Int64(end - begin))
  }

  var billableItem: BillableItem {
    switch source {
    case .lease(let charge):
      let item = InvoiceItem.gpuTime(gpuClass: charge.sale.terms.gpuClass, price: charge.sale.terms.price)
      return BillableItem(month: month, item: item, gpuSeconds: charge.reading?.gpuSeconds ?? 0, micros: micros)
    case .unmeteredSale(let payment):
      return BillableItem(month: month, item: Self.adjustment("GPU time, unmetered", payment), micros: micros)
    case .correction(let payment):
      return BillableItem(month: month, item: Self.adjustment("Correction", payment), micros: micros)
    case .withheldHours(let posting, _):
      let description = "GPU time of lease \(posting.lease?.short() ?? ""), resold or pledged"
      return BillableItem(month: month, item: .adjustment(id: posting.id, description: description), micros: micros)
    case .resale(let posting, _):
      let description = "GPU time, resold as lease \(posting.sale?.trade.short() ?? "")"
      return BillableItem(month: month, item: .adjustment(id: posting.id, description: description), micros: micros)
    }
  }

  private static func adjustment(_ title: String, _ payment: Payment) -> InvoiceItem {
    let note = payment.note.isEmpty ? "" : ": \(payment.note)"
    return .adjustment(id: payment.key, description: "\(title) (\(payment.reference))\(note)")
  }
}
