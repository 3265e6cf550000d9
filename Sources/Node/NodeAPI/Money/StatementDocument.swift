import Market

/// What both sides have signed in a month, with the proofs, as returned by `GET /v1/invoices/{month}`.
public struct StatementDocument: Codable, Hashable, Sendable, SignedJSON {
  /// `p2pnode-invoice-v5`, or an earlier version in a file that an earlier release has written.
  public var format: String
  /// The network's id.
  public var network: String
  /// The month in UTC, such as `2026-12`.
  public var month: String
  /// The currency's code.
  public var currency: String
  /// The node that issued the statement.
  public var issuer: StatementPartyDocument
  /// The other nodes.
  public var parties: [StatementPartyDocument]
  /// The lines, oldest first.
  public var lines: [StatementLineDocument]
  /// The sum of the lines' amounts with tax.
  public var grossMicros: Int64
  /// The sum of their tax.
  public var taxMicros: Int64
  /// The sum of their payments.
  public var paidMicros: Int64
  /// The nodes whose accounts may be incomplete after a restore; nil if there are none.
  public var accountsInDoubt: [String]?
  /// The issuer's signature over the other fields, encoded as JSON with sorted keys and no whitespace.
  public var signature: String?

  /// One with the fields that are always there.
  public init(
    format: String, network: String, month: String, currency: String, issuer: StatementPartyDocument,
    parties: [StatementPartyDocument], lines: [StatementLineDocument], grossMicros: Int64, taxMicros: Int64,
    paidMicros: Int64
  ) {
    self.format = format
    self.network = network
    self.month = month
    self.currency = currency
    self.issuer = issuer
    self.parties = parties
    self.lines = lines
    self.grossMicros = grossMicros
    self.taxMicros = taxMicros
    self.paidMicros = paidMicros
  }
}

/// A node's owner, as it describes itself.
public struct StatementPartyDocument: Codable, Hashable, Sendable {
  /// The node's key, then its former keys.
  public var keys: [String]
  /// Its name; may be empty.
  public var name: String
  /// Its postal address; may be empty.
  public var address: String
  /// Its tax number; may be empty.
  public var taxId: String
  /// The tax that its prices include, in hundredths of a percent.
  public var taxBasisPoints: Int64

  /// One with the fields that are always there.
  public init(keys: [String], name: String, address: String, taxId: String, taxBasisPoints: Int64) {
    self.keys = keys
    self.name = name
    self.address = address
    self.taxId = taxId
    self.taxBasisPoints = taxBasisPoints
  }
}

/// A lease or a payment. What the issuer has sold or received is positive.
public struct StatementLineDocument: Codable, Hashable, Sendable {
  /// The lease's id, or the payment's.
  public var id: String
  /// `lease`, `payment`, `refund`, `correction`, `claim`, `set_off`, `voucher` or `routing_fee`.
  public var kind: String
  /// The last moment of a lease's window, or the time when a payment was recorded.
  public var timeMs: Timestamp
  /// The other party's key.
  public var counterparty: String
  /// A description of the line.
  public var text: String
  /// The GPU time of a lease.
  public var gpuSeconds: Int64
  /// What a lease or a correction charges, with tax.
  public var grossMicros: Int64
  /// The tax in that, at the seller's rate.
  public var taxMicros: Int64
  /// The line's tax rate in hundredths of a percent, if it is not that of the lease's provider or the correction's
  /// author.
  public var taxBasisPoints: Int64?
  /// The amount of a payment, a refund or vouchers.
  public var paidMicros: Int64
  /// The receipt of a lease.
  public var receipt: ReceiptDocument?
  /// In Base64: a `Lease` with the reading and the ends, or a `SignedPayment`.
  public var proof: String

  /// One with the fields that are always there.
  public init(
    id: String, kind: String, timeMs: Timestamp, counterparty: String, text: String, gpuSeconds: Int64,
    grossMicros: Int64,
    taxMicros: Int64, paidMicros: Int64, proof: String
  ) {
    self.id = id
    self.kind = kind
    self.timeMs = timeMs
    self.counterparty = counterparty
    self.text = text
    self.gpuSeconds = gpuSeconds
    self.grossMicros = grossMicros
    self.taxMicros = taxMicros
    self.paidMicros = paidMicros
    self.proof = proof
  }
}

/// The summary that `verify` returns for a valid invoice.
public struct StatementSumDocument: Codable, Hashable, Sendable {
  /// The key that has signed it.
  public var issuer: String
  /// Its month.
  public var month: String
  /// How many lines it has.
  public var lines: Int
  /// The currency's code.
  public var currency: String
  /// The total charged.
  public var grossMicros: Int64
  /// The total paid.
  public var paidMicros: Int64

  /// One with the fields that are always there.
  public init(issuer: String, month: String, lines: Int, currency: String, grossMicros: Int64, paidMicros: Int64) {
    self.issuer = issuer
    self.month = month
    self.lines = lines
    self.currency = currency
    self.grossMicros = grossMicros
    self.paidMicros = paidMicros
  }
}

extension API {
  /// A month's statement, with all nodes or one `node`, in any `format`. `include=fees` adds routing fees.
  public static let statement = APIRoute<NoBody, RawContent>(.get, "invoices/:month")
  /// The statement as JSON.
  public static let statementDocument = statement.answering(StatementDocument.self)
}
