import Jobs
import Market
import NodeAPI
import NodeCrypto
import Serving
import TestIdentifiers
import Testing

@Suite("What replicas cost")
struct ReplicaMoneyTests {
  private static let hourMs: TimeSpan = 3_600_000
  private static let hourlyMicros: Int64 = 1_000_000

  private func replica(at provider: NodeID, hours: Int64 = 1, walletMicros: Int64? = nil) -> Job {
    var machine = Job.Machine(resources: JobTask().resources[0], stepMs: Self.hourMs)
    machine.walletMicros = walletMicros
    machine.leases = (0..<hours).map { hour in
      var lease = LeaseDocument(
        id: "\(hour)", host: "lease", role: .renter, counterparty: provider, state: .ready, gpuClass: "h100", gpus: 1,
        startMs: .zero + hour * Self.hourMs, endMs: .zero + (hour + 1) * Self.hourMs, priceMicros: Self.hourlyMicros,
        totalMicros: Self.hourlyMicros, currency: "USD")
      lease.costMicros = 0
      return lease
    }
    var job = Job(id: JobID(provider.hex), task: JobTask(), createdMs: 0, results: "")
    job.machines = [machine]
    return job
  }

  @Test("replicas share their provider's credit, and all share the wallet")
  func credit() {
    var outlook = CreditOutlook()
    outlook.spareCoverMicros = ["a": 3_000_000, "b": 3_000_000, "c": 0, "d": 0]
    #expect(outlook.providersRunningOut(for: [replica(at: "a"), replica(at: "b"), replica(at: "b")]) == ["b"])

    let funded = ["c", "d"].map { replica(at: $0, walletMicros: 3_000_000) }
    #expect(outlook.providersRunningOut(for: [funded[0]]).isEmpty)
    #expect(outlook.providersRunningOut(for: funded) == ["c", "d"])
  }

  @Test("a paused replica keeps its place when its lease ends, unless its provider is to blame")
  func pausedReplica() {
    for (blame, expected) in [(MachineOutcome.Blame.nobody, Job.State.paused), (.provider, .buying)] {
      var job = replica(at: "a")
      job.replica = ReplicaRole(service: "chat", version: 1, port: 80)
      job.state = .paused
      job.leaveMachine(because: "its lease is over", blaming: blame, now: .zero + Self.hourMs)
      #expect(job.state == expected)
    }
  }

  @Test("a lease that is no longer listed counts with its bill, and the first one stays")
  func forgottenLease() {
    var job = replica(at: "a", hours: 3)
    for var lease in job.machines[0].leases.prefix(2) {
      lease.state = .ended
      lease.costMicros = 400_000
      job.machines[0].forget(lease)
    }
    #expect(job.machines[0].leases.map(\.id) == ["0", "2"])
    #expect(job.spentMicros == 1_800_000)
  }
}
