import Market
import NodeCrypto
import Records
import Wire

extension Invoice: WireCoded {
  /// The message whose canonical encoding the seller signs.
  public var wire: WireSalesInvoice {
    var message = WireSalesInvoice()
    message.kind = UInt32(kind.rawValue)
    message.number = number.wire
    message.month = month.wire
    message.issueDate = issueDate.wire
    message.dueDate = dueDate.wire
    message.currency = currency
    message.seller = seller.wire
    message.customer = customer.wire
    message.tax = tax.wire
    if let exchangeRate { message.tax.exchangeRate = exchangeRate.wire }
    if let relation { message.corrects = relation.reference.wire }
    message.isCancellation = isCancellation
    message.lines = lines.map(\.wire)
    message.note = note
    return message
  }
}

/// The values of `InvoiceTax.category`.
enum TaxCategory: UInt32 {
  case standard = 1
  case reverseCharge, outsideScope, exempt
}

extension Month {
  /// YYYYMM.
  var wire: UInt32 { UInt32(year * 100 + number) }
}

extension CalendarDate {
  /// YYYYMMDD.
  var wire: UInt32 { month.wire * 100 + UInt32(day) }
}

extension InvoiceNumber {
  fileprivate var wire: WireInvoiceNumber {
    var message = WireInvoiceNumber()
    message.series = series
    message.sequence = UInt32(clamping: sequence)
    return message
  }
}

extension InvoiceReference {
  fileprivate var wire: WireInvoiceReference {
    var message = WireInvoiceReference()
    message.id = .init(id.bytes)
    message.number = number.wire
    message.issueDate = issueDate.wire
    return message
  }
}

extension InvoiceParty {
  fileprivate var wire: WireInvoiceParty {
    var message = WireInvoiceParty()
    message.node = .init(node.bytes)
    message.name = name
    message.address = address
    message.country = country.code
    message.taxID = taxID
    return message
  }
}

extension TaxTreatment {
  var wire: WireInvoiceTax {
    var message = WireInvoiceTax()
    switch self {
    case .standard(let basisPoints):
      message.category = TaxCategory.standard.rawValue
      message.basisPoints = UInt32(clamping: basisPoints)
    case .reverseCharge:
      message.category = TaxCategory.reverseCharge.rawValue
    case .outsideScope:
      message.category = TaxCategory.outsideScope.rawValue
    case .exempt(let reason):
      message.category = TaxCategory.exempt.rawValue
      message.exemptionReason = reason
    }
    return message
  }
}

extension ExchangeRate {
  fileprivate var wire: WireInvoiceExchangeRate {
    var message = WireInvoiceExchangeRate()
    message.currency = currency
    message.micros = UInt64(clamping: micros)
    message.source = source
    return message
  }
}

extension InvoiceLine {
  var wire: WireInvoiceLine {
    var message = WireInvoiceLine()
    message.month = month.wire
    switch item {
    case .gpuTime(let gpuClass, let price):
      message.gpuTime.gpuClass = gpuClass
      message.gpuTime.priceMicros = UInt64(clamping: price.micros)
    case .adjustment(let id, let description):
      message.adjustment.id = .init(id.bytes)
      message.adjustment.description_p = description
    }
    message.gpuSeconds = UInt64(clamping: gpuSeconds)
    message.ledgerMicros = UInt64(clamping: ledgerMicros)
    message.netCents = UInt64(clamping: net.count)
    return message
  }
}
