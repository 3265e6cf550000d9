import Leases
import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement
import Testing
import WorkerProtocol

@testable import NodeServer

@Suite("What the owner is told about sold leases")
struct SoldLeaseTests {
  private static let start = Timestamp(milliseconds: 1_800_000_000_000)
  private static let hour: TimeSpan = 3_600_000

  /// A lease of one hour that starts at an hour.
  private func lease(at hour: Int64 = 0, _ state: LeaseState, notice: InterruptionNotice? = nil) -> SoldLease {
    let start = Self.start + hour * Self.hour
    var terms = Terms(
      offer: Blake2b.hash([1]), bid: Blake2b.hash([2]), provider: Blake2b.hash([3]), buyer: Blake2b.hash([4]),
      takerSide: .bid, gpuClass: "h100", gpus: 1, start: start, end: start + Self.hour, price: Price(micros: 2_000_000),
      total: Amount(micros: 2_000_000), currency: "USD", deadline: start, makerSequence: 1,
      makerHead: Blake2b.hash([5]), nonce: .init(high: 0, low: 0))
    terms.notice = notice
    return SoldLease(trade: Sale(terms, memoryMiB: 0).trade, terms: terms, state: state)
  }

  private func ending(_ reason: EndReason, fault: Party) -> LeaseEnding {
    .agreed(End(trade: Blake2b.hash([6]), time: Self.start, reason: reason, fault: fault, note: "the note"))
  }

  @Test("a sale says whether it is interruptible")
  func sales() {
    let interruptible = lease(.scheduled, notice: InterruptionNotice(milliseconds: 60_000))
    #expect(interruptible.saleNotice.message.contains("in total (interruptible lease "))
    #expect(lease(.scheduled).saleNotice.message.contains("in total (lease "))
  }

  @Test("a lease has failed if it never started or its machine is blamed, but not if it was given back")
  func failures() {
    let broken = lease(.ended(ending(.notPrepared, fault: .provider)))
    #expect(broken.hasFailed && broken.failureNotice.message.hasSuffix("the provider could not deliver: the note."))
    var unused = lease(.failed(.windowOver))
    #expect(unused.hasFailed)
    unused.extendsUnfundedLease = true
    #expect(!unused.hasFailed)
    var booking = lease(.failed(ending(.givenUp, fault: .renter)))
    #expect(booking.hasFailed)
    booking.isCancelled = true
    #expect(!booking.hasFailed)
    #expect(!lease(.ended(ending(.givenUp, fault: .renter))).hasFailed)
  }

  @Test("a booking that the machine can no longer keep is trouble until it begins; a disk that still fits is none")
  func shrank() {
    var booking = lease(.scheduled)
    booking.promised = LeaseResources(memoryBytes: 64_000_000_000, diskBytes: 500_000_000_000)
    var machine = MachineSpecification(
      perGpu: ResourcesDocument(memoryBytes: 64_000_000_000, diskBytes: 400_000_000_000),
      maximumDiskBytes: 520_000_000_000)
    #expect(booking.shortfallNotice(on: machine) == nil)
    machine.perGpu.memoryBytes = 32_000_000_000
    #expect(booking.shortfallNotice(on: machine)?.message.contains("(memory: promised 64 GB, found 32 GB)") == true)
    booking.state = .ready
    #expect(booking.shortfallNotice(on: machine) == nil)
  }

  @Test("failures in a row are trouble until a lease is delivered or a day has passed; absent renters are none")
  func streak() {
    let now = Self.start + 5 * Self.hour
    let failed = [0, 1].map { lease(at: $0, .failed(ending(.notPrepared, fault: .provider))) }
    #expect(failed.failureStreakNotice(now: now)?.kind == .leasesFailing)
    #expect([failed[0]].failureStreakNotice(now: now) == nil)
    #expect((failed + [lease(at: 3, .ready)]).failureStreakNotice(now: now) == nil)
    #expect(failed.failureStreakNotice(now: now + 24 * Self.hour) == nil)
    let absent = [0, 1].map { lease(at: $0, .failed(ending(.renterAbsent, fault: .renter))) }
    #expect(absent.failureStreakNotice(now: now) == nil)
  }

  @Test("a lease has ended unpaid after a pause, or when its last reading stays unsigned")
  func unpaid() {
    let end = Self.start + Self.hour
    #expect(lease(.ended(ending(.unpaid, fault: .renter))).hasEndedUnpaid(now: end))
    var regular = lease(.ended(.windowOver))
    #expect(!regular.hasEndedUnpaid(now: end + Self.hour))
    regular.unsignedMicros = 1
    #expect(!regular.hasEndedUnpaid(now: end + 1000) && regular.hasEndedUnpaid(now: end + Self.hour))
  }

  @Test("a lease conflicts with maintenance only while the overlap is still ahead")
  func maintenance() {
    func conflicts(_ lease: SoldLease, at now: Timestamp) -> Bool {
      let window = MaintenanceWindow(startMs: Self.start - 1000, endMs: Self.start + 1000)
      return lease.conflictNotice(with: [window], now: now) != nil
    }
    #expect(conflicts(lease(.scheduled), at: Self.start - Self.hour))
    #expect(!conflicts(lease(at: 1, .scheduled), at: Self.start - Self.hour))
    #expect(!conflicts(lease(.ready), at: Self.start + 1000))
  }
}
