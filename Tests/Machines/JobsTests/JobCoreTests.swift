import Jobs
import Market
import NodeAPI
import Testing

@Suite("A job's core")
struct JobCoreTests {
  private func replica() -> JobRig { .running { $0.replica = ReplicaRole(service: "chat", version: 1, port: 80) } }

  @Test("a quiet job calls the node once in ten seconds, however many machines it has", arguments: [1, 4])
  func quiet(machines: Int) {
    var rig = JobRig.running { $0.task.nodes = machines }
    let before = rig.nodeCalls
    rig.run(seconds: 600)
    #expect(rig.stored.state == .running && rig.nodeCalls - before == 60)
  }

  @Test("it buys step after step, logs each, and stops its task before the budget runs out")
  func budget() {
    var rig = JobRig.running { $0.budgetMicros = 1_250_000 }
    rig.run(seconds: 80 * 60)
    #expect(rig.leases.map(\.totalMicros) == [500_000, 500_000, 250_000])
    #expect(rig.log.count { $0.hasPrefix("bought") } == 3 && rig.log.contains { $0.contains("is running out") })
    #expect(rig.phases == [0: .interrupted] && rig.stored.note.contains("is used up") && rig.core.isFinished)
    #expect(JobDocument(rig.stored).reason == .budgetUsedUp)
  }

  @Test("the log says that hours are firm only if the task accepts cheaper ones", arguments: [true, false])
  func firmHours(acceptsInterruptions: Bool) throws {
    let rig = JobRig.running { $0.task.resources[0].interruptible = acceptsInterruptions }
    let purchase = try #require(rig.log.first { $0.hasPrefix("bought") })
    #expect(purchase.contains("of firm time") == acceptsInterruptions)
  }

  @Test("a job whose files are gone says so, and moves on at once")
  func filesGone() {
    var rig = JobRig.running()
    rig.leases[0].state = .ended
    rig.leases[0].interruptionMs = rig.time
    rig.leases[0].areFilesGone = true
    rig.silentProviders = ["aaaa"]
    rig.prices["aaaa"] = nil
    rig.run(seconds: 30)
    #expect(rig.log.contains { $0.contains("has removed the task's files") })
    #expect(rig.stored.provider == "bbbb")
  }

  @Test("what is spent is told apart from what is reserved")
  func reserved() {
    var rig = JobRig.running()
    rig.leases[0].owesRest = false
    rig.leases[0].costMicros = 80_000
    rig.run(seconds: 11)
    #expect(JobDocument(rig.stored).reservedMicros == 420_000)
  }

  @Test("a paused replica is not taken for running because a look gets through")
  func pausedLook() {
    var rig = replica()
    rig.leases[0].state = .paused
    rig.run(seconds: 30)
    #expect(rig.log.count { $0.hasPrefix("running") } == 1)
  }

  @Test("a new replica's machine gets two minutes for its first answer")
  func slowStart() {
    var rig = JobRig { job in
      job.replica = ReplicaRole(service: "chat", version: 1, port: 80)
      job.task.patienceMs = 30_000
    }
    rig.silentProviders = ["aaaa"]
    rig.run(seconds: 90)
    #expect(rig.reports == [])
    rig.run(seconds: 60)
    #expect(rig.reports == ["aaaa"])
  }

  @Test("a bill that grows after the job has left its machine counts against the budget")
  func lateBill() {
    var rig = JobRig.running { $0.budgetMicros = 1_600_000 }
    rig.leases[0].costMicros = 50_000
    rig.silentProviders = ["aaaa"]
    rig.run(seconds: 5 * 60)
    rig.leases[0].costMicros = 500_000
    rig.run(seconds: 100 * 60)
    #expect(rig.leases.map(\.totalMicros) == [500_000, 550_000, 550_000])
  }

  @Test("a job that waits for another machine shows a bill that has grown")
  func lateBillWhileWaiting() {
    var rig = JobRig.running()
    rig.leases[0].costMicros = 50_000
    rig.silentProviders = ["aaaa"]
    rig.prices = [:]
    rig.run(seconds: 5 * 60)
    rig.leases[0].costMicros = 400_000
    rig.run(seconds: 60)
    #expect(rig.stored.state == .buying && rig.stored.spentMicros == 400_000)
  }

  @Test("it tries the next provider when one declines")
  func declined() {
    var rig = JobRig()
    rig.decliningProviders = ["aaaa"]
    rig.run(seconds: 30)
    #expect(rig.stored.provider == "bbbb" && rig.stored.state == .running)
  }

  @Test("after a steep rise in price it moves at the end of its step, without a report")
  func priceRise() {
    var rig = JobRig.running()
    rig.prices["aaaa"] = 1_300_000
    rig.run(seconds: 31 * 60)
    #expect(rig.leases.map(\.counterparty) == ["aaaa", "bbbb"] && rig.reports == [])
  }

  @Test("after two minutes of silence it reports the provider; a job then moves, and a replica ends")
  func silence() {
    for (var rig, state) in [(JobRig.running(), Job.State.running), (replica(), .failed)] {
      rig.silentProviders = ["aaaa"]
      rig.run(seconds: 115)
      #expect(rig.reports == [])
      rig.run(seconds: 40)
      #expect(rig.reports == ["aaaa"] && rig.leases[0].isOver && rig.stored.state == state)
    }
  }

  @Test("the only provider gets three more tries after missing its speed test, and the job says when")
  func slowProvider() {
    var rig = JobRig()
    rig.prices = ["aaaa": 1_000_000]
    rig.slowProviders = ["aaaa"]
    rig.run(seconds: 240)
    #expect(rig.leases.count == 1 && rig.stored.note.contains("aaaa000000 was too slow, and gets another try at"))
    var recovering = rig
    recovering.slowProviders = []
    recovering.run(seconds: 120)
    #expect(recovering.leases.count == 2 && recovering.stored.state == .running)
    rig.run(seconds: 1800)
    #expect(rig.leases.count == 4 && rig.stored.note.hasSuffix("It does not return to aaaa000000"))
  }

