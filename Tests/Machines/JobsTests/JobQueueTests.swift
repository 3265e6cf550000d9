import Jobs
import Market
import NodeAPI
import SampleDocuments
import Testing

@Suite("Which queued job gets a machine")
struct JobQueueTests {
  private func queued(_ id: Int64, sweep: String? = nil, gpus: Int64 = 4, limit: Int? = nil) -> Job {
    var task = JobTask()
    task.resources[0].gpuClasses = ["h100-sxm-80g"]
    task.resources[0].gpus = gpus
    task.resources[0].dataBytes = id
    var job = Job(id: "\(id)", task: task, createdMs: Timestamp(milliseconds: id), results: "")
    job.isQueued = true
    job.sweep = sweep
    job.maximumRunning = limit
    return job
  }

  private func running(_ id: Int64, sweep: String? = nil) -> Job {
    var job = queued(id, sweep: sweep)
    job.isQueued = false
    job.state = .running
    job.machines = [Job.Machine(resources: job.task.resources[0], stepMs: 1)]
    job.machines[0].leases = [LeaseDocument.sample(.ready)]
    return job
  }

  @Test("jobs start in order, but none waits for another sweep, another kind of machine or a job that is stopping")
  func lines() {
    let jobs = [queued(3), queued(1), queued(2), queued(4, gpus: 8), queued(5, sweep: "other")]
    #expect(JobQueue(jobs).firstInLine.map(\.id) == ["1", "4", "5"])
    #expect(JobQueue(jobs).obstacle(for: jobs[0]) == .earlierJobs)
    #expect(JobQueue(jobs, stopping: ["1"]).firstInLine.map(\.id) == ["2", "4", "5"])
  }

  @Test("a limit counts the unfinished jobs of its own sweep, on any kind of machine")
  func limit() {
    let next = queued(8, sweep: "a", limit: 2)
    let larger = queued(9, sweep: "a", gpus: 8, limit: 2)
    var jobs = [running(1, sweep: "a"), running(2, sweep: "a"), running(3, sweep: "b"), next, larger]
    #expect(JobQueue(jobs).obstacle(for: next) == .limit(2))
    jobs[0].state = .succeeded
    #expect([next, larger].map(JobQueue(jobs).obstacle) == [nil, .earlierJobs])
  }

  @Test("a machine that is billed by use is kept only for a job that can use it")
  func handover() {
    var job = running(1)
    job.machines[0].leases[0].earlyEnd = .used
    let now = job.machines[0].leases[0].startMs
    #expect([queued(2), queued(2, gpus: 8)].map { JobQueue([job, $0]).awaitsMachine(of: job) } == [true, false])
    #expect(job.keepingEndMs(after: .succeeded, isAwaited: true, now: now, slotMs: 1000) == now + 15_000)
  }
}
