import Lightning
import Market
import NodeCrypto

/// How a kind of wallet words its answers, by its source code. The node's own code then reads them.
enum WalletDialect: CaseIterable {
  /// Follows NIP-47, but takes a request that the relay has repeated for a new one.
  case standard
  case albyHub
  case lnbits
  case coinos
  /// Looks up only what it has received, as earlier versions of Zeus do.
  case zeus

  var hashesDescriptions: Bool { self == .lnbits || self == .coinos }
  var ignoresRepeatedRequests: Bool { self != .standard }
  var looksUpPayments: Bool { self != .zeus }
  var statesFeeWhenPaying: Bool { self != .lnbits && self != .coinos }
  var unknownPaymentCode: String { self == .lnbits ? "INTERNAL" : "NOT_FOUND" }

  /// The error for a payment that has failed, or else for one of an invoice that cannot be paid now.
  func errorCode(hasFailed: Bool) -> String {
    switch self {
    case .standard, .coinos: "PAYMENT_FAILED"
    case .albyHub: "INTERNAL"
    case .lnbits: hasFailed ? "PAYMENT_FAILED" : "INTERNAL"
    case .zeus: "FAILED_TO_PAY_INVOICE"
    }
  }

  func record(of invoice: ModelLightning.Invoice, isIncoming: Bool, now: Timestamp) -> WalletRecord {
    var record = WalletRecord()
    record.type = isIncoming ? "incoming" : "outgoing"
    record.invoice = invoice.encoded.text
    record.amount = invoice.encoded.millisatoshis
    // Of a hashed description, only the payee's wallet has the text.
    record.description = isIncoming ? invoice.memo.text : nil
    guard invoice.state == .settled else {
      isIncoming ? describeUnpaid(invoice, in: &record, now: now) : describeAttempt(invoice, in: &record, now: now)
      return record
    }
    let hasState = self != .lnbits && (self != .coinos || isIncoming)
    record.state = hasState ? "settled" : nil
    record.settledAt = invoice.settledAt.map { $0.seconds }
    record.preimage = Hex.encode(invoice.preimage)
    record.feesPaid = isIncoming ? 0 : invoice.feeMillisatoshis
    return record
  }

  /// A payee's wallet calls an invoice expired although its payment is still held.
  private func describeUnpaid(_ invoice: ModelLightning.Invoice, in record: inout WalletRecord, now: Timestamp) {
    let hasExpired = now > invoice.encoded.expiry
    switch self {
    case .standard, .albyHub: record.state = hasExpired ? "expired" : "pending"
    case .zeus: record.state = hasExpired ? "failed" : "pending"
    case .coinos: record.state = "pending"
    case .lnbits:
      record.preimage = Hex.encode(invoice.preimage)
      record.settledAt = hasExpired ? invoice.encoded.creationTime.seconds : nil
    }
  }

  private func describeAttempt(_ invoice: ModelLightning.Invoice, in record: inout WalletRecord, now: Timestamp) {
    let hasFailed = invoice.state == .failed
    switch self {
    case .albyHub where now > invoice.triedAt + OpenInvoice.lifetimeMilliseconds: record.state = "expired"
    case .standard, .albyHub, .zeus: record.state = hasFailed ? "failed" : "pending"
    case .lnbits where hasFailed:
      record.settledAt = invoice.triedAt.seconds
      record.preimage = String(repeating: "0", count: 64)
    case .lnbits, .coinos: break
    }
  }
}