  @Test("no provider is blamed for a sleeping laptop, a stopped node, a pause or resold hours")
  func excuses() {
    var rig = JobRig.running()
    rig.silentProviders = ["aaaa"]
    rig.run(seconds: 5)
    rig.time += 5 * JobRig.minute
    rig.run(seconds: 5)
    rig.isNodeOff = true
    rig.run(seconds: 200)
    #expect(rig.stored.note.hasPrefix("waiting for the node"))
    rig.isNodeOff = false
    for state in [LeaseDocument.State.paused, .withheld] {
      rig.leases[0].state = state
      rig.run(seconds: 200)
      #expect(rig.stored.state == .paused)
    }
    rig.leases[0].state = .ready
    rig.silentProviders = []
    rig.run(seconds: 5)
    #expect(rig.reports == [] && rig.leases.count == 1 && rig.stored.note == "running")
  }

  @Test("a lease that waits because a later booking holds the funds is paused", arguments: [true, false])
  func crowdedOut(hasOtherBooking: Bool) {
    var rig = JobRig()
    rig.silentProviders = ["aaaa"]
    rig.run(seconds: 5)
    rig.leases[0].state = .preparing
    let totalMicros = rig.leases[0].totalMicros
    let nothing = BalanceDocument(
      soldMicros: 0, boughtMicros: 0, receivedMicros: 0, paidMicros: 0, correctedMicros: 0, netMicros: 0)
    rig.account = AccountDocument(
      node: "aaaa", currency: "USD", agreed: nothing, claimed: nothing, limitMicros: 0, sells: false, buys: true,
      leasesKept: 0, leasesBroken: 0, leasesAccused: 0)
    rig.account?.credit = CreditDocument(limitMicros: totalMicros, pauseAfterMs: 0, endAfterMs: 0)
    rig.account?.bookedMicros = hasOtherBooking ? 2 * totalMicros : totalMicros
    rig.run(seconds: 200)
    #expect(rig.reports == (hasOtherBooking ? [] : ["aaaa"]))
    #expect((rig.stored.state == .paused) == hasOtherBooking)
  }

  @Test("on a full disk it buys nothing, a stop still ends its lease, and the log follows later")
  func fullDisk() {
    var rig = JobRig.running()
    rig.isDiskFull = true
    rig.run(seconds: 26 * 60)
    rig.inbox.isStopRequested = true
    rig.run(seconds: 20)
    #expect(rig.leases.map(\.isOver) == [true] && !rig.core.isFinished)
    rig.isDiskFull = false
    rig.run(seconds: 5)
    #expect(rig.stored.state == .stopped && rig.log.last == rig.stored.note && rig.core.isFinished)
  }

  @Test("a restored job keeps its machine, and buys again only once it is resumed")
  func restore() {
    var rig = JobRig.running()
    rig.restoredMs = rig.time
    rig.restart()
    rig.run(seconds: 26 * 60)
    #expect(rig.leases.map(\.isOver) == [false] && rig.stored.note.hasSuffix("p2pnode job job resume"))
    rig.inbox.consentMs = rig.time
    rig.run(seconds: 5)
    #expect(rig.leases.count == 2 && rig.work.count { $0.lane == .start } == 1)
  }

  @Test("a queued job can be stopped while the node is off")
  func stopWithoutNode() {
    var rig = JobRig()
    rig.isNodeOff = true
    rig.run(seconds: 5)
    rig.inbox.isStopRequested = true
    rig.run(seconds: 5)
    #expect(rig.stored.state == .stopped && rig.core.isFinished)
  }

  @Test("a stopped replica finishes its requests first, and buys nothing meanwhile")
  func draining() {
    var rig = replica()
    rig.run(seconds: 14 * 60)
    rig.isServing = true
    rig.inbox.isStopRequested = true
    rig.run(seconds: 120)
    #expect(rig.phases == [0: .running])
    rig.isServing = false
    rig.run(seconds: 15)
    #expect(rig.stored.state == .stopped && rig.leases.map(\.isOver) == [true])
  }

  @Test("a lease that is ended by hand stops the job, which asks the node to end its next step")
  func endedByHand() {
    var rig = replica()
    rig.run(seconds: 20 * 60)
    rig.leases[0].state = .ended
    rig.leases[0].ending = .init(timeMs: rig.time, by: .renter, fault: .renter, reason: .givenUp)
    rig.phases[0] = .early
    rig.run(seconds: (rig.leases[1].startMs - rig.time).seconds - 1)
    #expect(rig.stored.state == .stopped && rig.leases[1].isOver)
  }

  @Test("revoking its token ends a job and its lease, after the task has saved its work")
  func revoked() {
    var rig = JobRig.running()
    rig.isTokenRevoked = true
    rig.run(seconds: 25)
    #expect(rig.phases == [0: .interrupted] && rig.work.last == .fetch(isLast: true))
    #expect(rig.stored.state == .failed && rig.leases.map(\.isOver) == [true])
  }

  @Test("a group starts again after one reboot, and stops when one rank fails")
  func group() {
    var rig = JobRig.running { $0.task.nodes = 2 }
    rig.phases[1] = .lost(.rebooted)
    rig.run(seconds: 20)
    #expect(rig.work.count { $0.lane == .start } == 4 && rig.stored.state == .running)
    rig.phases[1] = .ended(status: 3)
    rig.run(seconds: 20)
    #expect(rig.stored.note.hasPrefix("ended with status 3 on rank 1") && rig.phases[0] == .interrupted)
  }
}
