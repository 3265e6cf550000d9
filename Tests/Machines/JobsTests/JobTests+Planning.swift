import Jobs
import Market
import NodeAPI
import NodeCrypto
import Purchasing
import SampleDocuments
import TestIdentifiers
import Testing

extension JobTests {
  private static let minute: TimeSpan = 60_000
  private var start: Timestamp { LeaseDocument.sample(.ready).startMs }

  /// A job that has started on an hour of four GPUs at 8.40 in all.
  private func running(id: String = "a", plannedHours: Int64 = 8, earlyEnd: EarlyEndDocument = .window) -> Job {
    var task = JobTask()
    task.resources[0].gpuClasses = ["h100-sxm-80g"]
    task.resources[0].gpus = 4
    task.workMs = plannedHours * hour
    task.unattendedMs = task.workMs
    var job = Job(id: JobID(id), task: task, createdMs: 0, results: "")
    var machine = Job.Machine(resources: task.resources[0], stepMs: hour / 2)
    machine.leases = [LeaseDocument.sample(.ready) { $0.earlyEnd = earlyEnd }]
    machine.plannedMs = job.plannedMs(stepMs: hour / 2, preparationMs: 0)
    machine.hasRun = true
    machine.startedMs = start
    job.machines = [machine]
    return job
  }

