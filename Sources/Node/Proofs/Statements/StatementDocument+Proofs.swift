import Accounts
import Channels
import Claims
import Deposits
import Foundation
import Invoicing
import Leases
import LightningPayments
import Market
import NodeAPI
import NodeCrypto
import Payments
import Records
import Settlement

/// Why a statement of account is invalid.
struct InvoiceError: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}

/// Writing a statement of account, and checking one by writing its lines again from their proofs.
extension StatementDocument {
  /// The statement for a month, with all nodes or with one.
  package init(
    _ month: Month, with node: NodeID?, includingFees: Bool = false, of core: AccountCore, by identity: Identity,
    network: NetworkID
  ) throws {
    self.init(
      format: StatementVersion.current.rawValue, network: network.hex, month: "\(month)", currency: core.currency,
      issuer: StatementPartyDocument(core.policy.business, keys: core.ownKeys), parties: [], lines: [],
      grossMicros: 0, taxMicros: 0, paidMicros: 0)
    let doubtful = (node.map { [$0] } ?? core.counterparties).filter { core.doubt(about: $0) != nil }
    accountsInDoubt = doubtful.isEmpty ? nil : doubtful.map(\.hex)
    for other in core.counterparties where node == nil || node == other {
      let journal = core.journal(of: other)
      let charges = journal.charges.values.filter { month.times.contains($0.time) && $0.record.proof != LeaseRecord() }
      let payments = journal.payments.values.filter { month.times.contains($0.payment.time) && $0.state == .agreed }
      let vouchers = journal.channels.channels.values.flatMap(\.payments).filter {
        month.times.contains($0.voucher.statement.time) && $0.provenMicros > 0
      }
      func lenderMicros(_ signed: Signed<ClaimPosting>) -> Int64 {
        journal.lenderMicros(in: signed.statement, claims: core.claims)
      }
      let postings = journal.postingsOfClaims.filter {
        month.times.contains($0.statement.time) && ($0.statement.micros > 0 || lenderMicros($0) > 0)
      }
      var keys = Set(postings.flatMap { [$0.signer, $0.statement.party] })
      keys.formUnion(charges.flatMap { [$0.sale.terms.provider, $0.sale.terms.buyer] })
      keys.formUnion(payments.flatMap { [$0.payment.payer, $0.payment.payee] })
      keys.formUnion(vouchers.flatMap { [$0.voucher.signer, $0.voucher.statement.provider] })
      guard !keys.isEmpty else { continue }
      parties.append(
        StatementPartyDocument(
          core.business(of: other),
          keys: [other] + keys.subtracting(core.ownKeys + [other]).sorted()))
      let rates = SalesTaxRates(AccountSide.allCases.flatMap { core.sales(with: other, by: $0) })
      for charge in charges {
        let receipt = try ReceiptDocument(charge.receipt, network: network)
        lines.append(try line(charge, receipt, taxBasisPoints: rates.leases[charge.sale.trade]))
      }
      for signed in payments {
        let paid = try line(signed, taxBasisPoints: rates.corrections[signed.payment.key])
        lines.append(paid)
        let feeMicros = core.lightningStatus.routingFee(of: signed.payment)?.micros ?? 0
        if includingFees, paid.paidMicros < 0, feeMicros > 0 { lines.append(paid.routingFeeLine(micros: feeMicros)) }
      }
      lines += try vouchers.map(line)
      lines += try postings.flatMap {
        try postingLines($0, lenderMicros: lenderMicros($0), taxBasisPoints: rates.postings[$0.statement.id])
      }
    }
    lines.sort { ($0.timeMs, $0.id, $0.kind) < ($1.timeMs, $1.id, $1.kind) }
    (grossMicros, taxMicros, paidMicros) = sums
    signature = identity.sign(try signedBytes(), domain: .invoice, network: network).hex
  }

