import NodeAPI

extension JobDocument {
  /// What is shown of a job.
  package init(_ job: Job) {
    let name = job.task.name.isEmpty ? job.task.mainCommand : job.task.name
    self.init(id: job.id, name: name, state: State(name: job.state.rawValue), createdMs: job.createdMs)
    isQueued = job.isQueued && !job.state.isOver
    sweep = job.sweep
    note = job.awaitsConsent && !job.state.isOver ? job.consentNote : job.note
    currency = job.currency
    results = job.results
    token = job.token
    host = job.machines.last?.leases.first?.host
    status = job.status
    missingOutputs = job.missingOutputs
    spentMicros = job.spentMicros
    reason = job.awaitsConsent && !job.state.isOver ? .needsConsent : job.reason
    service = job.replica?.service
    if let machine = job.machines.last, machine.leftMs == nil, !job.state.isOver {
      reservedMicros = machine.reservedMicros
      unattendedUntilMs = machine.unattendedUntilMs
    }
    budgetMicros = job.budgetMicros
    providers = job.machines.compactMap(\.leases.first?.counterparty)
    leases = job.machines.flatMap(\.allLeases).map(\.id)
    boughtUntilMs = job.machines.last.flatMap { $0.isReleased || $0.leases.isEmpty ? nil : $0.endMs }
  }
}

extension JobTask {
  /// The last command of `run`. Those before it usually only prepare the shell.
  fileprivate var mainCommand: String {
    let lines = run.replacing("\\\n", with: "").split(whereSeparator: \.isNewline)
    let commands = lines.map { $0.drop(while: \.isWhitespace) }.filter { line in
      line.wholeMatch(of: /(?:|#.*|fi|done|esac|else|wait|EOF|;;|[)}])\s*/) == nil
    }
    return String(commands.last ?? "")
  }
}

extension JobDocument {
  /// What it has cost by the ledger, without the time that is only bought.
  package var usedMicros: Int64 { spentMicros - (reservedMicros ?? 0) }
}
