import Market
import NodeCrypto
import Wire

extension Invoice {
  /// The most that the net amounts of one document can add up to. With it, no total or conversion overflows.
  static let maximumNetCents: Int64 = 1_000_000_000_000

  /// Decodes an invoice from its canonical encoding and checks every field.
  public init(decoding bytes: [UInt8]) throws(InvoiceDecodingError) {
    guard bytes.count <= Self.maximumBytes else {
      throw .field("the invoice", value: "\(bytes.count) bytes", allowed: "at most \(Self.maximumBytes) bytes")
    }
    let message: WireSalesInvoice
    do {
      message = try WireSalesInvoice.decodeCanonical(bytes)
    } catch {
      throw .malformed(error)
    }
    guard let kind = UInt8(exactly: message.kind).flatMap(Kind.init) else {
      throw .field("kind", value: "\(message.kind)", allowed: "1 or 2")
    }
    self.kind = kind
    number = try InvoiceNumber(message.number)
    month = try InvoiceField("month").month(message.month)
    issueDate = try InvoiceField("issue_date").date(message.issueDate)
    dueDate = try InvoiceField("due_date").date(message.dueDate)
    currency = try InvoiceField("currency").currency(message.currency)
    seller = try InvoiceParty(message.seller, role: "seller")
    customer = try InvoiceParty(message.customer, role: "customer")
    tax = try TaxTreatment(message.tax)
    exchangeRate = message.tax.hasExchangeRate ? try ExchangeRate(message.tax.exchangeRate) : nil
    relation = try Relation(message)
    lines = try message.lines.map { line throws(InvoiceDecodingError) in try InvoiceLine(line) }
    note = try InvoiceField("note").optionalText(message.note, maximumBytes: Self.maximumNoteBytes)
    try checkLines()
    try checkDates()
    try checkTax()
  }

  private func checkLines() throws(InvoiceDecodingError) {
    // The count comes first: it keeps the sums below from overflowing.
    _ = try InvoiceField("the number of lines").number(lines.count, in: 1...Int64(Self.maximumLines))
    _ = try InvoiceField("the sum of ledger_micros").number(ledgerMicros, in: 1...Self.maximumMicros)
    _ = try InvoiceField("the sum of net_cents").number(net.count, in: 0...Self.maximumNetCents)
  }

  private func checkDates() throws(InvoiceDecodingError) {
    guard month <= issueDate.month else {
      throw .field("month", value: "\(month)", allowed: "not after the issue date, \(issueDate)")
    }
    guard dueDate >= issueDate else {
      throw .field("due_date", value: "\(dueDate)", allowed: "not before the issue date, \(issueDate)")
    }
    if let line = lines.first(where: { $0.month > month }) {
      throw .field("lines.month", value: "\(line.month)", allowed: "not after the billing month, \(month)")
    }
  }

  private func checkTax() throws(InvoiceDecodingError) {
    guard !seller.taxID.isBlank else {
      throw .field("seller.tax_id", value: "empty", allowed: "the seller's tax number")
    }
    if tax == .reverseCharge, customer.vatNumber == nil {
      throw .field("customer.tax_id", value: "not a VAT number", allowed: "with reverse charge, a VAT number")
    }
    if let exchangeRate, tax.basisPoints == 0 || exchangeRate.currency == currency {
      throw .field("tax.exchange_rate", value: "present", allowed: "only with tax, and into another currency")
    }
  }
}

extension Invoice.Relation {
  fileprivate init?(_ message: WireSalesInvoice) throws(InvoiceDecodingError) {
    if message.isCancellation, !message.hasCorrects {
      throw .field("corrects", value: "missing", allowed: "in a cancellation, the document that it cancels")
    }
    guard message.hasCorrects else { return nil }
    let reference = InvoiceReference(
      id: try InvoiceField("corrects.id").identifier(message.corrects.id),
      number: try InvoiceNumber(message.corrects.number),
      issueDate: try InvoiceField("corrects.issue_date").date(message.corrects.issueDate))
    self = message.isCancellation ? .cancels(reference) : .corrects(reference)
  }
}

extension InvoiceNumber {
  fileprivate init(_ message: WireInvoiceNumber) throws(InvoiceDecodingError) {
    guard Self.isSeries(message.series) else {
      throw .field("number.series", value: "malformed", allowed: "12 to 64 hexadecimal digits in upper case")
    }
    guard Self.sequences.contains(Int(message.sequence)) else {
      throw .field("number.sequence", value: "\(message.sequence)", allowed: "1 or more")
    }
    self.init(series: message.series, sequence: Int(message.sequence))
  }
}

