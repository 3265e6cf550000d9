import Jobs
import NodeAPI
import NodeCrypto

/// Decides what a service's log says, so that each change is told once.
struct ServiceJournal: Sendable {
  private struct Entry: Equatable {
    let text: String
    /// Two purchases in a row have the same text.
    var lease: TradeID?
  }

  private var notes: [JobID: Entry] = [:]
  private var probeProblems: [JobID: String] = [:]

  mutating func lines(from former: ServiceState, to state: ServiceState, seen: ServiceObservation, rate: Double)
    -> [String]
  {
    var lines: [String] = []
    let formerCount = former.fleet.wantedCount
    let isAsleep = state.fleet.dormancy?.isAsleep == true
    if isAsleep != (former.fleet.dormancy?.isAsleep == true) {
      lines.append(isAsleep ? "falling asleep, since there have been no requests" : "waking up")
    } else if formerCount > 0, state.fleet.wantedCount != formerCount {
      let tenths = Int((rate * 10).rounded())
      let load = "\(tenths / 10).\(tenths % 10)"
      lines.append("scaling from \(formerCount) to \(state.fleet.wantedCount), at \(load) requests a second")
    }
    lines += newNotes(of: seen.jobs)
    lines += newProbeProblems(in: seen.traffic)
    for replica in state.fleet.replicas {
      guard former.fleet.replicas.first(where: { $0.job == replica.job })?.phase != replica.phase else { continue }
      lines.append("replica \(replica.job) of version \(replica.version) is \(replica.phase.rawValue)")
    }
    return lines + state.warnings.filter { !former.warnings.contains($0) }
  }

  private mutating func newNotes(of jobs: [JobID: ServiceObservation.JobRecord]) -> [String] {
    let present = jobs.compactMapValues { record -> Entry? in
      switch record {
      case .missing: nil
      case .damaged(let problem): Entry(text: problem)
      case .found(let job, _): job.note.isEmpty ? nil : Entry(text: job.note, lease: job.machines.last?.leases.last?.id)
      }
    }
    defer { notes = present }
    return present.filter { notes[$0] != $1 }.map { "replica \($0): \($1.text)" }.sorted()
  }

  /// A server that is not listening yet is no news.
  private mutating func newProbeProblems(in traffic: Traffic) -> [String] {
    var present: [JobID: String] = [:]
    for share in traffic.replicas where share.probeProblem != Traffic.Share.noConnection {
      present[share.job] = share.probeProblem
    }
    defer { probeProblems = present }
    return present.filter { probeProblems[$0] != $1 }.map { "replica \($0): \($1)" }.sorted()
  }
}
