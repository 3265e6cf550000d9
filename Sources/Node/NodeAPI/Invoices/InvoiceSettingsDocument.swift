/// The business details under `invoice` in `config.yaml`, as they are written there.
public struct InvoiceSettingsDocument: Codable, Hashable, Sendable {
  /// The name on invoices, which counterparties also see.
  public var name: String?
  /// The postal address, as one line.
  public var address: String?
  /// A code such as `DE`.
  public var country: String?
  /// The VAT or tax number.
  public var taxId: String?
  /// The tax that prices include, such as `19`.
  public var taxPercent: String?
  /// Why no tax is charged, if the rate is 0.
  public var taxExemption: String?
  /// Lines such as `2026-12 0.92 EUR from ECB`.
  public var exchangeRates: [String]?

  /// No details.
  public init() {}
}

extension API {
  /// The details that invoices are made from.
  public static let invoiceSettings = APIRoute<NoBody, InvoiceSettingsDocument>(.get, "invoice-settings")
  /// Changes the details that the request has. An empty value removes its setting.
  public static let setInvoiceSettings = APIRoute<InvoiceSettingsDocument, InvoiceSettingsDocument>(
    .put, "invoice-settings", repetition: .restartable, need: .nothing)
}
