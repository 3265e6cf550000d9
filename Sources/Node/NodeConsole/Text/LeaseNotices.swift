import NodeAPI

/// Decides what to tell a person of a lease: that it is ready, that it ends soon, and that it is over, each once; and to the
/// provider whatever its renter reports. Each step towards a pause and back is told too.
public struct LeaseNotices: Sendable {
  private enum Step: Int {
    case nothing, ready, endsSoon, over
  }

  private var told: [String: Step] = [:]
  private var problems: [String: String] = [:]
  private var deadlines: [String: Int64] = [:]

  /// What `leases` show is already known.
  public init(after leases: [LeaseDocument]) {
    for lease in leases { _ = isNews(lease) }
  }

  /// Whether `lease` has reached a stage that was not announced before.
  public mutating func isNews(_ lease: LeaseDocument) -> Bool {
    let step: Step =
      lease.isOver ? .over : lease.endsSoon == true ? .endsSoon : lease.state == .ready ? .ready : .nothing
    let isReported = lease.role == .provider && lease.problem != nil && problems[lease.id] != lease.problem
    problems[lease.id] = lease.problem
    let deadline = lease.coverDeadlineMs ?? lease.reading?.deadlineMs ?? lease.idleEndMs
    let hasNewDeadline = !lease.isOver && deadlines[lease.id] != deadline
    deadlines[lease.id] = deadline
    if isReported { return true }
    guard step.rawValue > told[lease.id, default: .nothing].rawValue else { return hasNewDeadline }
    told[lease.id] = step
    return true
  }
}
