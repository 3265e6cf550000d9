import Market
import NodeCrypto

// The order of elements is fixed by the schema. BT and BR numbers are the business terms and rules of EN 16931-1.

extension Invoice {
  /// The document according to EN 16931, in the UN/CEFACT Cross Industry Invoice syntax.
  public func xml() -> String {
    let namespaces: KeyValuePairs = [
      "xmlns:rsm": "urn:un:unece:uncefact:data:standard:CrossIndustryInvoice:100",
      "xmlns:ram": "urn:un:unece:uncefact:data:standard:ReusableAggregateBusinessInformationEntity:100",
      "xmlns:udt": "urn:un:unece:uncefact:data:standard:UnqualifiedDataType:100",
      "xmlns:qdt": "urn:un:unece:uncefact:data:standard:QualifiedDataType:100",
    ]
    let guideline = ram("GuidelineSpecifiedDocumentContextParameter", [ram("ID", "urn:cen.eu:en16931:2017")])
    let lineItems = itemLines.enumerated().map { lineItem($1, position: $0 + 1) }
    let root = Markup(
      "rsm:CrossIndustryInvoice", namespaces,
      children: [
        Markup("rsm:ExchangedDocumentContext", children: [guideline]),
        exchangedDocument,
        Markup("rsm:SupplyChainTradeTransaction", children: lineItems + [agreement, delivery, settlement]),
      ])
    return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n" + root.rendered()
  }

  private var exchangedDocument: Markup {
    // UNTDID 1001: a commercial invoice, or a credit note.
    let typeCode = kind == .invoice ? "380" : "381"
    let header = [ram("ID", "\(number)"), ram("TypeCode", typeCode), date("IssueDateTime", issueDate)]
    let remarks = [relationText, exchangeRateText, noteText].compactMap { $0 }
    let notes = remarks.map { ram("IncludedNote", [ram("Content", $0)]) }
    return Markup("rsm:ExchangedDocument", children: header + notes)
  }

  // MARK: Lines

  private func lineItem(_ line: InvoiceLine, position: Int) -> Markup {
    let measure = line.measure(tax: tax)
    // UN/ECE Recommendation 20: hours, or "one".
    let unitCode = measure.unit == .gpuHour ? "HUR" : "C62"
    let price = ram("NetPriceProductTradePrice", [ram("ChargeAmount", measure.netUnitPrice)])
    let quantity = Markup("ram:BilledQuantity", ["unitCode": unitCode], text: measure.quantity)
    let lineTax = ram("ApplicableTradeTax", [ram("TypeCode", "VAT"), ram("CategoryCode", tax.categoryCode), taxRate])
    let lineTotal = ram("SpecifiedTradeSettlementLineMonetarySummation", [ram("LineTotalAmount", "\(line.net)")])
    return ram(
      "IncludedSupplyChainTradeLineItem",
      [
        ram("AssociatedDocumentLineDocument", [ram("LineID", "\(position)")]),
        ram("SpecifiedTradeProduct", [ram("Name", line.itemName)]),
        ram("SpecifiedLineTradeAgreement", [price]),
        ram("SpecifiedLineTradeDelivery", [quantity]),
        ram("SpecifiedLineTradeSettlement", [lineTax, billingPeriod(period(of: line.month)), lineTotal]),
      ])
  }

  // MARK: Parties

  private var agreement: Markup {
    // A document outside the scope of VAT must not have VAT numbers (BR-O-02), so the seller's goes in as a plain tax
    // number (BT-32). The standard has no such field for the customer.
    let allowsVATNumbers = tax != .outsideScope
    let sellerVATNumber = allowsVATNumbers ? seller.vatNumber : nil
    let customerVATNumber = allowsVATNumbers ? customer.vatNumber : nil
    let sellerRegistration = taxRegistration(sellerVATNumber ?? seller.taxID, isVATNumber: sellerVATNumber != nil)
    let customerRegistration = customerVATNumber.map { taxRegistration($0, isVATNumber: true) }
    return ram(
      "ApplicableHeaderTradeAgreement",
      [
        tradeParty("SellerTradeParty", seller, registration: sellerRegistration),
        tradeParty("BuyerTradeParty", customer, registration: customerRegistration),
      ])
  }

  private func tradeParty(_ name: String, _ party: InvoiceParty, registration: Markup?) -> Markup {
    let address = ram("PostalTradeAddress", [ram("LineOne", party.address), ram("CountryID", party.country.code)])
    return ram(name, [ram("ID", party.node.hex), ram("Name", party.name), address, registration])
  }

  private func taxRegistration(_ number: String, isVATNumber: Bool) -> Markup {
    ram("SpecifiedTaxRegistration", [Markup("ram:ID", ["schemeID": isVATNumber ? "VA" : "FC"], text: number)])
  }