  /// Checks all signatures, and that each line and each sum follows from what is signed.
  func verify() throws -> StatementSumDocument {
    guard isCurrent || format == earlierVersion?.rawValue, let network = NetworkID(hex: network),
      let times = Month(month)?.times,
      let author = issuer.keys.first.flatMap({ NodeID(hex: $0) }),
      ([issuer] + parties).allSatisfy({ (0...10_000).contains($0.taxBasisPoints) })
    else { throw InvoiceError("the format, the market, the month or a party is malformed") }
    var seen: Set<String> = []
    for (index, shown) in lines.enumerated() where setOff(after: index - 1) == nil {
      do {
        guard shown.kind != RoutingFee.lineKind else {
          try verifyRoutingFee(at: index)
          continue
        }
        let (proven, key) = try proven(shown, setOff: setOff(after: index), network: network)
        guard proven == shown else {
          throw InvoiceError(
            "it does not match what was signed: \(proven.text), "
              + "\(Market.Decimal.format(micros: proven.grossMicros + proven.paidMicros))"
          )
        }
        guard times.contains(proven.timeMs) else { throw InvoiceError("it belongs to another month") }
        guard seen.insert(key).inserted else { throw InvoiceError("it appears twice") }
      } catch { throw InvoiceError("line \(index + 1): \(error)") }
    }
    guard sums == (grossMicros, taxMicros, paidMicros) else {
      throw InvoiceError("the totals do not match the lines")
    }
    guard let signature = signature.flatMap({ Signature(hex: $0) }),
      try VerifyingKey(author).isValid(signature, over: signedBytes(), domain: .invoice, network: network)
    else { throw InvoiceError("the issuer's signature does not match these names and lines") }
    return StatementSumDocument(
      issuer: author.hex, month: month, lines: lines.count, currency: currency, grossMicros: grossMicros,
      paidMicros: paidMicros)
  }

  /// The second line of a posting, which is checked together with the first.
  private func setOff(after index: Int) -> StatementLineDocument? {
    guard lines.indices.dropLast().contains(index), lines[index].kind == ClaimPosting.lineKind else { return nil }
    let next = lines[index + 1]
    return next.kind == ClaimPosting.setOffKind ? next : nil
  }

  /// The line that a proof gives, and the key under which it counts once.
  private func proven(_ shown: StatementLineDocument, setOff: StatementLineDocument?, network: NetworkID) throws -> (
    StatementLineDocument, String
  ) {
    guard let proof = Data(base64Encoded: shown.proof) else { throw InvoiceError("the proof is not valid Base64") }
    let rate = shown.taxBasisPoints
    guard (0...10_000).contains(rate ?? 0) else { throw InvoiceError("the tax rate is not between 0 and 100%") }
    guard shown.kind != ChannelPayment.kind else {
      let payment = try payment(of: shown, proof: proof, network: network)
      return (try line(payment), payment.id.hex)
    }
    guard shown.kind != ClaimPosting.lineKind else {
      let signed = try posting(proof: proof, network: network)
      let lenderMicros = Int64(clamping: setOff?.grossMicros.magnitude ?? 0)
      let expected = try postingLines(signed, lenderMicros: lenderMicros, taxBasisPoints: rate)
      guard expected.dropFirst().first == setOff else { throw InvoiceError("its set-off does not match it") }
      return (expected[0], signed.statement.id.hex)
    }
    guard let receipt = shown.receipt else {
      let signed = try SignedPayment(decoding: Array(proof))
      try signed.verify(network: network)
      guard signed.state == .agreed else { throw InvoiceError("only one party has signed it") }
      return (try line(signed, taxBasisPoints: rate), signed.payment.key.hex)
    }
    guard receipt.network == self.network else { throw InvoiceError("the receipt belongs to another market") }
    let (sale, record) = (
      Sale(try receipt.verify().terms, memoryMiB: 0), try LeaseMessage(decoding: Array(proof)).record
    )
    try record.verify(sale, network: network)
    let charge = Charge(sale, receipt: try receipt.receipt(), record: record)
    return (try line(charge, receipt, taxBasisPoints: rate), sale.trade.hex)
  }

  private var isCurrent: Bool { format == StatementVersion.current.rawValue }

  /// The version that earlier releases gave such a statement; nil if they could not write it.
  private var earlierVersion: StatementVersion? {
    guard accountsInDoubt == nil else { return nil }
    if lines.contains(where: { $0.kind == RoutingFee.lineKind }) { return .routingFee }
    if lines.contains(where: { $0.kind == ClaimPosting.setOffKind }) { return .setOff }
    let isExtended = lines.contains {
      $0.taxBasisPoints != nil || [ChannelPayment.kind, ClaimPosting.lineKind].contains($0.kind)
    }
    return isExtended ? .extended : .first
  }

