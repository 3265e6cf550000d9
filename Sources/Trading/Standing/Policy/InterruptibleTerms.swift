import Market
import NodeAPI

/// How a standing offer sells its hours as interruptible ones.
struct InterruptibleTerms: Equatable, Sendable {
  enum Basis: Equatable, Sendable {
    case fixed(micros: Int64)
    /// A part of the firm price, in millionths.
    case firmPrice(factor: Int64)
  }

  let basis: Basis
  let notice: InterruptionNotice

  /// Nil if the standing offer sells only firm hours.
  init?(_ document: StandingOfferDocument, firmBasis: StandingOffer.Basis?, genesis: Genesis) throws(InvalidValue) {
    guard let text = document.interruptible else {
      if let notice = document.notice {
        throw InvalidValue("notice", notice, allowed: "only with an interruptible price")
      }
      return nil
    }
    let prices =
      firmBasis == nil
      ? "an amount such as 0.20, since there is no firm price"
      : "a price below the firm one, or a part of it such as 50%"
    basis = try StandingOffer.read("interruptible", text, allowed: prices) { Self.basis($0, below: firmBasis, genesis) }

    let shortest = InterruptionNotice.shortestMilliseconds(slotMilliseconds: genesis.slotMilliseconds)
    let spans = [shortest, InterruptionNotice.longestMilliseconds].map(DurationText.format).joined(separator: " to ")
    notice = try StandingOffer.read("notice", document.notice ?? StandingOfferDocument.usualNotice, allowed: spans) {
      text in
      DurationText.parse(text).flatMap { $0 >= shortest ? InterruptionNotice(milliseconds: $0) : nil }
    }
  }

  private static func basis(_ text: String, below firmBasis: StandingOffer.Basis?, _ genesis: Genesis) -> Basis? {
    if let micros = StandingOffer.price(text, genesis) {
      if case .fixed(let firmMicros) = firmBasis, firmMicros <= micros { return nil }
      return .fixed(micros: micros)
    }
    let digits = text.dropLast().filter { !$0.isWhitespace }
    guard firmBasis != nil, text.hasSuffix("%"), let percent = TypedNumber.micros(digits[...]) else { return nil }
    let factor = percent / 100
    return (1..<Decimal.microsPerUnit).contains(factor) ? .firmPrice(factor: factor) : nil
  }
}
