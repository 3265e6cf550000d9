import Market
import NodeCrypto
import Records

/// Why a seller cannot issue or cancel an invoice.
public enum InvoicingError: Error, Equatable, CustomStringConvertible {
  /// A setting that the invoice needs is not set.
  case missingSetting(String, purpose: String)
  /// Neither the customer nor the seller's settings state one of the customer's details.
  case missingCustomerDetail(String, customer: NodeID)
  /// The tax treatment does not follow from the two parties' countries and tax ids.
  case undecidedTax(customer: NodeID, reason: String)
  /// Reverse charge applies, but the seller's tax id is not a VAT number.
  case sellerVATNumberRequired(prefix: String)
  /// The settings ask for reverse charge, but the customer's tax id is not a VAT number.
  case customerVATNumberRequired(customer: NodeID, prefix: String)
  /// The tax has to be stated in the seller's national currency, and there is no rate for the month.
  case missingExchangeRate(Month, from: String, to: String)
  /// The month has not started.
  case futureMonth(Month)
  /// The customer's latest invoice is dated after today.
  case clockBehind(today: CalendarDate, latest: CalendarDate)
  /// A later number of the series is known, but this one is not, so it is unknown what has been billed.
  case missingInvoice(InvoiceNumber)
  /// The document is a cancellation, which is final.
  case cancellationIsFinal(InvoiceNumber)
  /// The result would break a limit of the format, so the customer would refuse it.
  case invalid(DocumentError)

  /// What is missing or wrong, and what to do about it.
  public var description: String {
    switch self {
    case .missingSetting(let name, let purpose):
      "\(name) is not set; an invoice needs \(purpose)"
    case .missingCustomerDetail(let field, let customer):
      "the customer has not provided its \(field); ask it to set invoice.\(field), or \(Self.override(field, customer))"
    case .undecidedTax(let customer, let reason):
      "\(reason); \(Self.override("tax", customer))"
    case .sellerVATNumberRequired(let prefix):
      "reverse charge needs your VAT number; set invoice.tax_id to the one that starts with \(prefix)"
    case .customerVATNumberRequired(let customer, let prefix):
      "reverse charge needs the customer's VAT number, which starts with \(prefix); \(Self.override("tax_id", customer))"
    case .missingExchangeRate(let month, let from, let to):
      "the tax must also be shown in \(to); add the value of 1 \(from) to invoice.exchange_rates, in the form "
        + "\"\(month) RATE \(to) from SOURCE\""
    case .futureMonth(let month):
      "\(month) has not started yet"
    case .clockBehind(let today, let latest):
      "today is \(today), but this customer's latest invoice is dated \(latest); check the machine's clock"
    case .missingInvoice(let number):
      "\(number) is missing, so the node cannot tell what has been billed; connect to the customer or restore a backup"
    case .cancellationIsFinal(let number):
      "\(number) is a cancellation and cannot be cancelled; issue the month again instead"
    case .invalid(let error):
      "the invoice would be invalid: \(error)"
    }
  }

  private static func override(_ field: String, _ customer: NodeID) -> String {
    "set \(field) for node \(customer.hex) under invoice.customers"
  }
}
