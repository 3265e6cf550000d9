/// How renters can pay this node. These are the settings under `pay` in `config.yaml`.
public struct PaymentMethodsDocument: Codable, Hashable, Sendable {
  /// A bank account that receives euros.
  public struct Bank: Codable, Hashable, Sendable {
    /// The account's IBAN.
    public var iban: String
    /// The account holder's name, at most 70 bytes.
    public var holder: String
    /// The value of one euro in the market's currency, with an optional source, such as `1.08 from ECB`. Not allowed if
    /// the market has the same currency.
    public var rate: String?

    public init(iban: String, holder: String, rate: String? = nil) {
      self.iban = iban
      self.holder = holder
      self.rate = rate
    }
  }

  /// A bank account in any currency. It cannot be combined with `other`.
  public struct Transfer: Codable, Hashable, Sendable {
    /// An IBAN, or whatever else a bank needs to find the account.
    public var account: String
    /// The account holder's name.
    public var holder: String
    /// The currency's code. The default is the market's.
    public var currency: String?
    /// The rate of that currency. Required unless it is the market's.
    public var rate: String?

    public init(account: String, holder: String, currency: String? = nil, rate: String? = nil) {
      self.account = account
      self.holder = holder
      self.currency = currency
      self.rate = rate
    }
  }

  /// Where the node receives bitcoin.
  public struct Bitcoin: Codable, Hashable, Sendable {
    /// An on-chain address.
    public var address: String?
    /// A Lightning address, `NAME@HOST`.
    public var lightning: String?
    /// The value of one bitcoin in the market's currency, with an optional source, such as `1.08 from ECB`. Not allowed
    /// if the market has the same currency.
    public var rate: String?

    public init(address: String? = nil, lightning: String? = nil, rate: String? = nil) {
      self.address = address
      self.lightning = lightning
      self.rate = rate
    }
  }

  /// Where the node receives a token on an EVM chain.
  public struct Token: Codable, Hashable, Sendable {
    /// The receiving address.
    public var address: String
    /// The token's contract.
    public var contract: String
    /// The chain's id, such as 1 for Ethereum.
    public var chain: Int64
    /// The token's symbol. If a request omits it, it stays as it is for the same contract, and is `USDC` for a new one.
    public var symbol: String?
    /// The token's decimals. If a request omits them, they stay as they are for the same contract, and are 6 for a new
    /// one.
    public var decimals: Int64?
    /// The value of one token in the market's currency, with an optional source, such as `1.08 from ECB`. Not allowed
    /// if the market has the same currency.
    public var rate: String?

    public init(address: String, contract: String, chain: Int64, rate: String? = nil) {
      self.address = address
      self.contract = contract
      self.chain = chain
      self.rate = rate
    }
  }

  /// Bank transfer in euros.
  public var bank: Bank?
  /// Bank transfer in any currency. It cannot be combined with ``other``.
  public var transfer: Transfer?
  /// Bitcoin, on chain or over Lightning.
  public var bitcoin: Bitcoin?
  /// A token such as USDC.
  public var token: Token?
  /// Instructions for any other way to pay, as one line of at most 200 bytes.
  public var other: String?
  /// The node's environment variables that override these settings in the file. Ignored in a request.
  public var overriddenBy: [String]?

  /// The given methods, and no others.
  public init(bank: Bank? = nil, bitcoin: Bitcoin? = nil, token: Token? = nil, other: String? = nil) {
    self.bank = bank
    self.bitcoin = bitcoin
    self.token = token
    self.other = other
  }
}

extension API {
  /// How renters can pay the node.
  public static let paymentMethods = APIRoute<NoBody, PaymentMethodsDocument>(.get, "payment-methods")
  /// Replaces all payment methods.
  public static let setPaymentMethods = APIRoute<PaymentMethodsDocument, PaymentMethodsDocument>(
    .put, "payment-methods", repetition: .restartable)
}
