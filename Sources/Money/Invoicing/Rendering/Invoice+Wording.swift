import Market

// The figures and sentences that the HTML and the XML have in common.

extension Invoice {
  /// `Invoice` or `Credit note`.
  var kindName: String { kind == .invoice ? "Invoice" : "Credit note" }

  /// The days that the lines cover together.
  var period: ClosedRange<CalendarDate> {
    let months = lines.map(\.month)
    return period(of: months.min() ?? month).lowerBound...period(of: months.max() ?? month).upperBound
  }

  /// The days of a month, up to the issue date if the month was not over by then.
  func period(of month: Month) -> ClosedRange<CalendarDate> { month.firstDay...min(month.lastDay, issueDate) }

  var relationText: String? {
    guard let reference = relation?.reference else { return nil }
    return "\(isCancellation ? "Cancels" : "Corrects") \(reference.number) of \(reference.issueDate)."
  }

  var exchangeRateText: String? {
    guard let rate = exchangeRate else { return nil }
    return "Exchange rate: 1 \(currency) = \(Decimal.format(micros: rate.micros)) \(rate.currency) (\(rate.source))."
  }

  var noteText: String? { sellersNote.isBlank ? nil : sellersNote }

  var paymentTermsText: String {
    switch kind {
    case .invoice where prepaid == roundedTotal: "Paid in full."
    case .invoice where prepaid != nil: "The amount due is payable by \(dueDate)."
    case .invoice: "Payable by \(dueDate). Payments already made to your account with the seller count toward it."
    case .creditNote: "The total is credited to your account with the seller."
    }
  }
}

extension TaxTreatment {
  /// The rate in percent, with two decimals.
  var percentText: String { Decimal.format(micros: basisPoints * 10_000) }

  /// Why no VAT is charged. Article 226 (11a) of the VAT Directive prescribes the words "Reverse charge".
  var exemptionText: String? {
    switch self {
    case .standard: nil
    case .reverseCharge: "Reverse charge: the customer is liable for the VAT."
    case .outsideScope: "Not subject to VAT: the place of supply is outside the seller's VAT territory."
    case .exempt(let reason): reason
    }
  }
}

extension InvoiceLine {
  /// How much was supplied, and at what price.
  struct Measure {
    enum Unit {
      case gpuHour
      /// The line is a single amount.
      case lumpSum
    }

    let unit: Unit
    let quantity: String
    let netUnitPrice: String
  }

  private static let secondsPerHour: Int64 = 3600

  var itemName: String {
    switch item {
    case .gpuTime(let gpuClass, _): "GPU time, \(gpuClass)"
    case .adjustment(_, let description): description
    }
  }

  func measure(tax: TaxTreatment) -> Measure {
    guard case .gpuTime(_, let price) = item, gpuSeconds > 0 else {
      return Measure(unit: .lumpSum, quantity: "1", netUnitPrice: "\(net)")
    }
    // Show the agreed price, unless the line bills a different amount than that price gives for its time.
    let microsAtPrice = price.micros.scaled(by: gpuSeconds, over: Self.secondsPerHour)
    let matchesPrice = abs(microsAtPrice - ledgerMicros) <= Cents.microsPerCent
    let grossPrice = matchesPrice ? price.micros : ledgerMicros.scaled(by: Self.secondsPerHour, over: gpuSeconds)
    let microhours = gpuSeconds.scaled(by: Decimal.microsPerUnit, over: Self.secondsPerHour)
    return Measure(
      unit: .gpuHour,
      quantity: Decimal.format(micros: microhours),
      netUnitPrice: Decimal.format(micros: tax.net(of: grossPrice)))
  }
}
