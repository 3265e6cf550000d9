import Market
import NodeAPI
import NodeCrypto
import Testing

@testable import Coordination

@Suite("Taking GPUs back")
struct GPUScheduleTests {
  private func firm(_ start: TimeSpan, _ end: TimeSpan, on ids: String...) -> GPUSchedule.Booking {
    GPUSchedule.Booking(
      trade: Blake2b.hash([UInt8(start), UInt8(end)]), gpuClass: "h100", gpus: 1,
      times: (Timestamp.zero + start)..<(Timestamp.zero + end), isFirm: true, ids: ids)
  }

  private func schedule(_ bookings: GPUSchedule.Booking..., wanted: Set<String>? = ["a"]) -> GPUSchedule {
    GPUSchedule(bookings, idsByClass: ["h100": ["a", "b"]], wanted: wanted)
  }

  @Test("a machine is free after its last running lease and that lease's extension, until the next booking")
  func whole() {
    let outlook = schedule(firm(0, 10, on: "a"), firm(10, 20, on: "a"), firm(50, 60), wanted: nil).outlook(now: .zero)
    #expect(outlook.freeMs == 20 && outlook.nextLeaseMs == 50 && !outlook.mayBeExtended)
  }

  @Test("an idle GPU is the owner's at once, unless a booking may get it first")
  func meanwhile() {
    #expect(schedule(firm(0, 20, on: "a"), firm(50, 60), wanted: nil).unusedGPUs(until: .zero + 20) == ["b"])
    #expect(schedule(firm(0, 20, on: "a"), firm(10, 15), wanted: nil).unusedGPUs(until: .zero + 20) == [])
  }

  @Test("the owner's GPU counts for one lease, even if two claim to have inherited it")
  func inUse() {
    let first = firm(0, 20, on: "a")
    let rivals = schedule(first, firm(1, 30, on: "a"), firm(0, 10, on: "b"))
    #expect(rivals.ownersGPUsInUse(at: .zero + 5) == [first.trade: 1])
  }

  @Test("a booking gets the owner's GPU only if no other can serve it")
  func single() {
    let booking = firm(50, 60)
    let roomy = schedule(firm(0, 10, on: "b"), booking)
    #expect(roomy.outlook(now: .zero) == ShedOutlookDocument())
    #expect(roomy.candidates(for: booking.trade, of: "h100") == ["b"])

    let full = schedule(firm(0, 55, on: "b"), booking)
    #expect(full.outlook(now: .zero).nextLeaseMs == 50)
    #expect(full.candidates(for: booking.trade, of: "h100") == ["a", "b"])
  }

  @Test("a firm lease keeps the owner's GPU, and the owner is told that it may be extended")
  func held() {
    let outlook = schedule(firm(0, 55, on: "a"), firm(50, 60)).outlook(now: .zero)
    #expect(outlook.freeMs == 55 && outlook.mayBeExtended)
  }
}