  private var delivery: Markup {
    let completion = ram("ActualDeliverySupplyChainEvent", [date("OccurrenceDateTime", period.upperBound)])
    return ram("ApplicableHeaderTradeDelivery", [completion])
  }

  // MARK: Tax and totals

  private var settlement: Markup {
    let dueDateElement = kind == .invoice ? date("DueDateDateTime", dueDate) : nil
    return ram(
      "ApplicableHeaderTradeSettlement",
      [
        bankAccount == nil ? nil : ram("PaymentReference", "\(number)"),
        exchangeRate.map { ram("TaxCurrencyCode", $0.currency) },
        ram("InvoiceCurrencyCode", currency),
        bankAccount.map(paymentMeans),
        taxBreakdown,
        billingPeriod(period),
        ram("SpecifiedTradePaymentTerms", [ram("Description", paymentTermsText), dueDateElement]),
        totals,
        relation.map { precedingInvoice($0.reference) },
      ])
  }

  private func paymentMeans(for account: BankAccount) -> Markup {
    let holder = account.holder.isBlank ? nil : ram("AccountName", account.holder)
    let fields: [Markup?] =
      switch account.identifier {
      case .iban(let iban): [ram("IBANID", iban), holder]
      case .details(let details): [holder, ram("ProprietaryID", details)]
      }
    // UNTDID 4461: a credit transfer.
    let typeCode = ram("TypeCode", "30")
    return ram("SpecifiedTradeSettlementPaymentMeans", [typeCode, ram("PayeePartyCreditorFinancialAccount", fields)])
  }

  private var taxBreakdown: Markup {
    ram(
      "ApplicableTradeTax",
      [
        ram("CalculatedAmount", "\(taxAmount)"),
        ram("TypeCode", "VAT"),
        tax.exemptionText.map { ram("ExemptionReason", $0) },
        ram("BasisAmount", "\(net)"),
        ram("CategoryCode", tax.categoryCode),
        tax.exemptionCode.map { ram("ExemptionReasonCode", $0) },
        taxRate,
      ])
  }

  /// A sale outside the scope of VAT has no rate, not even zero (BR-O-05).
  private var taxRate: Markup? { tax == .outsideScope ? nil : ram("RateApplicablePercent", tax.percentText) }

  private var totals: Markup {
    let nationalTax = exchangeRate.map { rate in
      Markup("ram:TaxTotalAmount", ["currencyID": rate.currency], text: "\(rate.convert(taxAmount))")
    }
    return ram(
      "SpecifiedTradeSettlementHeaderMonetarySummation",
      [
        ram("LineTotalAmount", "\(net)"),
        ram("TaxBasisTotalAmount", "\(net)"),
        Markup("ram:TaxTotalAmount", ["currencyID": currency], text: "\(taxAmount)"),
        nationalTax,
        rounding.map { ram("RoundingAmount", "\($0)") },
        ram("GrandTotalAmount", "\(total)"),
        prepaid.map { ram("TotalPrepaidAmount", "\($0)") },
        ram("DuePayableAmount", "\(due)"),
      ])
  }

  private func precedingInvoice(_ reference: InvoiceReference) -> Markup {
    let issued = date("FormattedIssueDateTime", reference.issueDate, namespace: "qdt")
    return ram("InvoiceReferencedDocument", [ram("IssuerAssignedID", "\(reference.number)"), issued])
  }

  // MARK: Elements

  private func billingPeriod(_ days: ClosedRange<CalendarDate>) -> Markup {
    ram("BillingSpecifiedPeriod", [date("StartDateTime", days.lowerBound), date("EndDateTime", days.upperBound)])
  }

  /// Format 102 is YYYYMMDD.
  private func date(_ name: String, _ day: CalendarDate, namespace: String = "udt") -> Markup {
    ram(name, [Markup("\(namespace):DateTimeString", ["format": "102"], text: "\(day.wire)")])
  }

  /// An element in the `ram` namespace, which holds nearly all of the syntax.
  private func ram(_ name: String, _ text: String) -> Markup { Markup("ram:\(name)", text: text) }

  private func ram(_ name: String, _ children: [Markup?]) -> Markup { Markup("ram:\(name)", children: children) }
}

extension TaxTreatment {
  /// From the code list UNTDID 5305.
  fileprivate var categoryCode: String {
    switch self {
    case .standard: "S"
    case .reverseCharge: "AE"
    case .outsideScope: "O"
    case .exempt: "E"
    }
  }

  /// From the code list VATEX.
  fileprivate var exemptionCode: String? {
    switch self {
    case .reverseCharge: "VATEX-EU-AE"
    case .outsideScope: "VATEX-EU-O"
    case .standard, .exempt: nil
    }
  }
}
