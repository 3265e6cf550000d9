import Market

/// An invoice or credit note that this node has issued or received.
public struct SalesInvoiceDocument: Codable, Hashable, Sendable {
  /// Which way the money goes.
  public enum Kind: String, Codable, Sendable {
    /// The customer owes the total.
    case invoice
    /// The customer is credited the total.
    case creditNote = "credit_note"
  }

  /// Which side this node is on.
  public enum Direction: String, Codable, Sendable {
    /// It is the seller.
    case issued
    /// It is the customer.
    case received
  }

  /// The figures of an invoice or credit note. Only the rounding can be negative.
  public struct Amounts: Codable, Hashable, Sendable {
    /// The currency's code.
    public var currency: String
    /// The total without tax.
    public var netCents: Int64
    /// The tax.
    public var taxCents: Int64
    /// The total with tax.
    public var totalCents: Int64
    /// The cent that is added to the total, or taken off, to give what is owed. Absent if the total is that.
    public var roundingCents: Int64?
    /// The part of the account that the document bills, before rounding.
    public var ledgerMicros: Int64

    public init(currency: String, netCents: Int64, taxCents: Int64, totalCents: Int64, ledgerMicros: Int64) {
      self.currency = currency
      self.netCents = netCents
      self.taxCents = taxCents
      self.totalCents = totalCents
      self.ledgerMicros = ledgerMicros
    }
  }

  /// The hash of the signed document.
  public var id: String
  /// Its number, such as `7F3A9C21B0DE-0007`.
  public var number: String
  /// Whether it is an invoice or a credit note.
  public var kind: Kind
  /// Whether this node has issued or received it.
  public var direction: Direction
  /// The other node's current key.
  public var node: String
  /// The other party's name, as the document states it.
  public var name: String
  /// The billing month, such as `2026-12`.
  public var month: String
  /// The issue date in UTC, such as `2027-01-04`.
  public var issueDate: String
  /// The due date in UTC.
  public var dueDate: String
  /// Its figures.
  public var amounts: Amounts
  /// Whether a later document has cancelled it.
  public var isCancelled: Bool
  /// The number of the document that it corrects in part.
  public var corrects: String?
  /// The number of the document that it cancels.
  public var cancels: String?

  /// A document that neither corrects nor cancels another.
  public init(
    id: String, number: String, kind: Kind, direction: Direction, node: String, name: String, month: String,
    issueDate: String, dueDate: String, amounts: Amounts, isCancelled: Bool
  ) {
    self.id = id
    self.number = number
    self.kind = kind
    self.direction = direction
    self.node = node
    self.name = name
    self.month = month
    self.issueDate = issueDate
    self.dueDate = dueDate
    self.amounts = amounts
    self.isCancelled = isCancelled
  }
}

/// The body of `POST /v1/accounts/{node}/invoices`.
public struct InvoiceRequest: Codable, Hashable, Sendable {
  /// The billing month, such as `2026-12`.
  public var month: String
  /// Whether to issue further documents if the month is already invoiced and has changed since.
  @OmittedIfFalse public var supplement: Bool = false

  public init(month: String, supplement: Bool = false) {
    self.month = month
    self.supplement = supplement
  }
}

/// The answer to issuing or cancelling an invoice.
public struct InvoicingResultDocument: Codable, Hashable, Sendable {
  /// All of the customer's documents for the month, and any new ones for other months, the oldest first.
  public var invoices: [SalesInvoiceDocument]
  /// The ids of the documents that this request has issued.
  public var newIds: [String]
  /// How much the customer's sales in the month exceed its invoices, with tax. Negative if a credit note is due.
  public var unbilledMicros: Int64

  public init(invoices: [SalesInvoiceDocument], newIds: [String], unbilledMicros: Int64) {
    self.invoices = invoices
    self.newIds = newIds
    self.unbilledMicros = unbilledMicros
  }
}

/// The files that an invoice or credit note comes as.
public enum SalesInvoiceFormat: String, CaseIterable, Sendable {
  /// A printable page.
  case html
  /// EN 16931, in the Cross Industry Invoice syntax.
  case xml
}

extension API {
  /// The invoices and credit notes, with all nodes or one `node`.
  public static let salesInvoices = APIRoute<NoBody, [SalesInvoiceDocument]>(.get, "sales-invoices")
  /// One invoice or credit note, in any `format`.
  public static let salesInvoice = APIRoute<NoBody, RawContent>(.get, "sales-invoices/:invoice")
  /// The invoice as JSON.
  public static let salesInvoiceDocument = salesInvoice.answering(SalesInvoiceDocument.self)
  /// Issues a month's invoices to a renter.
  public static let issueInvoices = APIRoute<InvoiceRequest, InvoicingResultDocument>(
    .post, "accounts/:node/invoices", repetition: .atMostOnce)
  /// Cancels an invoice with a credit note.
  public static let cancelInvoice = APIRoute<NoBody, InvoicingResultDocument>(
    .post, "sales-invoices/:invoice/cancel", repetition: .restartable)
}
