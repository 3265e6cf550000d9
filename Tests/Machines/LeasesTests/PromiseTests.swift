import Market
import NodeCrypto
import Records
import Settlement
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("Holding a machine to its provider's profile")
struct PromiseTests {
  private static let promised = LeaseResources(
    milliCores: 16_000, memoryBytes: 128 << 30, diskBytes: 500 << 30, driver: "570.133.07", cuda: "12.8")
  private static let small = LeaseResources(memoryBytes: 64 << 30)
  private static let complaint = "memory: promised 137.4 GB, found 68.7 GB"

  private let sale = makeSale()

  @Test(
    "a shortfall says what was promised and what was found",
    arguments: [
      (LeaseResources(milliCores: 7500), "cores: promised 16, found 7.5"),
      (LeaseResources(memoryBytes: 512 << 20), "memory: promised 137.4 GB, found 536 MB"),
      (LeaseResources(diskBytes: .min), "disk: promised 536.8 GB, found 0 MB"),
      (
        LeaseResources(driver: "550.54.\u{1B}[2J", cuda: "12.4"),
        "driver: promised 570, found 550; CUDA: promised 12.8, found 12.4"
      ),
      (LeaseResources(milliCores: 15_500, memoryBytes: 125 << 30, diskBytes: 470 << 30), nil),
      (LeaseResources(driver: "570.86.15", cuda: "12.10"), nil),
      (LeaseResources(milliCores: .max, driver: "580.65", cuda: "13.0"), nil),
      (LeaseResources(), nil),
    ] as [(LeaseResources, String?)])
  func shortfall(found: LeaseResources, text: String?) { #expect(found.shortfall(from: Self.promised) == text) }

  /// A renter that has checked the machine of a new lease.
  private func renterAfterCheck(finding found: LeaseResources, promise: Promise = Promise(promised)) -> Desk {
    var desk = Desk(.renter)
    _ = desk.post(
      .sold(sale, kept: LeaseRecord(sale.ready())), .promised(sale.trade, promise),
      .checked(sale.ready().ready, .found(makeGPUs(2), resources: found)))
    return desk
  }

  /// A provider that has heard a renter's complaint, reviewed the machine, and stopped it.
  private func providerAfterReview(promise: Promise, allocation: LeaseResources, check: CheckResult) -> Desk {
    var desk = Desk(.provider)
    let complaint = LeaseMessage(trade: sale.trade, record: renterAfterCheck(finding: Self.small).disk)
    _ = desk.post(
      .workerConnected(running: [sale.trade: makeGPUs(2)]), .sold(sale, kept: LeaseRecord(sale.ready())),
      .promised(sale.trade, promise))
    #expect(
      desk.post(.received(complaint, from: renter.nodeID)).contains(.check(sale.ready().ready, at: provider.nodeID)))
    _ = desk.post(.allocated(sale.trade, allocation), .checked(sale.ready().ready, check))
    _ = desk.post(.worker(sale.trade, .stopped))
    #expect(desk.notes.isClosed)
    return desk
  }

  @Test(
    "the renter accepts a machine that keeps the promise, that reports no figures, or that was sold without a profile")
  func accepted() {
    #expect(renterAfterCheck(finding: Self.promised).disk.isCountersigned)
    #expect(renterAfterCheck(finding: LeaseResources()).disk.isCountersigned)
    #expect(renterAfterCheck(finding: Self.small, promise: Promise()).disk.isCountersigned)
  }

  @Test("a shortfall that the provider's worker confirms ends as a failure that both sign, and costs nothing")
  func confirmed() throws {
    var rentersDesk = renterAfterCheck(finding: Self.small)
    #expect(rentersDesk.disk.renterEndStatement?.end.note == Self.complaint && !rentersDesk.disk.isCountersigned)
    let providersDesk = providerAfterReview(
      promise: Promise(Self.promised), allocation: Self.small, check: .unreachable)
    #expect(providersDesk.disk.reading == nil)
    _ = rentersDesk.post(.received(LeaseMessage(trade: sale.trade, record: providersDesk.disk), from: provider.nodeID))
    let end = try #require(rentersDesk.disk.agreedEnd).end
    #expect(end.reason == .notAsSold && end.fault == .provider && end.note == Self.complaint)
  }

  @Test("a false complaint gets no signature of the provider's, and does not make ending early free")
  func falseComplaint() {
    let check = CheckResult.found(makeGPUs(2), resources: Self.promised)
    let desk = providerAfterReview(promise: Promise(Self.promised), allocation: Self.promised, check: check)
    #expect(!desk.disk.ends.contains { $0.isSigned(by: .provider) })
    #expect(desk.disk.reading?.gpuSeconds == 7200)
  }

  @Test(
    "a renter that tampers with the check in its container gets no signature of the provider's",
    arguments: [CheckResult.found(makeGPUs(2), resources: small), .found(makeGPUs(1)), .broken("out of memory")])
  func tampering(check: CheckResult) {
    let desk = providerAfterReview(promise: Promise(Self.promised), allocation: Self.promised, check: check)
    #expect(!desk.disk.ends.contains { $0.isSigned(by: .provider) })
  }

  @Test("a provider that lowered its profile just before the trade lets the renter go, and admits no failure")
  func loweredBefore() {
    let promise = Promise(Self.small, superseded: [Self.promised])
    let desk = providerAfterReview(
      promise: promise, allocation: Self.small, check: .found(makeGPUs(2), resources: Self.small))
    #expect(desk.disk.reading == nil && !desk.disk.ends.contains { $0.isSigned(by: .provider) })
    #expect(promise.diskBytes == 500 << 30)
  }

  @Test(
    "an extension is held to the profile only if the renter has not accepted its machine", arguments: [true, false])
  func extensions(isFormerAccepted: Bool) {
    let next = makeSale(from: 60 * minute, number: 1)
    let ready = next.ready(at: next.terms.start)
    var desk = Desk(.renter, at: next.terms.start)
    _ = desk.post(
      .sold(sale, kept: LeaseRecord(isFormerAccepted ? sale.countersigned() : nil)),
      .settled(next, kept: LeaseRecord(ready)), .promised(next.trade, Promise(Self.promised)),
      .setUp(Setup(trade: next.trade, revision: 1, keys: [], continues: sale.trade)),
      .checked(ready.ready, .found(makeGPUs(2), resources: Self.small)))
    #expect(desk.core.lease(next.trade)?.record.isCountersigned == isFormerAccepted)
  }
}
