import Market

/// A parsed line about money.
public enum MoneyCommand: Hashable, Sendable {
  /// `accounts`.
  case accounts
  /// `accounts NODE`.
  case account(String)
  /// `pay NODE …`.
  case pay(String, PaymentRequest)
  /// `paid NODE …` or `correct NODE …`.
  case note(String, PaymentRequest)
  /// `confirm PAYMENT` or `decline PAYMENT`.
  case answer(String, hasCome: Bool)
  /// `lease LEASE sign`.
  case sign(lease: String)
  /// `earnings`.
  case earnings

  /// The words that begin the parts of a payment.
  static let parts = ["by", "rate", "from", "to", "reference", "refund", "note"]
}

extension CommandParser {
  func counterparty(_ reader: inout WordReader) throws(CommandError) -> String {
    try identifier(try reader.next("a node's id"), name: "node's id", reader)
  }

  func payment(_ reader: inout WordReader) throws(CommandError) -> PaymentRequest {
    var request = PaymentRequest()
    if let word = reader.upcoming, !MoneyCommand.parts.contains(word) {
      request.amountMicros = try amount("amount", &reader)
    }
    var seen: Set<String> = []
    while !reader.isAtEnd {
      let part = try reader.next("a part of the payment").lowercased()
      guard seen.insert(part).inserted else { throw reader.failure(.repeated(part)) }
      switch part {
      case "by": request.way = try reader.expect("bitcoin", "lightning", "token", "bank", "other")
      case "rate": request.rateMicros = try amount("rate", &reader)
      case "from": request.rateSource = try reader.next("where the rate is from")
      case "to": request.address = try reader.next("the payee's address")
      case "reference": request.reference = try reader.next("a reference")
      case "refund": request.kind = "refund"
      case "note": request.note = reader.rest()
      default: throw reader.failure(.unknownWord(part, allowed: MoneyCommand.parts))
      }
    }
    return request
  }

  func correction(_ reader: inout WordReader) throws(CommandError) -> PaymentRequest {
    var request = PaymentRequest()
    (request.kind, request.amountMicros, request.note) = ("correction", try amount("amount", &reader), reader.rest())
    return request
  }

  private func amount(_ name: String, _ reader: inout WordReader) throws(CommandError) -> Int64 {
    let word = try reader.next("the \(name)")
    guard let micros = TypedNumber.micros(word[...]), micros > 0 else {
      throw reader.failure(.notAllowed(name: name, value: word, allowed: "more than 0 \(currency), such as 12.50"))
    }
    _ = reader.accept(currency)
    return micros
  }
}

extension CommandName {
  static let paymentDetails = """
    pay shows how to pay and moves no money. paid signs that you have paid;
    the payment is final when the payee confirms it.

      AMOUNT                 in the market's currency; more than is owed pays ahead
      by WAY                 bitcoin, lightning, token, bank or other
      rate RATE from SOURCE  what a unit of the way's currency is worth
      to ADDRESS             agrees to a new address of the payee
      reference TEXT         the one that pay has shown; it counts once
      refund                 money that you give back
      note TEXT              the rest of the line

    """
}
