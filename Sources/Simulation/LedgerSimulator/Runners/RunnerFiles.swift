import Jobs
import Keeping
import Market
import NodeAPI
import NodeCrypto
import Serving

/// The folders of an owner's jobs, its service and its workspace. They are backed up and restored with its disk.
struct RunnerFiles {
  struct JobFolder {
    var job: Job
    var consentMs: Timestamp
    var isDamaged = false
    var isStopRequested = false
    var isReleaseRequested = false
    var claimant: JobID?
    var isDone = false

    var wasMachineTakenOver: Bool { claimant != nil && claimant != job.id }
  }

  struct ServiceFolder {
    let service: Service
    var consentMs: Timestamp
    var state = ServiceState()
    var isDamaged = false
    var isStopRequested = false
    var isDone = false
  }

  struct WorkspaceFolder {
    var rental: TradeID?
    var isAdopted: Bool = false
    var isAutomatic: Bool = false
    var status: WorkspaceStatus?
    var requests: Set<KeeperRequest> = []
    /// Each file has a number of its own, and never changes.
    var files: Set<Int> = []
    /// The names of the markers whose machines have had their last save.
    var endedMachines: Set<String> = []

    var latestStatus: WorkspaceStatus? {
      rental.map { WorkspaceStatus(rental: $0, isAdopted: isAdopted, isAutomatic: isAutomatic, stored: status) }
    }
  }

  var jobs: [JobID: JobFolder] = [:]
  var service: ServiceFolder?
  var workspace = WorkspaceFolder()

  var allJobs: [JobFolder] { jobs.keys.sorted().compactMap { jobs[$0] } }
  var openJobs: [JobFolder] { allJobs.filter { !$0.isDone && !$0.isDamaged } }

  var queue: JobQueue {
    let open = openJobs
    return JobQueue(open.map(\.job), stopping: Set(open.filter(\.isStopRequested).map(\.job.id)))
  }

  mutating func add(_ job: Job) { jobs[job.id] = JobFolder(job: job, consentMs: job.createdMs) }
}
