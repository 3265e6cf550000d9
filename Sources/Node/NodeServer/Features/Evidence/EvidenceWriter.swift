import Accounts
import Claims
import Foundation
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Payments
import Profiles
import Proofs
import Records
import Settlement
import Store

/// Collects the documents of an evidence file from the ledger, the store and the feeds.
struct EvidenceWriter {
  /// What a file is about.
  enum Subject: Sendable {
    case lease(Charge)
    case claim(ClaimFile)
    case period(Period)
  }

  let ledger: LedgerRuntime

  private var node: NodeRuntime { ledger.node }

  /// The signed file.
  func evidence(of subject: Subject) async throws -> EvidenceDocument {
    let now = node.clock.now
    let network = node.genesis.networkID
    let (service, accounts) = await LedgerActor.run { (ledger.service, ledger.core.accounts) }
    var evidence = EvidenceDocument(
      network: network.hex, currency: accounts.currency, issuer: node.own.hex, writtenMs: now)
    var provider = node.own
    var period: Period
    var charges: [Charge]
    var claims: [[ClaimRecord]]
    switch subject {
    case .lease(let charge):
      evidence.kind = .lease
      evidence.subject = charge.sale.trade.hex
      provider = charge.sale.terms.provider
      period = Period(since: charge.sale.terms.start, until: charge.sale.terms.end)
      charges = [charge]
      claims = accounts.claims(on: charge.sale).filter { $0.status?.outcome != .refused }.map(\.documents)
    case .claim(let file):
      evidence.kind = .claim
      evidence.subject = file.id.hex
      provider = file.claim.provider
      period = Period(since: file.claim.start, until: file.claim.end)
      charges = try await lease(of: file, in: accounts).map { [$0] } ?? []
      claims = [file.documents]
    case .period(let wanted):
      period = wanted
      charges = accounts.charges.filter { charge in
        let time = charge.reading?.time ?? charge.sale.terms.end
        return accounts.ownKeys.contains(charge.sale.terms.provider) && period.since < time && time <= period.until
      }
      claims = accounts.claims.all.filter { isRelevant($0, to: period, in: accounts) }.map(\.agreement)
      evidence.service = service.timetable(in: period).blocks.map(GPUBlockDocument.init)
    }
    evidence.provider = provider.hex
    evidence.startMs = period.since
    evidence.endMs = period.until
    evidence.leases = try leases(charges, in: accounts, network: network)
    evidence.claims = claims.map { $0.map { Data($0.encoded()).base64EncodedString() } }
    let profile = await node.read { [provider] core, _ in
      core.succession(from: provider).last.flatMap(core.profile(of:))
    }
    evidence.profile = profile.map { Data($0.bulletin.bytes).base64EncodedString() }
    evidence.summary = try VerifiedEvidence(evidence).summary
    evidence.signature = ledger.identity.sign(try evidence.signedBytes(), domain: .evidence, network: network).hex
    return evidence
  }

  /// Claims that bind the provider now matter to a reader, whenever their hours are.
  private func isRelevant(_ file: ClaimFile, to period: Period, in accounts: AccountCore) -> Bool {
    guard accounts.provides(file.claim), let status = file.status else { return false }
    return file.isOpen || (status.activatedAt != nil && period.since < file.claim.end)
  }

  /// The lease whose hours a claim has. A lender has only its receipt, from the provider's feed.
  private func lease(of file: ClaimFile, in accounts: AccountCore) async throws -> Charge? {
    guard let trade = file.claim.hours?.lease else { return nil }
    let other = accounts.provides(file.claim) ? file.claim.grantor : file.claim.provider
    if let charge = accounts.journal(of: other).charges[trade] { return charge }
    guard let known = try await node.trade(trade), let receipt = known.receipt else { return nil }
    return Charge(Sale(known.terms, memoryMiB: 0), receipt: receipt, record: nil)
  }

  private func leases(_ charges: [Charge], in accounts: AccountCore, network: NetworkID) throws -> [EvidenceDocument
    .Lease]
  {
    let stored = try storedRecords(of: charges.map(\.sale.trade))
    var revenues: [NodeID: Revenue] = [:]
    return try charges.sorted { ($0.time, $0.sale.trade) < ($1.time, $1.sale.trade) }.map { charge in
      let sale = charge.sale
      var record = charge.record.proof
      if let ready = stored[sale.trade]?.ready, ready.check != nil { record.insert(ready) }
      let proof = Data(LeaseMessage(trade: sale.trade, record: record).encoded()).base64EncodedString()
      var lease = EvidenceDocument.Lease(
        receipt: try ReceiptDocument(charge.receipt, network: network), proof: proof, paidMicros: nil)
      if let speed = stored[sale.trade]?.speed, speed.isAgreed {
        lease.speed = Data(speed.encoded()).base64EncodedString()
      }
      guard accounts.ownKeys.contains(sale.terms.provider) else { return lease }
      let revenue = revenues[sale.terms.buyer] ?? accounts.revenue(with: sale.terms.buyer, by: .own)
      revenues[sale.terms.buyer] = revenue
      let figures = revenue[sale.trade]
      lease.paidMicros = figures.paidMicros
      if figures.micros != charge.agreedMicros { lease.revenueMicros = figures.micros }
      return lease
    }
  }

  /// Accounts do not keep the checks of machines, but the store does.
  private func storedRecords(of trades: [TradeID]) throws -> [TradeID: LeaseRecord] {
    let rows = try node.store.ledgerBytes(ofKind: StoredRow.Kind.lease.rawValue, keys: trades.map(\.bytes))
    var records: [TradeID: LeaseRecord] = [:]
    for case (let trade, let bytes?) in zip(trades, rows) { records[trade] = try SavedLease(decoding: bytes).record }
    return records
  }
}

extension ClaimFile {
  /// The claim, its instructions and its status. A period's leases are in the file already, so postings are left out.
  fileprivate var agreement: [ClaimRecord] {
    documents.filter { document in
      switch document {
      case .claim, .instruction, .status: true
      case .posting, .statement: false
      }
    }
  }
}
