import Market
import NodeCrypto

extension Invoice {
  private static let styleSheet = """
    @page { size: A4; margin: 18mm }
    body { font: 10pt/1.45 system-ui, sans-serif; color: #111; background: #fff; max-width: 178mm; margin: 2em auto }
    h1 { font-size: 18pt; margin: 0 0 1em }
    h2 { font-size: 9pt; color: #555; margin: 0 0 .2em }
    p, td { overflow-wrap: anywhere }
    .parties { display: grid; grid-template-columns: 1fr 1fr; gap: 2em }
    .parties p { margin: 0 }
    table { border-collapse: collapse; margin: 1.6em 0 }
    th, td { padding: .25em 0 .25em 1em; text-align: left; vertical-align: top }
    tr > :first-child { padding-left: 0 }
    tr { break-inside: avoid }
    .facts th, .totals th { font-weight: normal }
    .lines { width: 100% }
    .lines tr { border-bottom: 1px solid #ccc }
    .lines tr > :nth-child(2) { white-space: nowrap }
    .lines tr > :nth-child(n+3), .totals td { text-align: right; white-space: nowrap }
    .totals { margin-left: auto; break-inside: avoid }
    .totals .total > * { font-weight: bold; border-top: 1px solid #111 }
    footer { margin-top: 3em; font-size: 7.5pt; color: #555 }
    footer p { margin: 0 }
    @media print { body { margin: 0 } }
    """

  /// A printable page that loads nothing and runs no script.
  public func html() -> String {
    let title = "\(kindName) \(number)"
    let parties = [Self.partyBlock(seller, heading: "Seller"), Self.partyBlock(customer, heading: "Customer")]
    let remarks = [relationText, tax.exemptionText, exchangeRateText, paymentTermsText, noteText]

    var sections = [
      Markup("h1", text: title), Markup("div", ["class": "parties"], children: parties), factsTable, linesTable,
      totalsTable,
    ]
    if let bankAccount { sections.append(paymentTable(for: bankAccount)) }
    sections += remarks.compactMap { $0 }.map { Markup("p", text: $0) }
    sections.append(footer)
    return """
      <!doctype html>
      <html lang="en">
      <head>
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width">
      <title>\(Markup.escaped(title))</title>
      <style>
      \(Self.styleSheet)
      </style>
      </head>
      \(Markup("body", children: sections).rendered())
      </html>
      """
  }

  private static func partyBlock(_ party: InvoiceParty, heading: String) -> Markup {
    let taxLabel = party.vatNumber == nil ? "Tax number" : "VAT number"
    return Markup(
      "section",
      children: [
        Markup("h2", text: heading),
        Markup("p", children: [Markup("strong", text: party.name)]),
        Markup("p", text: party.address),
        Markup("p", text: "Country: \(party.country)"),
        party.taxID.isBlank ? nil : Markup("p", text: "\(taxLabel): \(party.taxID)"),
      ])
  }

  private var factsTable: Markup {
    Markup(
      "table", ["class": "facts"],
      children: [
        Self.labeledRow("Issue date", "\(issueDate)"),
        kind == .invoice ? Self.labeledRow("Due date", "\(dueDate)") : nil,
        Self.labeledRow("Period of supply", "\(period.lowerBound) to \(period.upperBound)"),
      ])
  }

  private var linesTable: Markup {
    let headings = ["Description", "Month", "Quantity", "Net unit price", "VAT", "Net (\(currency))"]
    let rows = itemLines.map { line in
      let measure = line.measure(tax: tax)
      let quantity = measure.unit == .gpuHour ? "\(measure.quantity) GPU-h" : measure.quantity
      let cells = [line.itemName, "\(line.month)", quantity, measure.netUnitPrice, rateText, "\(line.net)"]
      return Markup("tr", children: cells.map { Markup("td", text: $0) })
    }
    let headingRow = Markup("tr", children: headings.map { Markup("th", ["scope": "col"], text: $0) })
    return Markup(
      "table", ["class": "lines"], children: [Markup("thead", children: [headingRow]), Markup("tbody", children: rows)])
  }

  private var totalsTable: Markup {
    let taxLabel = tax.basisPoints > 0 ? "VAT at \(rateText)" : "VAT"
    let nationalTax = exchangeRate.map { rate in
      Self.labeledRow("VAT in \(rate.currency)", "\(rate.convert(taxAmount)) \(rate.currency)")
    }
    let totalLabel = kind == .invoice || rounding != nil ? "Total" : "Total credited"
    let dueLabel = kind == .invoice ? "Amount due" : "Amount credited"
    let showsDue = prepaid != nil || rounding != nil
    return Markup(
      "table", ["class": "totals"],
      children: [
        Self.labeledRow("Net total", "\(net) \(currency)"),
        Self.labeledRow(taxLabel, "\(taxAmount) \(currency)"),
        Self.labeledRow(totalLabel, "\(total) \(currency)", ["class": "total"]),
        rounding.map { Self.labeledRow("Rounding", "\($0) \(currency)") },
        prepaid.map { Self.labeledRow("Already paid", "\($0) \(currency)") },
        showsDue ? Self.labeledRow(dueLabel, "\(due) \(currency)", ["class": "total"]) : nil,
        nationalTax,
      ])
  }

  private func paymentTable(for account: BankAccount) -> Markup {
    let accountRow =
      switch account.identifier {
      case .iban(let iban): Self.labeledRow("Pay to IBAN", iban)
      case .details(let details): Self.labeledRow("Pay to", details)
      }
    let holderRow = Self.labeledRow("Account holder", account.holder)
    let referenceRow = Self.labeledRow("Payment reference", "\(number)")
    return Markup("table", ["class": "facts"], children: [accountRow, holderRow, referenceRow])
  }

  private var footer: Markup {
    let lines = ["Seller's node: \(seller.node.hex)", "Customer's node: \(customer.node.hex)", "Document: \(id.hex)"]
    return Markup("footer", children: lines.map { Markup("p", text: $0) })
  }

  private var rateText: String { tax == .outsideScope ? "none" : "\(tax.percentText)%" }

  private static func labeledRow(
    _ label: String, _ value: String, _ attributes: KeyValuePairs<String, String> = [:]
  ) -> Markup {
    Markup("tr", attributes, children: [Markup("th", ["scope": "row"], text: label), Markup("td", text: value)])
  }
}
