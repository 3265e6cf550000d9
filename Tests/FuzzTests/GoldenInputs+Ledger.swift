import Channels
import EVM
import Foundation
import FuzzTargets
import Leases
import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement
import WalletKeys
import Wire

@testable import Accounts
@testable import Claims
@testable import Payments

extension GoldenInputs {
  /// One input for each parser of the ledger, with every kind of document among them.
  func ledgerMessages() throws -> [String: [UInt8]] {
    let network = FuzzMarket.genesis.networkID
    let sale = LedgerCheck.trade.sale
    let setup = Setup(trade: sale.trade, revision: 1, image: "a/b", environment: [.init(name: "A", value: "b")])
    let end = End(trade: sale.trade, time: sale.terms.start + 30_000, reason: .givenUp, fault: .renter)
    var reading = Reading(trade: sale.trade, number: 1, time: end.time, gpuSeconds: 30)
    reading.evidence = Evidence(source: "nvml", joules: 9000, loadPercent: 90, memoryMiB: 70_000)
    var record = LeaseRecord()
    record.insert(SignedSetup(setup, by: FuzzMarket.buyer, as: .renter, network: network))
    record.insert(SignedEnd(end, by: FuzzMarket.buyer, as: .renter, network: network))
    record.insert(SignedReading(reading, by: FuzzMarket.provider, as: .provider, network: network))
    var lease = LeaseMessage(trade: sale.trade, asks: true, record: record)
    lease.lockout = Period(since: sale.terms.start, until: end.time)
    var notes = LeaseNotes()
    notes.earlyEnd = .timeUsed

    let inputs: [String: (LedgerCheck.Parser, [UInt8])] = [
      "ready": (.lease, self["lease_message"]),
      "lease": (.lease, lease.encoded()),
      "deposit": (.account, deposit()),
      "claims": (.account, try claims(on: Charge(sale, receipt: LedgerCheck.trade.receipt, record: record))),
      "account": (.account, try account(with: Charge(sale, receipt: LedgerCheck.trade.receipt, record: record))),
      "saved": (.savedLease, SavedLease(trade: sale.trade, record: record, notes: notes).encoded()),
      "opening": (.streamOpening, StreamOpening.lease(sale.trade, service: "ssh").encoded()),
      "answer": (.streamAnswer, StreamAnswer(refusal: "not ready").encoded()),
    ]
    return inputs.mapValues { [$0.rawValue] + $1 }
  }

  private func account(with charge: Charge) throws -> [UInt8] {
    let network = FuzzMarket.genesis.networkID
    let method = PaymentMethod(
      .bank, address: "DE89370400440532013000", currency: "EUR", rate: Rate(micros: 1_100_000, source: "ECB"))
    var conditions = WireConditions()
    conditions.reader = Data(FuzzMarket.provider.nodeID.bytes)
    conditions.timeMs = FuzzMarket.start.wire
    conditions.pauseAfterMs = 900_000
    conditions.endAfterMs = 3_600_000
    conditions.ways = [method.wire]
    conditions.country = "DE"
    conditions.terms = .with {
      $0.admission = 1
      $0.earlyEnd = 2
      $0.coverWithinMs = 3_600_000
    }
    var payment = Payment(
      .payment, payer: FuzzMarket.buyer.nodeID, payee: FuzzMarket.provider.nodeID, reference: "R-1",
      time: FuzzMarket.start, micros: 11_000_000, currency: "USD")
    payment.send(by: method, account: 1)
    var waiver = WireWaiver()
    waiver.trade = Data(charge.sale.trade.bytes)
    waiver.renter = Data(FuzzMarket.buyer.nodeID.bytes)
    waiver.micros = 1000

    var account = WireAccount()
    account.asks = true
    account.conditions = [try Conditions(wire: conditions).signed(by: FuzzMarket.buyer, network: network).wire]
    account.payments = [SignedPayment(payment, by: FuzzMarket.buyer, as: .payer, network: network).wire]
    let signedWaiver = try Waiver(wire: waiver).signed(by: FuzzMarket.provider, network: network)
    account.entries = [.with { $0.charge = charge.wire }, .with { $0.waiver = signedWaiver.wire }]
    // Entries are ordered by their keys.
    if (try? AccountMessage(wire: account)) == nil { account.entries.reverse() }
    return account.encoded()
  }

