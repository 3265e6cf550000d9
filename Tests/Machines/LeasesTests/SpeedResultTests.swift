import Market
import Profiles
import Records
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("What follows from a speed test")
struct SpeedResultTests {
  private static let promise = Promise(LeaseResources(speed: MachineSpeed(computeMops: 20_000_000)))
  private let sale = makeSale()

  private func renterAfterTest(_ verdict: SpeedReport.Verdict, policy: SpeedPolicy = .leave) -> Desk {
    var desk = Desk(.renter)
    desk.core.rules.speedPolicy = policy
    _ = desk.post(
      .sold(sale, kept: LeaseRecord(sale.ready())), .promised(sale.trade, Self.promise),
      .speedTested(sale.trade, SpeedReport(verdict, found: MachineSpeed(computeMops: 9_000_000), throttling: 4)),
      .checked(sale.ready().ready, .found(makeGPUs(2))))
    return desk
  }

  /// A provider that finds nothing wrong with its machine.
  private func providerAfterHearing(_ record: LeaseRecord, promise: Promise = promise) throws -> Desk {
    var desk = Desk(.provider)
    let message = try LeaseMessage(decoding: LeaseMessage(trade: sale.trade, record: record).encoded())
    _ = desk.post(
      .workerConnected(running: [sale.trade: makeGPUs(2)]), .sold(sale, kept: LeaseRecord(sale.ready())),
      .promised(sale.trade, promise))
    _ = desk.post(.received(message, from: renter.nodeID))
    _ = desk.post(.checked(sale.ready().ready, .found(makeGPUs(2))))
    _ = desk.post(.worker(sale.trade, .stopped))
    return desk
  }

  @Test("both sign the result; a failure ends the lease free of charge and proves no fault in public")
  func verdicts() throws {
    for verdict in SpeedReport.Verdict.allCases {
      let rentersRecord = renterAfterTest(verdict).disk
      let record = try providerAfterHearing(rentersRecord).disk
      let isFailure = verdict == .missed || verdict == .wrong
      #expect(record.speed?.isAgreed == true && record.speedReport == rentersRecord.speedReport)
      #expect(record.isAccepted != isFailure && record.renterEndStatement?.end.reason == (isFailure ? .notAsSold : nil))
      #expect(record.reading == nil && record.agreedEnd.flatMap({ BrokenLease($0, of: sale.terms) }) == nil)
    }
  }

  @Test("a renter can keep a slow machine, but none that gives wrong answers")
  func staying() {
    #expect(renterAfterTest(.missed, policy: .stay).disk.isAccepted)
    #expect(renterAfterTest(.wrong, policy: .stay).disk.hasEnd)
  }

  @Test("a claimed miss is no free way out of a machine that was used, or that promised nothing")
  func falseMiss() throws {
    let unpromised = try providerAfterHearing(renterAfterTest(.missed).disk, promise: Promise())
    #expect(unpromised.disk.reading?.gpuSeconds == 7200 && unpromised.disk.speed?.isAgreed == false)

    var used = renterAfterTest(.missed, policy: .stay).disk
    used.insert(sale.end(by: .renter, at: start, .notAsSold, fault: .provider))
    let reviewed = try providerAfterHearing(used)
    #expect(reviewed.disk.reading?.gpuSeconds == 7200)
    #expect(reviewed.core.lease(sale.trade)?.speedToTest != nil, "its review repeats the test")
  }

  @Test("a new machine is tested unless that is off, and an extension is not")
  func whenTested() {
    let next = makeSale(from: 60 * minute, number: 1)
    var desk = renterAfterTest(.passed)
    _ = desk.post(.settled(next), .promised(next.trade, Self.promise))
    #expect(desk.core.lease(next.trade)?.speedToTest != nil)
    desk.core.rules.speedPolicy = .off
    #expect(desk.core.lease(next.trade)?.speedToTest == nil)
    desk.core.rules.speedPolicy = .leave
    _ = desk.post(.setUp(Setup(trade: next.trade, revision: 1, continues: sale.trade)))
    #expect(desk.core.lease(next.trade)?.speedToTest == nil)
  }

  @Test("the start command runs only once the renter has accepted the machine")
  func startCommand() {
    func commands(_ effects: [LeaseEffect]) -> [String] {
      effects.compactMap { if case .prepare(_, _, let setup, _, _) = $0 { setup.command } else { nil } }
    }
    var record = LeaseRecord()
    let setup = Setup(trade: sale.trade, revision: 1, command: "vllm serve")
    record.insert(SignedSetup(setup, by: renter, as: .renter, network: networkID))
    var desk = Desk(.provider)
    _ = desk.post(.settled(sale, kept: record), .promised(sale.trade, Self.promise))
    #expect(commands(desk.post(.workerConnected(running: [:]), .worker(sale.trade, .prepared(makeGPUs(2))))) == [""])
    record.insert(sale.countersigned(checked: start))
    let message = LeaseMessage(trade: sale.trade, record: record)
    #expect(commands(desk.post(.received(message, from: renter.nodeID))) == ["vllm serve"])
  }
}
