import Market

/// What a renter saves with interruptible hours, and what it risks.
public struct InterruptibleDocument: Codable, Hashable, Sendable {
  /// How long the machine keeps running after the provider gives notice.
  public var noticeMs: TimeSpan
  /// What a firm GPU-hour costs at this provider, or else at the cheapest one; nil if none is on offer.
  public var firmPriceMicros: Int64?
  /// How often the provider has interrupted in the last week, by its own account; nil if its profile is unknown.
  public var interruptions: Int64?
  /// The total running time of its interruptible leases in that week.
  public var rentedMs: TimeSpan?

  /// Hours with this notice.
  public init(noticeMs: TimeSpan) { self.noticeMs = noticeMs }

  /// The saving, the notice and the provider's history, a sentence each.
  public func sentences(priceMicros: Int64, currency: String) -> [String] {
    let notice = DurationText.format(noticeMs)
    let terms = "Interruptible: the provider can end the lease with \(notice) of notice, which is not billed."
    return [terms, saving(priceMicros: priceMicros, currency: currency), history].compactMap(\.self)
  }

  /// What an amount at the interruptible price comes to at the firm one, if that is known.
  package func atFirmPrice(_ micros: Int64, insteadOf priceMicros: Int64) -> Int64 {
    guard let firmPriceMicros, firmPriceMicros > priceMicros, priceMicros > 0 else { return micros }
    return Int64(clamping: Int128(micros) * Int128(firmPriceMicros) / Int128(priceMicros))
  }

  private func saving(priceMicros: Int64, currency: String) -> String? {
    guard let firmPriceMicros, firmPriceMicros > priceMicros else { return nil }
    let percent = Int((100 - 100 * Double(priceMicros) / Double(firmPriceMicros)).rounded())
    return "You save \(percent)% against the firm price of \(Decimal.format(micros: firmPriceMicros)) \(currency)."
  }

  private var history: String {
    guard let interruptions, let rentedMs else { return "How often this provider interrupts is not known." }
    let hours = rentedMs < 3_600_000 ? "under 1h" : "\(rentedMs / 3_600_000)h"
    return "It reports \(counted(interruptions, "interruption")) in \(hours) of such leases in the last week."
  }
}

extension QuoteDocument.Piece {
  /// What an amount at this piece's price comes to after a move to firm hours.
  package func atFirmPrice(_ micros: Int64) -> Int64 {
    interruptible?.atFirmPrice(micros, insteadOf: priceMicros) ?? micros
  }

  /// What interruptible hours mean for this piece: its own, or those that have to make way for it.
  public func interruptionNotes(currency: String) -> [String] {
    if let interruptible { return interruptible.sentences(priceMicros: priceMicros, currency: currency) }
    guard let waitMs else { return [] }
    let wait = DurationText.format(waitMs)
    return ["The machine may be up to \(wait) late while an interruptible lease leaves. You pay nothing for the wait."]
  }
}

extension ProviderTermsDocument {
  /// Replaces the terms that apply only to firm leases.
  public mutating func restrictToInterruptibleHours() {
    earlyEnd = .timeUsed
    resaleFeeBasisPoints = nil
    takesPledges = nil
  }
}