  /// A pledge of a lease's hours, with one document of each kind.
  private func claims(on charge: Charge) throws -> [UInt8] {
    let network = FuzzMarket.genesis.networkID
    let provider = FuzzMarket.provider
    let buyer = FuzzMarket.buyer
    let time = FuzzMarket.start.wire
    let claim = try Claim(
      wire: .with {
        $0.provider = Data(provider.nodeID.bytes)
        $0.grantor = Data(buyer.nodeID.bytes)
        $0.beneficiary = Data(repeating: 9, count: 32)
        $0.timeMs = time
        $0.basisPoints = 9500
        $0.capMicros = 1_100_000
        $0.priceMicros = 1_000_000
        $0.hours.lease = Data(charge.sale.trade.bytes)
        $0.hours.blocks = charge.sale.hours.part(from: FuzzMarket.start + 1_800_000).wire
        $0.hours.askMicros = 2_000_000
        $0.hours.gpuClass = charge.sale.terms.gpuClass
        $0.loan.dueMs = time + 600_000
      }
    ).signed(by: buyer, network: network)
    let id = Data(ClaimRecord.claim(claim).claim.bytes)
    let instruction = try ClaimInstruction(
      wire: .with {
        $0.claim = id
        $0.kind = 4
        $0.timeMs = time
      })
    let status = try ClaimStatus(
      wire: .with {
        $0.claim = id
        $0.revision = 1
        $0.stage = 1
        $0.registeredMs = time
        $0.withheld = claim.statement.wire.hours.blocks
      })
    let posting = try ClaimPosting(
      wire: .with {
        $0.claim = id
        $0.party = Data(buyer.nodeID.bytes)
        $0.kind = 4
        $0.timeMs = time
        $0.revision = 1
        $0.sale.charge = Data(Charge(charge.sale, receipt: charge.receipt, record: charge.record.proof).encoded())
      })
    let statement = try ShareStatement(
      wire: .with {
        $0.claim = id
        $0.party = Data(buyer.nodeID.bytes)
        $0.monthMs = Month(of: FuzzMarket.start).times.lowerBound.wire
        $0.revision = 1
      })
    let documents: [ClaimRecord] = [
      .claim(claim), .instruction(instruction.signed(by: buyer, network: network)),
      .status(status.signed(by: provider, network: network)), .posting(posting.signed(by: provider, network: network)),
      .statement(statement.signed(by: provider, network: network)),
    ]
    let entries = documents.map {
      AccountEntry.claim(ClaimEntry(provider: provider.nodeID, party: buyer.nodeID, document: $0))
    }
    return AccountMessage(entries: entries).encoded()
  }

  private func deposit() -> [UInt8] {
    let network = FuzzMarket.genesis.networkID
    let key = WalletKey(of: FuzzMarket.buyer, network: network)
    let claimant = EVMAddress(of: WalletKey(of: FuzzMarket.provider, network: network))
    let asset = Asset(chainID: 8453, token: EVMAddress(constant: "0x833589fCD6eDb6E08f4c7C32D4f71b54bdA02913"))
    let terms = ChannelTerms(asset: asset, payout: claimant, claimant: claimant, noticeSeconds: 86_400)
    let provider = FuzzMarket.provider.nodeID
    let salt = ChannelSalt(renter: FuzzMarket.buyer.nodeID, provider: provider, openedAt: FuzzMarket.start)
    let voucher = Voucher(
      channel: Channel(terms: terms, payer: EVMAddress(of: key), salt: salt), provider: provider, totalMicros: 250_000,
      depositMicros: 5_000_000, time: FuzzMarket.start, key: key)
    return AccountMessage(vouchers: [voucher.signed(by: FuzzMarket.buyer, network: network)]).encoded()
  }
}
