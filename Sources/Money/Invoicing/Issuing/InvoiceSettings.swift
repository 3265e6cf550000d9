import Market
import NodeCrypto

/// What is known about a business. Any detail may be missing; issuing an invoice says which ones it needs.
public struct BusinessDetails: Hashable, Sendable {
  /// Its legal name.
  public var name: String?
  /// Its postal address.
  public var address: String?
  /// Where it is established.
  public var country: Country?
  /// Its VAT number or other tax number.
  public var taxID: String?

  /// Details in which a blank text counts as missing.
  public init(name: String? = nil, address: String? = nil, country: Country? = nil, taxID: String? = nil) {
    self.name = name?.isBlank == false ? name : nil
    self.address = address?.isBlank == false ? address : nil
    self.country = country
    self.taxID = taxID?.isBlank == false ? taxID : nil
  }
}

/// A seller's `invoice` settings.
public struct InvoiceSettings: Hashable, Sendable {
  /// What the seller states about one customer. It takes priority over what the customer states.
  public struct CustomerOverride: Hashable, Sendable {
    /// The details that replace the customer's own.
    public var details: BusinessDetails
    /// The tax treatment that replaces the one from the default rules.
    public var tax: TaxTreatment?

    /// An override of some details, the tax treatment, or both.
    public init(details: BusinessDetails = BusinessDetails(), tax: TaxTreatment? = nil) {
      self.details = details
      self.tax = tax
    }
  }

  /// The seller's own details.
  public var seller = BusinessDetails()
  /// The seller's domestic VAT rate, in hundredths of a percent.
  public var taxBasisPoints: Int64 = 0
  /// Why the seller charges no VAT on domestic sales, if its rate is 0.
  public var taxExemption: String?
  /// The days from an invoice's issue date to its due date.
  public var dueDays = 14
  /// Free text for every invoice.
  public var note = ""
  /// The rate into the seller's national currency for each billing month.
  public var exchangeRates: [Month: ExchangeRate] = [:]
  /// Overrides by any key that the customer has or has had.
  public var customers: [NodeID: CustomerOverride] = [:]

  /// Settings that state nothing.
  public init() {}
}

/// The other party of an account, as the seller knows it.
public struct Customer: Sendable {
  /// The key that its node has now.
  public let node: NodeID
  /// The keys that it had before.
  public let formerKeys: [NodeID]
  /// What it says about itself.
  public let stated: BusinessDetails

  /// A customer and what it says about itself.
  public init(node: NodeID, formerKeys: [NodeID] = [], stated: BusinessDetails) {
    self.node = node
    self.formerKeys = formerKeys
    self.stated = stated
  }
}
