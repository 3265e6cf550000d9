import Jobs
import NodeAPI

/// Finds the finished jobs that have had a lease, and reads each job only once for that.
package struct FinishedJobs: Sendable {
  private let directory: DataDirectory
  private var listing: JobListing
  private var jobsByLease: [String: [String]] = [:]

  package init(in directory: DataDirectory) {
    self.directory = directory
    listing = JobListing(in: directory)
  }

  /// A job that cannot be read is left out. `p2pnode jobs` reports it.
  package mutating func holders(of leases: [String]) -> [JobFolder] {
    for folder in listing.refresh() {
      let held = (try? folder.job())?.machines.flatMap(\.members).flatMap(\.leases) ?? []
      for lease in held { jobsByLease[lease.id, default: []].append(folder.id) }
    }
    let ids = Set(leases.flatMap { jobsByLease[$0] ?? [] })
    return ids.sorted().map { JobFolder($0, in: directory) }.filter(\.exists)
  }
}
