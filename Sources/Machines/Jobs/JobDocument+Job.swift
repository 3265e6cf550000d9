import NodeAPI

extension JobDocument {
  /// What is shown of a job.
  package init(_ job: Job) {
    // The lines before the last usually only prepare the shell.
    let lastCommand = job.task.run.replacing("\\\n", with: "").split(whereSeparator: \.isNewline).last
    let name = job.task.name.isEmpty ? String(lastCommand ?? "") : job.task.name
    self.init(id: job.id, name: name, state: State(name: job.state.rawValue), createdMs: job.createdMs)
    note = job.note
    currency = job.currency
    results = job.results
    token = job.token
    host = job.machines.last?.leases.first?.host
    status = job.status
    spentMicros = job.spentMicros
    budgetMicros = job.budgetMicros
    providers = job.machines.compactMap(\.leases.first?.counterparty)
    leases = job.machines.flatMap(\.members).flatMap(\.leases).map(\.id)
    boughtUntilMs = job.machines.last.flatMap { $0.isReleased || $0.leases.isEmpty ? nil : $0.endMs }
  }
}
