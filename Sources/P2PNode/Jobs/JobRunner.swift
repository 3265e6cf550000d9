import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import NodeServer
import Store

/// Takes a job from machine to machine until it is over, in a process of its own.
///
/// Each step follows from `job.json`, the node's leases and what the machine says. So a runner can be killed at any moment,
/// and the next one goes on.
actor JobRunner {
  /// How long a job waits for a machine to come on sale.
  private static let longestSearch = Duration.seconds(3600)

  let folder: JobFolder
  let client: NodeClient
  var job: Job
  /// Since when the machine has not done what it was asked, and its last error. A laptop's sleep does not count.
  var trouble: (since: SuspendingClock.Instant, why: String)?

  private init(_ folder: JobFolder) throws {
    var client = NodeClient(dataDirectory: folder.directory.path)
    client.token = try folder.secrets().token
    (self.folder, self.client) = (folder, client)
    job = try folder.job()
  }

  static func run(_ folder: JobFolder) async throws {
    // Whoever looks for a runner holds the lock for a moment.
    for _ in 0..<5 {
      if let lock = try? DirectoryLock(directory: folder.file("")) {
        defer { withExtendedLifetime(lock) {} }
        try PrivateFile.write(SSHHosts(folder.directory).text + "  BatchMode yes\n", to: folder.file("ssh_config"))
        return try await JobRunner(folder).run()
      }
      try await Task.sleep(for: .milliseconds(50))
    }
  }

  private func run() async throws {
    while !folder.isDone {
      do { try await step() } catch let error as NodeClientError where error.isPassing {
        if !job.state.isOver { try tell("waiting for the node: \(error)") }
        try await Task.sleep(for: .seconds(1))
      } catch {
        guard !job.state.isOver else { return try folder.markDone() }
        try tell("\(error)", .failed)
      }
    }
  }

  private func step() async throws {
    try await concludeBid()
    if job.state.isOver {
      try await idle()
      try await release()
      try folder.markDone()
    } else if let machine = job.machines.last, machine.leftMs == nil {
      try await useMachine()
    } else {
      try await release()
      try await buyMachine()
    }
  }

  /// Writes the job down, with a line in its log when there is news.
  func tell(_ note: String, _ state: Job.State? = nil) throws {
    if note != job.note {
      let last = try JobFolder.read(folder.file("log"), from: -1).first ?? 0x0A
      try folder.append(toLog: "\(last == 0x0A ? "" : "\n")[\(TerminalText.clean(note))]\n".utf8)
    }
    (job.note, job.state) = (note, state ?? job.state)
    try folder.save(job)
  }

  /// The last machine. There is one wherever this is used.
  var machine: Job.Machine {
    get { job.machines[job.machines.count - 1] }
    set { job.machines[job.machines.count - 1] = newValue }
  }

  // MARK: Buying

  private func buyMachine() async throws {
    guard job.machines.count(where: { !$0.hasRun }) < Job.mostFalseStarts else {
      throw JobError("the task has not started on \(Job.mostFalseStarts) machines")
    }
    let deadline = SuspendingClock.now + Self.longestSearch
    while !folder.isToStop {
      let market = try await JobMarket(for: job, client)
      let shown = market.candidates.filter { job.bids == 0 && $0.offer.owner == job.firstProvider }
      var isTooDear = !market.candidates.isEmpty
      for candidate in shown + market.candidates {
        var machine = Job.Machine(resources: candidate.resources, stepMs: candidate.machine.stepMs)
        machine.hasStatedDisk = candidate.figures.diskMib != nil
        guard let bid = candidate.piece.flatMap({ job.bid(for: $0, on: machine, slotMs: market.network.slotMs) }),
          bid.durationMs ?? 0 >= candidate.offer.minimumMs ?? 0
        else { continue }
        isTooDear = false
        job.machines.append(machine)
        guard try await place(bid) else { continue }
        for warning in candidate.warnings { try tell(warning) }
        return
      }
      guard !isTooDear else { throw JobError("the budget is used up; the outputs so far are in \(job.results)") }
      guard SuspendingClock.now < deadline else { throw JobError("no machine was for sale for an hour") }
      let reason = market.shortfall.map { " (\($0))" } ?? ""
      try tell("waiting for a machine to come on sale\(reason)", .buying)
      try await Task.sleep(for: .seconds(10))
    }
    try tell("stopped", .stopped)
  }

  /// Buys the next step of the present machine when that is due.
  func extend(now: Int64) async throws {
    guard let question = job.extending(now: now) else { return }
    do {
      let (quote, slot) = try await (client.quote(question), client.network().slotMs)
      if let bid = quote.cheapest.pieces.first.flatMap({ job.bid(for: $0, on: machine, slotMs: slot) }) {
        _ = try await place(bid)
      }
    } catch let error as NodeClientError where !error.isPassing {
      // What is paid for goes on.
      try tell("the next step was not bought: \(error)")
    }
  }

  /// - Returns: whether it has bought a lease.
  private func place(_ bid: OrderRequest) async throws -> Bool {
    (job.bid, job.bids) = (bid, job.bids + 1)
    try folder.save(job)
    return try await concludeBid()
  }

  /// Places the bid that is written down, or finds it, and waits for its outcome.
  @discardableResult
  private func concludeBid() async throws -> Bool {
    guard let bid = job.bid else { return false }
    let count = Int(bid.machines ?? 1)
    var leases: [LeaseDocument] = []
    var refusal: ProblemDocument?
    do {
      var order = try await client.place(bid, key: "job-\(job.id)-\(job.bids)")
      // A provider that has died with the proposal may have accepted it. That matters until the step would be over.
      while leases.count < count, order.state == "open" || order.undecided != 0 || order.gpusTraded != 0,
        try await client.status().timeMs < order.endMs
      {
        try await Task.sleep(for: .milliseconds(100))
        leases = try await client.leases().filter { $0.bid == order.id }
        order = try await client.order(order.id)
      }
      if leases.count < count, order.gpusTraded != 0 {
        leases = try await client.leases().filter { $0.bid == order.id }
      }
    } catch NodeClientError.problem(let problem) where problem.status < 500 { refusal = problem }

    let extended = leases.isEmpty || count == 1 ? [] : try await client.leases()
    job.bid = nil
    guard let lease = leases.first else {
      if machine.leases.isEmpty { job.machines.removeLast() }
      try folder.save(job)
      // 422: its hours have passed meanwhile.
      if let refusal, refusal.status != 422 { throw NodeClientError.problem(refusal) }
      return false
    }
    machine.add(leases, successors: extended.reduce(into: [:]) { $0[$1.id] = $1.extendedBy })

    let span = DurationText.format(milliseconds: lease.endMs - lease.startMs)
    let cost = Market.Decimal.format(micros: leases.map(\.totalMicros).reduce(0, +))
    let hosts = machine.members.compactMap(\.leases.last?.host).joined(separator: ", ")
    try tell(
      "bought \(span) from \(DocumentText.short(lease.counterparty)) for \(cost) \(lease.currency): \(hosts)",
      job.state == .buying ? .starting : nil)
    return true
  }

  // MARK: Giving back

  private func idle() async throws {
    guard let last = job.machines.last, !last.isReleased, let left = last.leftMs, let end = last.leases.last?.endMs
    else { return }
    while !folder.isToStop, try await client.status().timeMs - left < min(last.resources.idleMs, end - left) {
      try await Task.sleep(for: .seconds(1))
    }
  }

  /// Ends the leases of the last machine, as the owner: a token that has expired must not leave them running.
  private func release() async throws {
    guard job.machines.last?.isReleased == false else { return }
    let owner = NodeClient(dataDirectory: client.dataDirectory)
    for lease in machine.members.flatMap({ $0.leases.suffix(2).reversed() }) {
      do throws(NodeClientError) {
        if let problem = machine.problem {
          _ = try await owner.report(lease.id, note: String(problem.unicodeScalars.filter(\.isASCII).prefix(200)))
        }
        _ = try await owner.end(lease.id, note: nil)
      } catch { if error.isPassing { throw error } }
    }
    let now = try await owner.status().timeMs
    (machine.isReleased, machine.leftMs) = (true, now)
    try folder.save(job)
  }
}

extension NodeClientError {
  /// Whether the same request may succeed later.
  var isPassing: Bool { if case .problem(let problem) = self { problem.status >= 500 } else { true } }
}