  @Test("a long planned time is bought after a minute, and a short one at once")
  func trial() {
    let job = running()
    #expect([59_000, 60_000].map { job.missingMs(now: start + $0) } == [0, 7 * hour])
    #expect(!job.needsTrial(plannedMs: hour / 2))
    #expect(
      Job.spans(upTo: 7 * hour, stepMs: hour) == [7 * hour, 3 * hour, hour] && Job.spans(upTo: 0, stepMs: 1).isEmpty)
  }

  @Test("no more is bought ahead than the cover and the budget allow")
  func cover() {
    var job = running()
    var piece = QuoteDocument.Piece(
      offer: "", provider: "", providerRecord: RecordDocument(), gpuClass: "", gpus: 4, startMs: 0, endMs: .zero + hour,
      priceMicros: 2_000_000, totalMicros: 0)
    func plan() -> PurchasePlan {
      PurchasePlan(piece, choice: 0, for: job.machineRequest, isUnattended: false, currency: "USD")
    }
    piece.terms = ProviderTermsDocument(requiresCover: false, creditMicros: 20_000_000, earlyEnd: nil, payments: [])
    #expect(job.coveredMs(of: 7 * hour, like: plan(), stepMs: hour) == 2 * hour)
    piece.deposit = DepositDocument(noticeMs: 1)
    piece.deposit?.availableMicros = 100_000_000
    #expect(job.coveredMs(of: 7 * hour, like: plan(), stepMs: hour) == 7 * hour)
    job.budgetMicros = job.spentMicros + 33_000_000
    #expect(job.coveredMs(of: 7 * hour, like: plan(), stepMs: hour) == 4 * hour)
  }

  @Test("the user is warned half an hour before the budget stops the task, and no longer once it is raised")
  func budgetWarning() {
    var job = running()
    job.budgetMicros = job.spentMicros
    let stopMs = job.signalMs(forEndAt: start + hour)
    #expect(start + hour - stopMs > job.task.graceMs)
    #expect([31, 30].map { job.budgetWarningMs(now: stopMs - $0 * Self.minute, slotMs: 1000) } == [nil, stopMs])
    job.budgetMicros *= 2
    #expect(job.budgetWarningMs(now: stopMs - Self.minute, slotMs: 1000) == nil)
  }

  @Test("a machine that is paid for is kept, and one that is billed by use for less than a slot")
  func keeping() {
    func kept(_ earlyEnd: EarlyEndDocument, _ state: Job.State) -> TimeSpan? {
      running(earlyEnd: earlyEnd).keepingEndMs(after: state, now: start, slotMs: 4 * Self.minute).map { $0 - start }
    }
    #expect([Job.State.failed, .succeeded, .stopped].map { kept(.window, $0) } == [hour, hour, nil])
    #expect([Job.State.failed, .succeeded, .stopped].map { kept(.used, $0) } == [2 * Self.minute, nil, nil])
  }

  @Test(
    "the next job takes over a kept machine that suits it, and no minute is counted twice", arguments: [true, false])
  func reuse(isBilledByUse: Bool) throws {
    let now = start + hour / 4
    var earlier = running(earlyEnd: isBilledByUse ? .used : .window)
    earlier.machines[0].leftMs = now
    earlier.machines[0].keptUntilMs = start + hour
    var job = running(id: "b")
    job.machines = []
    job.predecessor = earlier.id
    let machine = try #require(job.inheritedMachine(from: earlier, now: now))
    #expect(machine.inheritance?.stalePaths == ["outputs"] && job.mark(on: machine) == nil)
    job.machines = [machine]
    #expect([earlier.spentMicros, job.spentMicros] == (isBilledByUse ? [2_100_000, 6_300_000] : [8_400_000, 0]))

    let changes: [(inout Job) -> Void] = [
      { $0.token = "agent" }, { $0.task.nodes = 2 }, { $0.task.resources[0].gpus = 2 },
      { $0.task.resources[0].gpuClasses = ["v100-16g"] }, { $0.task.resources[0].diskBytes = 1 << 40 },
    ]
    for change in changes {
      var other = job
      change(&other)
      #expect(other.inheritedMachine(from: earlier, now: now) == nil)
    }
    job.task.resources[0].image = "other"
    #expect(job.inheritedMachine(from: earlier, now: now).map(job.mark) == "b", "another image needs a new container")
  }

  @Test("jobs that share a lease split its bill, and a job from the queue finds none of the other's files")
  func sharedBill() throws {
    let now = start + hour / 4
    var first = running(earlyEnd: .used)
    first.machines[0].leases[0].costMicros = 2_000_000
    #expect(first.spentMicros == 8_400_000, "all that is bought counts while it runs")
    first.machines[0].leftMs = now
    first.machines[0].keptUntilMs = start + hour
    var second = running(id: "b")
    second.machines = [try #require(second.inheritedMachine(from: first, now: now))]
    #expect(second.machines[0].inheritance?.stalePaths == ["."])

    second.machines[0].leftMs = now + hour / 4
    second.machines[0].update(LeaseDocument.sample(.ended) { $0.costMicros = 4_100_000 })
    #expect([first.spentMicros, second.spentMicros] == [2_000_000, 2_100_000])
  }

  @Test("an inherited extension that turns out to be free does not lower the share of the lease before it")
  func waivedExtension() throws {
    func next(_ state: LeaseDocument.State, costMicros: Int64) -> LeaseDocument {
      LeaseDocument.sample(state) {
        $0.id = "extension"
        $0.startMs += hour
        $0.endMs += hour
        $0.costMicros = costMicros
      }
    }
    var first = running(earlyEnd: .used)
    first.machines[0].leases[0].costMicros = 2_000_000
    first.machines[0].leases.append(next(.scheduled, costMicros: 8_400_000))
    first.machines[0].leftMs = start + hour / 4
    first.machines[0].keptUntilMs = start + hour
    var second = running(id: "b")
    second.budgetMicros = 100_000_000
    second.machines = [try #require(second.inheritedMachine(from: first, now: start + hour / 4))]

    let bills = [LeaseDocument.sample(.ended) { $0.costMicros = 4_100_000 }, next(.failed, costMicros: 0)]
    second.updateBills(from: bills, wasTakenOver: false)
    #expect(second.spentMicros == 2_100_000)
  }

  @Test("a step that is stopped before its start costs what the node says", arguments: [0, 8_400_000])
  func stoppedBooking(costMicros: Int64) {
    var job = running(earlyEnd: .used)
    job.machines[0].leases[0].costMicros = costMicros
    job.machines[0].leftMs = start - 1
    #expect(job.spentMicros == costMicros)
  }

  @Test("a job waits for the files of a task that may have finished, however recently it has seen it")
  func waitingForFiles() {
    func waitMs(_ reason: LeaseDocument.Ending.Reason, fault: LeaseDocument.Ending.Party) -> TimeSpan {
      let lease = LeaseDocument.sample(.ended) {
        $0.setup = .init()
        $0.setup?.unattended = true
        $0.terms = ProviderTermsDocument(requiresCover: false, creditMicros: 0, earlyEnd: nil, payments: [])
        $0.terms?.unattendedKeepMs = hour
        $0.ending = .init(timeMs: 0, by: .provider, fault: fault, reason: reason)
      }
      return lease.waitForFiles(lastAnswerMs: 0, timeoutMs: 2 * Self.minute, now: 0).untilMs.sinceEpoch
    }
    #expect(waitMs(.givenUp, fault: .renter) == hour)
    #expect(waitMs(.unpaid, fault: .renter) == 2 * Self.minute)
    #expect(waitMs(.notPrepared, fault: .provider) == 10_000)
  }

  @Test("only a provider's own failure counts against it")
  func blame() {
    func outcome(
      _ by: LeaseDocument.Ending.Party, _ fault: LeaseDocument.Ending.Party, _ reason: LeaseDocument.Ending.Reason
    )
      -> MachineOutcome
    {
      MachineOutcome(
        unfinishedIn: LeaseDocument.sample(.ended) {
          $0.reason = "why"
          $0.ending = .init(timeMs: 0, by: by, fault: fault, reason: reason)
        })
    }
    #expect(outcome(.provider, .provider, .notPrepared) == .left("why", .provider))
    #expect(outcome(.provider, .renter, .renterAbsent) == .left("why", .absentRenter))
    #expect(outcome(.renter, .renter, .givenUp) == .stopped)
    #expect(outcome(.provider, .renter, .unpaid) == .failed("why. See what you owe with: p2pnode accounts aaaaaaaaaa"))
    #expect(MachineOutcome(unfinishedIn: LeaseDocument.sample(.ended)) == .timeOver)
  }
}