  private var sums: (Int64, Int64, Int64) {
    (lines.sum(\.grossMicros), lines.sum(\.taxMicros), lines.sum(\.paidMicros))
  }

  // MARK: Lines

  private func line(_ charge: Charge, _ receipt: ReceiptDocument, taxBasisPoints: Int64?) throws
    -> StatementLineDocument
  {
    let (trade, terms) = (charge.sale.trade, charge.sale.terms)
    let side = try side(seller: terms.provider, buyer: terms.buyer, currency: terms.currency)
    var line = StatementLineDocument(
      id: trade.hex, kind: "lease", timeMs: charge.time, counterparty: side.other, text: charge.text,
      gpuSeconds: charge.reading?.gpuSeconds ?? 0,
      grossMicros: side.sign * charge.agreedMicros, taxMicros: 0,
      paidMicros: 0,
      proof: Data(LeaseMessage(trade: trade, record: charge.record.proof).encoded()).base64EncodedString())
    line.receipt = receipt
    line.setTax(basisPoints: taxBasisPoints, usual: side.seller.taxBasisPoints)
    return line
  }

  private func line(_ signed: SignedPayment, taxBasisPoints: Int64?) throws -> StatementLineDocument {
    let payment = signed.payment
    let side = try side(seller: payment.payee, buyer: payment.payer, currency: payment.currency)
    let (waived, paid) = payment.kind == .correction ? (payment.micros, 0) : (0, payment.micros)
    var line = StatementLineDocument(
      id: payment.id.hex, kind: payment.lineKind, timeMs: payment.time, counterparty: side.other,
      text: isCurrent ? payment.text : payment.textInEarlierStatements, gpuSeconds: 0,
      grossMicros: -side.sign * waived, taxMicros: 0,
      paidMicros: side.sign * paid, proof: Data(signed.encoded()).base64EncodedString())
    line.setTax(basisPoints: taxBasisPoints, usual: side.seller.taxBasisPoints)
    return line
  }

  func side(seller: NodeID, buyer: NodeID, currency: String) throws -> (
    sign: Int64, other: String, seller: StatementPartyDocument
  ) {
    guard currency == self.currency else {
      throw InvoiceError("it is in \(currency), but the invoice is in \(self.currency)")
    }
    if issuer.keys.contains(seller.hex), party(buyer.hex) != nil { return (1, buyer.hex, issuer) }
    guard issuer.keys.contains(buyer.hex), let party = party(seller.hex) else {
      throw InvoiceError("it is between other nodes")
    }
    return (-1, seller.hex, party)
  }
}

extension StatementPartyDocument {
  fileprivate init(_ business: Business, keys: [NodeID]) {
    self.init(
      keys: keys.map(\.hex), name: business.name, address: business.address, taxId: business.taxID,
      taxBasisPoints: business.taxBasisPoints)
  }
}

extension StatementLineDocument {
  /// Sets the tax at the line's own rate, or else at the usual one.
  ///
  /// The line states its own only where that makes a difference.
  fileprivate mutating func setTax(basisPoints: Int64?, usual: Int64) {
    taxBasisPoints = grossMicros == 0 || basisPoints == usual ? nil : basisPoints
    taxMicros = TaxTreatment.tax(includedIn: grossMicros, basisPoints: taxBasisPoints ?? usual)
  }
}

/// The tax rates of an account's sales, by the documents behind them.
private struct SalesTaxRates {
  private(set) var leases: [TradeID: Int64] = [:]
  private(set) var corrections: [Digest: Int64] = [:]
  private(set) var postings: [Digest: Int64] = [:]

  init(_ entries: [SalesEntry]) {
    for entry in entries {
      switch entry.source {
      case .lease(let charge): leases[charge.sale.trade] = entry.taxBasisPoints
      case .unmeteredSale(let payment), .correction(let payment): corrections[payment.key] = entry.taxBasisPoints
      case .withheldHours(let posting, _), .resale(let posting, _): postings[posting.id] = entry.taxBasisPoints
      }
    }
  }
}
