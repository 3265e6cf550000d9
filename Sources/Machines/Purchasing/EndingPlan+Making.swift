import Market
import NodeAPI

/// The only place that explains what ending costs. The amounts are the ledger's.
extension EndingPlan {
  /// - Parameter extensions: those that are not over.
  package init(for lease: LeaseDocument, extensions: [LeaseDocument], nowMs: Timestamp) {
    guard lease.role == .renter else {
      self.init(costMicros: 0, reason: .sold)
      notes = ["The renter pays only for the time used."]
      return
    }
    self.init(costMicros: lease.microsIfEnded, reason: Reason(lease))
    let cost = Self.money(costMicros, lease.currency)
    switch reason {
    case .wholeWindow:
      warnings = [
        "You still owe the full price of \(cost) for this lease, unless the machine has failed and you report that first."
      ]
      alternatives = [.resell]
    case .booking:
      warnings = ["You booked it ahead, and owe as many of its hours as you have held it for. Ending it costs \(cost)."]
      alternatives = [.resell]
    case .reported:
      warnings = ["If the provider finds that the machine works, it will charge the rest, for \(cost) in all."]
    case .timeUsed, .sold, .unknown:
      let isFree = lease.state == .scheduled && costMicros == 0
      notes = [isFree ? "Cancelling it now costs nothing." : "You pay only for the time used: \(cost)."]
    }
    if lease.isEarlyEndAssumed, lease.filesLostMs == nil, reason == .timeUsed {
      let total = Self.money(lease.totalMicros, lease.currency)
      warnings.append(
        "A restore has lost its terms. If it was sold as a whole window, the provider will claim \(total).")
    }
    if !lease.allowsResale { alternatives.removeAll { $0 == .resell } }
    add(extensions)
    let owed = ([lease] + extensions).filter { $0.owesRest == true && $0.problem == nil }
    let resalableIDs = owed.filter(\.allowsResale).map(\.id)
    resalable = resalableIDs.isEmpty ? nil : resalableIDs
    let forfeitedMs: TimeSpan = owed.reduce(0) { $0 + (($1.committedUntilMs ?? $1.endMs) - max($1.startMs, nowMs)) }
    if forfeitedMs > 0 {
      warnings.append("Ending it forfeits \(DurationText.brief(forfeitedMs)) that you pay for.")
    }
  }

  /// Makes it the plan for a rental that has had earlier leases, or has extensions.
  package mutating func addTotal(micros: Int64, currency: String) {
    costMicros = micros
    if reason == .timeUsed { notes[0] = "You pay only for the time used." }
    let total = "With all of its extensions, the rental costs \(Self.money(micros, currency)) if you end it now."
    if warnings.isEmpty { notes.append(total) } else { warnings.insert(total, at: 0) }
  }

  private mutating func add(_ following: [LeaseDocument]) {
    guard let currency = following.first?.currency else { return }
    let micros = following.map(\.microsIfEnded).reduce(0, +)
    extensions = following.map(\.id)
    costMicros += micros
    if following.contains(where: { $0.owesRest == true }) {
      warnings.append("The hours that extend it end too, and you still owe \(Self.money(micros, currency)) for them.")
    } else {
      notes.append("The hours that extend it end too, at no cost.")
    }
  }

  /// Adds the work that is on the lease.
  ///
  /// - Parameter damaged: the workspaces that do not know where they are.
  package mutating func addWork(workspace: String?, damaged: [WorkspaceDocument], job: JobID?) {
    self.workspace = workspace
    self.job = job
    if let job { notes.append("Job \(job) loses its machine. Stopping the job instead lets its task save its work.") }
    guard workspace == nil else { return }
    warnings += damaged.map {
      "If workspace \($0.name) is on this lease, it has not been saved: \($0.problem ?? "")"
    }
  }

  /// A backup does not know the workspace or job that a later lease had.
  package mutating func addUnsavedWork(on lease: LeaseDocument) {
    guard lease.predatesRestore, lease.state != .scheduled, workspace == nil, job == nil else { return }
    warnings.append(
      "It is from before your node's restore, and its files are not saved. To save them: p2pnode workspace NAME attach \(lease.name)"
    )
  }

  private static func money(_ micros: Int64, _ currency: String) -> String {
    "\(CostText.format(micros: micros)) \(currency)"
  }
}

extension LeaseDocument {
  fileprivate var allowsResale: Bool { terms?.resaleFeeBasisPoints != nil }
}

extension EndingPlan.Reason {
  fileprivate init(_ lease: LeaseDocument) {
    if lease.owesRest == false {
      self = .timeUsed
    } else if lease.problem != nil {
      self = .reported
    } else {
      self = lease.earlyEnd == .used ? .booking : .wholeWindow
    }
  }
}