extension InvoiceParty {
  fileprivate init(_ message: WireInvoiceParty, role: String) throws(InvoiceDecodingError) {
    guard let country = Country(message.country) else {
      throw .field("\(role).country", value: "unknown", allowed: Country.allowed)
    }
    self.init(
      node: try InvoiceField("\(role).node").identifier(message.node),
      name: try InvoiceField("\(role).name").text(message.name, maximumBytes: Self.maximumTextBytes),
      address: try InvoiceField("\(role).address").text(message.address, maximumBytes: Self.maximumTextBytes),
      country: country,
      taxID: try InvoiceField("\(role).tax_id").optionalText(message.taxID, maximumBytes: Self.maximumTextBytes))
  }
}

extension TaxTreatment {
  fileprivate init(_ message: WireInvoiceTax) throws(InvoiceDecodingError) {
    switch TaxCategory(rawValue: message.category) {
    case .standard:
      let field = InvoiceField("tax.basis_points")
      self = .standard(basisPoints: try field.number(message.basisPoints, in: 1...Self.wholeBasisPoints))
    case .reverseCharge:
      self = .reverseCharge
    case .outsideScope:
      self = .outsideScope
    case .exempt:
      let field = InvoiceField("tax.exemption_reason")
      self = .exempt(reason: try field.text(message.exemptionReason, maximumBytes: Self.maximumReasonBytes))
    case nil:
      throw .field("tax.category", value: "\(message.category)", allowed: "1 to 4")
    }
    // Otherwise two different encodings would mean the same invoice.
    guard wire.basisPoints == message.basisPoints, wire.exemptionReason == message.exemptionReason else {
      throw .field("tax", value: "inconsistent", allowed: "a rate only in category 1, a reason only in category 4")
    }
  }
}

extension ExchangeRate {
  fileprivate init(_ message: WireInvoiceExchangeRate) throws(InvoiceDecodingError) {
    self.init(
      currency: try InvoiceField("exchange_rate.currency").currency(message.currency),
      micros: try InvoiceField("exchange_rate.micros").number(message.micros, in: Self.allowedMicros),
      source: try InvoiceField("exchange_rate.source").text(message.source, maximumBytes: Self.maximumSourceBytes))
  }
}

extension InvoiceLine {
  private static let maximumGPUSeconds: Int64 = 1_000_000_000_000_000

  fileprivate init(_ message: WireInvoiceLine) throws(InvoiceDecodingError) {
    let item = try InvoiceItem(message.item)
    let allowedSeconds: ClosedRange<Int64> =
      switch item {
      case .gpuTime: 0...Self.maximumGPUSeconds
      case .adjustment: 0...0
      }
    self.init(
      month: try InvoiceField("lines.month").month(message.month),
      item: item,
      gpuSeconds: try InvoiceField("lines.gpu_seconds").number(message.gpuSeconds, in: allowedSeconds),
      ledgerMicros: try InvoiceField("lines.ledger_micros").number(message.ledgerMicros, in: 0...Invoice.maximumMicros),
      net: Cents(try InvoiceField("lines.net_cents").number(message.netCents, in: 0...Invoice.maximumNetCents)))
  }
}

extension InvoiceItem {
  fileprivate init(_ item: WireInvoiceLine.OneOf_Item?) throws(InvoiceDecodingError) {
    switch item {
    case .gpuTime(let time):
      let gpuClass = try InvoiceField("lines.gpu_class").text(time.gpuClass, maximumBytes: Self.maximumClassBytes)
      let micros = try InvoiceField("lines.price_micros").number(time.priceMicros, in: 0...Invoice.maximumMicros)
      self = .gpuTime(gpuClass: gpuClass, price: Price(micros: micros))
    case .adjustment(let adjustment):
      let field = InvoiceField("lines.description")
      self = .adjustment(
        id: try InvoiceField("lines.id").identifier(adjustment.id),
        description: try field.text(adjustment.description_p, maximumBytes: Self.maximumDescriptionBytes))
    case nil:
      throw .field("lines.item", value: "missing", allowed: "gpu_time or adjustment")
    }
  }
}
