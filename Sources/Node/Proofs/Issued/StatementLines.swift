import Channels
import Claims
import Deposits
import Leases
import LightningPayments
import Market
import NodeAPI
import NodeCrypto
import Payments
import ProviderTerms
import Settlement

// The texts of a statement's lines, which are part of its format: see `IssuedText`. `accounts` shows them too.

extension Charge {
  package var text: String {
    let terms = sale.terms
    let billed = isByHand ? record.reading : reading
    let duration = IssuedText.duration(seconds: (billed?.gpuSeconds ?? 0) / Int64(terms.gpus))
    let price = IssuedText.amount(micros: terms.price.micros)
    let parties: [(Party, String)] = [(.provider, "provider"), (.renter, "renter")]
    let faults = parties.compactMap { party, name in
      blame(of: party).map { "; the \(name)'s fault, as \($0.isAgreed ? "both have" : "one has") signed" }
    }
    return "\(terms.gpus) x \(terms.gpuClass) for \(duration) at \(price)" + faults.joined()
  }
}

extension Payment {
  /// The kind of its line in a statement.
  var lineKind: String {
    switch kind {
    case .payment: "payment"
    case .refund: "refund"
    case .correction: "correction"
    }
  }

  package var text: String { text(callingMethod: method?.isBankTransfer == true ? .bank : method?.kind) }

  /// Statements up to `p2pnode-invoice-v4` call a bank transfer `other` unless it is in euros.
  var textInEarlierStatements: String { text(callingMethod: method?.kind) }

  private func text(callingMethod kind: PaymentMethod.Kind?) -> String {
    let amount = IssuedText.decimal(sent, scale: 8, minimumDecimals: 2)
    let transfer = method.map { "\(amount) \($0.currency) by \((kind ?? $0.kind).nameInStatement)" }
    let rate = method?.rate.map { "rate \(IssuedText.amount(micros: $0.micros)) from \($0.source)" }
    return [reference, transfer, rate, note.isEmpty ? nil : note].compactMap { $0 }.joined(separator: ", ")
  }
}

extension PaymentMethod.Kind {
  fileprivate var nameInStatement: String {
    switch self {
    case .bitcoin: "bitcoin"
    case .lightning: "lightning"
    case .token: "token"
    case .bank: "bank"
    case .other: "other"
    }
  }
}

extension ClaimPosting {
  /// The kind of its lines in statements.
  static let lineKind = "claim"
  /// The kind of the line for what a borrower repays through it.
  static let setOffKind = "set_off"

  var setOffWording: String { "repaid to the lender, claim \(IssuedText.id(claim.hex))" }

  package var text: String {
    let what =
      switch kind {
      case .hours: "resold or pledged hours of lease \(IssuedText.id(lease?.hex ?? ""))"
      case .price: "price or loan"
      case .repayment: "repayment"
      case .proceeds: "proceeds of lease \(IssuedText.id(sale?.trade.hex ?? ""))"
      case .loan: "loan, passed on"
      case .repaid: "repayment, passed on"
      case .refund: "refund"
      }
    return "\(what), claim \(IssuedText.id(claim.hex))"
  }
}

extension RoutingFee {
  static let lineKind = "routing_fee"
  static let wording = "Lightning routing fee, as the issuer states it"
}

extension ChannelPayment {
  /// The kind of its lines in statements.
  static let kind = "voucher"

  package var text: String {
    let channel = voucher.statement.channel
    return "channel \(channel.id) on chain \(channel.terms.asset.chainID)"
  }
}
