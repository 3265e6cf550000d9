import Jobs
import NodeAPI
import NodeCrypto

/// Finds the finished jobs that have had a lease, and reads each job only once for that.
package struct FinishedJobs: Sendable {
  private let directory: DataDirectory
  private var listing: JobListing
  private var jobsByLease: [TradeID: [JobID]] = [:]
  /// The leases whose cost was not final when their jobs ended.
  private var unsettled: [LeaseDocument] = []

  package init(in directory: DataDirectory) {
    self.directory = directory
    listing = JobListing(in: directory)
  }

  package mutating func holders(of leases: [TradeID]) -> [JobFolder] {
    refresh()
    let ids = Set(leases.flatMap { jobsByLease[$0] ?? [] })
    return ids.sorted().map { JobFolder($0, in: directory) }.filter(\.exists)
  }

  /// The leases without a final cost, of the jobs that have finished since the last call.
  package mutating func takeUnsettled() -> [LeaseDocument] {
    refresh()
    return exchange(&unsettled, with: [])
  }

  /// A job that cannot be read is left out. `p2pnode jobs` reports it.
  private mutating func refresh() {
    for folder in listing.refresh() {
      let held = (try? folder.job())?.machines.flatMap(\.members).flatMap(\.leases) ?? []
      for lease in held { jobsByLease[lease.id, default: []].append(folder.id) }
      unsettled += held.filter { $0.costMicros != nil && !$0.isCostFinal }
    }
  }
}
