import Jobs
import NodeAPI
import NodeCrypto

/// The jobs that are queued, run or keep a machine. Reading them again costs little, since most files do not change.
package struct OpenJobs: Sendable {
  private struct Entry {
    let version: FileVersion
    let folder: JobFolder
    let job: Job
  }

  private var listing: JobListing
  private var entries: [JobID: Entry] = [:]

  package init(in directory: DataDirectory) {
    listing = JobListing(in: directory)
    refresh()
  }

  /// A job that cannot be read is left out. `p2pnode jobs` reports it.
  package mutating func refresh() {
    listing.refresh()
    var present: [JobID: Entry] = [:]
    for folder in folders {
      guard let version = FileVersion(of: folder.record.path) else { continue }
      if let known = entries[folder.id], known.version == version {
        present[folder.id] = known
      } else if let job = try? folder.job() {
        present[folder.id] = Entry(version: version, folder: folder, job: job)
      }
    }
    entries = present
  }

  /// Their folders, including those that cannot be read.
  package var folders: [JobFolder] { listing.unfinished }

  /// Those that are not over, by id.
  package var unfinished: [Job] { entries.values.map(\.job).filter { !$0.state.isOver }.sorted { $0.id < $1.id } }

  /// The jobs that need their owner, and why.
  package var troubles: [(job: Job, reason: String)] {
    unfinished.compactMap { job in
      if entries[job.id]?.folder.record.isOutdated == true { return (job, JobFolder.outdatedNote) }
      return job.awaitsConsent ? (job, job.consentNote) : nil
    }
  }

  package var queue: JobQueue {
    JobQueue(entries.values.map(\.job), stopping: Set(entries.filter(\.value.folder.isToStop).keys))
  }

  /// The finished jobs whose machines another job can take over.
  package var keepingMachines: [Job] {
    let finished = entries.values.filter {
      $0.job.state.isOver && !$0.folder.isMachineClaimed && !$0.folder.isToRelease
    }
    return finished.map(\.job).sorted { $0.id < $1.id }
  }

  /// The id of the unfinished job that has a lease.
  package func job(on lease: TradeID) -> JobID? { unfinished.first { JobDocument($0).leases.contains(lease) }?.id }

  /// Whether a job runs on a lease, or keeps it for the next one.
  package func holds(_ lease: TradeID) -> Bool {
    entries.values.contains { JobDocument($0.job).leases.contains(lease) }
  }

  /// Starts the runners of the jobs at the front of the queue.
  package func advanceQueue() throws {
    for job in queue.firstInLine { try entries[job.id]?.folder.runner.start() }
  }
}
