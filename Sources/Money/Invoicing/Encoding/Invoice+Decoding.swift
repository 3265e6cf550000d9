import Market
import Records
import Wire

extension Invoice {
  /// The most that the net amounts of one document can add up to. With it, no total or conversion overflows.
  static let maximumNetCents: Int64 = 1_000_000_000_000

  /// Reads a message and checks every field.
  public init(wire message: WireSalesInvoice) throws(DocumentError) {
    kind = try Field.choice(message.kind, "kind")
    number = try InvoiceNumber(message.number)
    month = try Field.month(message.month, "month")
    issueDate = try Field.date(message.issueDate, "issue_date")
    dueDate = try Field.date(message.dueDate, "due_date")
    currency = try Field.currency(message.currency, "currency")
    seller = try InvoiceParty(message.seller, role: "seller")
    customer = try InvoiceParty(message.customer, role: "customer")
    tax = try TaxTreatment(message.tax)
    exchangeRate = message.tax.hasExchangeRate ? try ExchangeRate(message.tax.exchangeRate) : nil
    relation = try Relation(message)
    lines = try message.lines.map { line throws(DocumentError) in try InvoiceLine(line) }
    note = try Field.line(message.note, "note", atMost: Self.maximumNoteBytes)
    try checkLines()
    try checkDates()
    try checkTax()
  }

  private func checkLines() throws(DocumentError) {
    // The count comes first: it keeps the sums below from overflowing.
    _ = try Field.number(lines.count, "the number of lines", 1...Int64(Self.maximumLines))
    _ = try Field.number(ledgerMicros, "the sum of ledger_micros", 1...Self.maximumMicros)
    _ = try Field.number(net.count, "the sum of net_cents", 0...Self.maximumNetCents)
  }

  private func checkDates() throws(DocumentError) {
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

  private func checkTax() throws(DocumentError) {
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
  fileprivate init?(_ message: WireSalesInvoice) throws(DocumentError) {
    if message.isCancellation, !message.hasCorrects {
      throw .field("corrects", value: "missing", allowed: "in a cancellation, the document that it cancels")
    }
    guard message.hasCorrects else { return nil }
    let reference = InvoiceReference(
      id: try Field.identifier(message.corrects.id, "corrects.id"),
      number: try InvoiceNumber(message.corrects.number),
      issueDate: try Field.date(message.corrects.issueDate, "corrects.issue_date"))
    self = message.isCancellation ? .cancels(reference) : .corrects(reference)
  }
}

extension InvoiceNumber {
  fileprivate init(_ message: WireInvoiceNumber) throws(DocumentError) {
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
  fileprivate init(_ message: WireInvoiceParty, role: String) throws(DocumentError) {
    guard let country = Country(message.country) else {
      throw .field("\(role).country", value: "unknown", allowed: Country.allowed)
    }
    self.init(
      node: try Field.identifier(message.node, "\(role).node"),
      name: try Field.requiredLine(message.name, "\(role).name", atMost: Self.maximumTextBytes),
      address: try Field.requiredLine(message.address, "\(role).address", atMost: Self.maximumTextBytes),
      country: country,
      taxID: try Field.line(message.taxID, "\(role).tax_id", atMost: Self.maximumTextBytes))
  }
}

extension TaxTreatment {
  fileprivate init(_ message: WireInvoiceTax) throws(DocumentError) {
    switch TaxCategory(rawValue: message.category) {
    case .standard:
      self = .standard(
        basisPoints: try Field.number(message.basisPoints, "tax.basis_points", 1...Self.wholeBasisPoints))
    case .reverseCharge:
      self = .reverseCharge
    case .outsideScope:
      self = .outsideScope
    case .exempt:
      self = .exempt(
        reason: try Field.requiredLine(message.exemptionReason, "tax.exemption_reason", atMost: Self.maximumReasonBytes)
      )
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
  fileprivate init(_ message: WireInvoiceExchangeRate) throws(DocumentError) {
    self.init(
      currency: try Field.currency(message.currency, "exchange_rate.currency"),
      micros: try Field.number(message.micros, "exchange_rate.micros", Self.allowedMicros),
      source: try Field.requiredLine(message.source, "exchange_rate.source", atMost: Self.maximumSourceBytes))
  }
}

extension InvoiceLine {
  private static let maximumGPUSeconds: Int64 = 1_000_000_000_000_000

  fileprivate init(_ message: WireInvoiceLine) throws(DocumentError) {
    let item = try InvoiceItem(message.item)
    let allowedSeconds: ClosedRange<Int64> =
      switch item {
      case .gpuTime: 0...Self.maximumGPUSeconds
      case .adjustment: 0...0
      }
    self.init(
      month: try Field.month(message.month, "lines.month"),
      item: item,
      gpuSeconds: try Field.number(message.gpuSeconds, "lines.gpu_seconds", allowedSeconds),
      ledgerMicros: try Field.number(message.ledgerMicros, "lines.ledger_micros", 0...Invoice.maximumMicros),
      net: Cents(try Field.number(message.netCents, "lines.net_cents", 0...Invoice.maximumNetCents)))
  }
}

extension InvoiceItem {
  fileprivate init(_ item: WireInvoiceLine.OneOf_Item?) throws(DocumentError) {
    switch item {
    case .gpuTime(let time):
      let gpuClass = try Field.requiredLine(time.gpuClass, "lines.gpu_class", atMost: Self.maximumClassBytes)
      let micros = try Field.number(time.priceMicros, "lines.price_micros", 0...Invoice.maximumMicros)
      self = .gpuTime(gpuClass: gpuClass, price: Price(micros: micros))
    case .adjustment(let adjustment):
      self = .adjustment(
        id: try Field.identifier(adjustment.id, "lines.id"),
        description: try Field.requiredLine(
          adjustment.description_p, "lines.description", atMost: Self.maximumDescriptionBytes))
    case nil:
      throw .field("lines.item", value: "missing", allowed: "gpu_time or adjustment")
    }
  }
}
