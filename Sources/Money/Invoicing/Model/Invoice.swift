import Market
import NodeCrypto
import Records
import Settlement

/// An invoice or a credit note from one seller to one customer.
///
/// It holds everything that its HTML and XML show, so later changes to settings never alter it. Its lines also record
/// which part of the account they bill, so the issued invoices alone say what is left to bill.
public struct Invoice: Signable {
  /// The purpose of the seller's signature.
  public static let domain = SigningDomain.salesInvoice
  /// The longest encoding. An invoice has to fit in one message to the customer.
  public static let maximumBytes = 40_000
  /// The longest ``note``, in bytes.
  public static let maximumNoteBytes = 500
  static let maximumLines = 500
  /// The most that one document can bill: a billion units of the currency.
  static let maximumMicros: Int64 = 1_000_000_000_000_000

  /// Which way the money goes.
  public enum Kind: UInt8, Sendable, CaseIterable {
    /// The customer owes the total.
    case invoice = 1
    /// The customer is credited the total.
    case creditNote

    /// The sign that the document's amounts have in the seller's books.
    public var sign: Int64 { self == .invoice ? 1 : -1 }

    var opposite: Kind { self == .invoice ? .creditNote : .invoice }
  }

  /// How a document relates to an earlier one.
  public enum Relation: Hashable, Sendable {
    /// It changes part of the earlier document's amount.
    case corrects(InvoiceReference)
    /// It reverses the earlier document in full.
    case cancels(InvoiceReference)

    /// The earlier document.
    public var reference: InvoiceReference {
      switch self {
      case .corrects(let reference), .cancels(let reference): reference
      }
    }
  }

  /// Whether it is an invoice or a credit note.
  public internal(set) var kind: Kind
  /// Its place in the customer's series.
  public internal(set) var number: InvoiceNumber
  /// The billing month. Lines can also bill late changes to earlier months.
  public internal(set) var month: Month
  /// The day on which it was issued.
  public internal(set) var issueDate: CalendarDate
  /// The day by which it is to be paid.
  public internal(set) var dueDate: CalendarDate
  /// The market's currency.
  public internal(set) var currency: String
  /// Who issued it. The seller's node signs it.
  public internal(set) var seller: InvoiceParty
  /// Who it is addressed to.
  public internal(set) var customer: InvoiceParty
  /// The tax treatment of every line.
  public internal(set) var tax: TaxTreatment
  /// The rate into the seller's national currency, if tax is charged and that currency is not the market's.
  public internal(set) var exchangeRate: ExchangeRate?
  /// The earlier document that it corrects or cancels, if any.
  public internal(set) var relation: Relation?
  /// What it bills. Never empty.
  public internal(set) var lines: [InvoiceLine]
  /// Free text from the seller, such as a company register number, followed by ``prepaid``. May be empty.
  public internal(set) var note: String

  /// The hash of its encoding.
  public var id: Digest { Blake2b.hash(encoded()) }

  /// The total without tax.
  public var net: Cents { Cents(lines.reduce(0) { $0 + $1.net.count }) }
  /// The tax on the net total.
  public var taxAmount: Cents { tax.amount(on: net) }
  /// The total with tax.
  public var total: Cents { net + taxAmount }
  /// The total with its ``rounding``.
  public var roundedTotal: Cents { total + (rounding ?? Cents(0)) }
  /// The part of the account that it bills, in micro-units with tax. ``roundedTotal`` is this amount, rounded.
  public var ledgerMicros: Int64 { lines.reduce(0) { $0 + $1.ledgerMicros } }

  /// Whether it reverses an earlier document in full.
  public var isCancellation: Bool {
    guard case .cancels = relation else { return false }
    return true
  }

  var reference: InvoiceReference { InvoiceReference(id: id, number: number, issueDate: issueDate) }
}

/// Identifies an earlier invoice or credit note.
public struct InvoiceReference: Hashable, Sendable {
  /// Its ``Invoice/id``.
  public let id: Digest
  public let number: InvoiceNumber
  /// The day on which it was issued.
  public let issueDate: CalendarDate
}
