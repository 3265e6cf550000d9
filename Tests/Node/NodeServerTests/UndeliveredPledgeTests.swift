import Coordination
import Invoicing
import Leases
import Market
import NodeAPI
import NodeCrypto
import Records
import Settlement
import Testing

@testable import Accounts
@testable import Claims
@testable import NodeServer
@testable import Proofs

@Suite("What a borrower is shown of undelivered hours")
struct UndeliveredPledgeTests {
  private let provider = Identity(seed: [UInt8](repeating: 1, count: 32))
  private let borrower = Identity(seed: [UInt8](repeating: 2, count: 32))
  private let lender = Identity(seed: [UInt8](repeating: 3, count: 32))
  private let network = NetworkID(word0: 0, word1: 0, word2: 0, word3: 1)
  private let lease = TradeID(word0: 0, word1: 0, word2: 0, word3: 2)
  private let now = Timestamp.zero + 1_800_000_000_000

  private var pledge: ClaimFile {
    let timetable = Timetable(GPUBlock(gpus: 1, start: now + 3_600_000, end: now + 7_200_000))
    let hours = Claim.LeaseHours(lease: lease, timetable: timetable, ask: Price(micros: 1000), gpuClass: "h100")
    let claim = Claim(
      provider: provider.nodeID, grantor: borrower.nodeID, beneficiary: lender.nodeID, time: now, scope: .hours(hours),
      basisPoints: Claim.whole, capMicros: 500, priceMicros: 400,
      loan: Claim.Loan(dueTime: now + 60_000, warningBasisPoints: 0))
    return ClaimFile(claim.signed(by: borrower, network: network))
  }

  @Test("the provider's note is a warning, and the credit is announced", arguments: [true, false])
  func notices(hasOutage: Bool) throws {
    var file = pledge
    var status = file.firstStatus(refusal: nil, now: now)
    status.stage = .active
    status.activatedAt = now
    status.note = hasOutage ? "the machine is in maintenance" : ""
    status.excusedGPUSeconds = hasOutage ? 60 : 0
    file.insert(.status(status.signed(by: provider, network: network)))
    let core = LedgerCore(identity: borrower, network: network, currency: "USD", policy: MoneyPolicy(), now: now)
    let view = try #require(ClaimView(file, in: core.accounts, now: now))

    #expect(view.warning(view.document)?.message.contains("in maintenance.") == (hasOutage ? true : nil))
    let messages = view.events(view.document, currency: "USD", now: now).map { notice, _ in notice.message }
    #expect(messages.contains { $0.contains("did not deliver") } == hasOutage)
  }

  @Test("a statement taxes only the delivered hours, and its set-off cannot be changed alone")
  func statement() throws {
    func party(_ key: Identity) -> StatementPartyDocument {
      StatementPartyDocument(keys: [key.nodeID.hex], name: "", address: "", taxId: "", taxBasisPoints: 2500)
    }
    let posting = ClaimPosting(
      claim: pledge.id, party: borrower.nodeID, kind: .hours, time: now, micros: 800, lease: lease)
    var statement = StatementDocument(
      format: StatementVersion.setOff.rawValue, network: network.hex, month: "\(Month(of: now))", currency: "USD",
      issuer: party(borrower), parties: [party(provider)], lines: [], grossMicros: -800, taxMicros: -100, paidMicros: 0)
    statement.lines = try statement.postingLines(
      posting.signed(by: provider, network: network), lenderMicros: 300, taxBasisPoints: 2500)
    statement.signature = borrower.sign(try statement.signedBytes(), domain: .invoice, network: network).hex
    #expect(statement.lines.map(\.grossMicros) == [-500, -300])
    #expect(try statement.verify().lines == 2)

    for micros in [0, 300, -200, Int64.min] {
      statement.lines[1].grossMicros = micros
      let error = #expect(throws: InvoiceError.self) { try statement.verify() }
      #expect(error?.description.hasPrefix("line 1:") == true)
    }
  }
}
