import Jobs
import Market
import NodeAPI
import Purchasing
import SampleDocuments
import Testing

@Suite("What a job buys")
struct JobTests {
  let hour: TimeSpan = 3_600_000

  @Test("a slightly cheaper machine loses by waiting, distance, its record, a missing image or too little time")
  func wholeCost() {
    let usual = Placement.Machine(hourlyMicros: 2_000_000, waitMs: 0, freeMs: 9 * hour, stepMs: hour / 2)
    let flaws: [(inout Placement.Machine) -> Void] = [
      { _ in }, { $0.waitMs = hour }, { $0.distance = .init(from: "EU-FR", to: "EU-DE") }, { $0.broken = 10 },
      { $0.hasImage = false }, { $0.freeMs = hour / 2 },
    ]
    let winners = flaws.map { flaw in
      var cheap = usual
      cheap.hourlyMicros = 1_900_000
      flaw(&cheap)
      return Placement(workMs: hour, dataBytes: 0).ranking([usual, cheap])[0]
    }
    #expect(winners == [1, 0, 0, 0, 0, 0])
  }

  @Test("a kept disk is worth the time that it saves, and not a second rental")
  func keptDisk() {
    var resumption = Resumption()
    resumption.downloadBytes = 20_000_000_000
    let placement = Placement(workMs: 2 * hour, dataBytes: 0, resumption: resumption, buysWholeSteps: false)
    var cold = Placement.Machine(hourlyMicros: 1_000_000, waitMs: 0, freeMs: 9 * hour, stepMs: 2 * hour)
    cold.downloadMbps = 500
    #expect(placement.preparationMs(on: cold) == 300_000)
    let winners = [1_050_000, 1_150_000].map { (price: Int64) in
      var warm = Placement.Machine(hourlyMicros: price, waitMs: 0, freeMs: 9 * hour, stepMs: 2 * hour)
      warm.hasDownloads = true
      return placement.ranking([cold, warm])[0]
    }
    #expect(winners == [1, 0])
  }

  @Test(
    "steps never add up to more than the budget, and leave less than a slot of it",
    arguments: [1, 333_333, 2_100_001] as [Int64])
  func budget(price: Int64) {
    var job = Job(id: "", task: JobTask(), createdMs: 0, results: "")
    (job.budgetMicros, job.machines) = (price * 7 + 5, [Job.Machine(resources: JobTask.Resources(), stepMs: hour)])
    while case let span = job.affordableMs(of: hour, hourlyMicros: price * 4, slotMs: 10_000), span > 0 {
      job.machines[0].leases.append(
        LeaseDocument.sample(.ready) { $0.totalMicros = Billing.micros(hourly: price * 4, for: span) })
    }
    #expect((0..<Billing.micros(hourly: price * 4, for: 10_000)).contains(job.budgetMicros - job.spentMicros))
  }

  @Test("a machine is extended in its last minutes, and one that has failed costs only until it was left")
  func course() {
    var job = Job(id: "", task: JobTask(), createdMs: 0, results: "")
    let lease = LeaseDocument.sample(.ready)
    job.machines = [Job.Machine(resources: JobTask.Resources(), stepMs: hour)]
    job.machines[0].leases = [lease]
    #expect([301_000, 300_000, 0].map { job.isNextStepDue(now: lease.endMs - $0) } == [false, true, false])
    (job.machines[0].leftMs, job.machines[0].hasRun) = (lease.startMs + hour / 4, true)
    #expect(job.spentMicros == 8_400_000 && job.avoided.isEmpty)
    job.machines[0].problem = "gone"
    #expect(job.spentMicros == 2_100_000 && job.avoided == [lease.counterparty] && job.workLeftMs == hour / 4 * 3)
  }
}
