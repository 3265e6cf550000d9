import Market
import NodeCrypto

/// Turns settings into the facts on an invoice. The articles are those of the VAT Directive, 2006/112/EC.
extension InvoiceSettings {
  /// The tax treatment of sales to a customer.
  ///
  /// - Throws: if the settings do not state one and it does not follow from the parties' countries and tax ids.
  public func taxTreatment(for customer: Customer) throws(InvoicingError) -> TaxTreatment {
    if let stated = override(for: customer).tax { return stated }
    let home = try sellerCountry()
    let party = try party(for: customer)
    if party.country == home { return try domesticTreatment() }

    switch (home.isInEU, party.country.isInEU) {
    case (_, true) where party.vatNumber != nil:
      // A service to a business is taxed where the customer is, and the customer pays the tax (articles 44 and 196).
      return .reverseCharge
    case (_, true):
      // Whose rate applies to a consumer depends on the seller's turnover across borders (articles 58 and 59c).
      let reason = "the customer is in \(party.country) and has no VAT number, so the rate depends on your turnover"
      throw .undecidedTax(customer: customer.node, reason: reason)
    case (true, false):
      return .outsideScope
    case (false, false):
      let reason = "there is no default tax rule for sales from \(home) to \(party.country)"
      throw .undecidedTax(customer: customer.node, reason: reason)
    }
  }

  func sellerParty(node: NodeID) throws(InvoicingError) -> InvoiceParty {
    guard let name = seller.name else { throw .missingSetting("invoice.name", purpose: "your legal name") }
    guard let address = seller.address else { throw .missingSetting("invoice.address", purpose: "your postal address") }
    guard let taxID = seller.taxID else { throw .missingSetting("invoice.tax_id", purpose: "your VAT or tax number") }
    return InvoiceParty(node: node, name: name, address: address, country: try sellerCountry(), taxID: taxID)
  }

  func party(for customer: Customer) throws(InvoicingError) -> InvoiceParty {
    let details = override(for: customer).details
    guard let name = details.name ?? customer.stated.name else {
      throw .missingCustomerDetail("name", customer: customer.node)
    }
    guard let address = details.address ?? customer.stated.address else {
      throw .missingCustomerDetail("address", customer: customer.node)
    }
    guard let country = details.country ?? customer.stated.country else {
      throw .missingCustomerDetail("country", customer: customer.node)
    }
    let taxID = details.taxID ?? customer.stated.taxID ?? ""
    return InvoiceParty(node: customer.node, name: name, address: address, country: country, taxID: taxID)
  }

  /// The rate for stating a month's tax in the national currency (article 230); nil if no conversion is needed.
  func exchangeRate(from currency: String, in month: Month) throws(InvoicingError) -> ExchangeRate? {
    let rate = exchangeRates[month]
    // Outside the EU, the seller chooses whether to state the tax in a second currency, and in which.
    guard let national = try sellerCountry().euCurrency ?? rate?.currency, national != currency else { return nil }
    guard let rate, rate.currency == national else { throw .missingExchangeRate(month, from: currency, to: national) }
    return rate
  }

  private func sellerCountry() throws(InvoicingError) -> Country {
    guard let country = seller.country else { throw .missingSetting("invoice.country", purpose: "your country") }
    return country
  }

  private func domesticTreatment() throws(InvoicingError) -> TaxTreatment {
    if taxBasisPoints > 0 { return .standard(basisPoints: taxBasisPoints) }
    guard let taxExemption else {
      let purpose = "your VAT rate or, in invoice.tax_exemption, the reason why you charge no VAT"
      throw .missingSetting("invoice.tax_percent", purpose: purpose)
    }
    return .exempt(reason: taxExemption)
  }

  private func override(for customer: Customer) -> CustomerOverride {
    let keys = [customer.node] + customer.formerKeys
    return keys.compactMap { customers[$0] }.first ?? CustomerOverride()
  }
}
