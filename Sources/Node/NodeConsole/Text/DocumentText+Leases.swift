import Market
import NodeAPI
import WorkerProtocol

/// What a node rents and lets.
extension DocumentText {
  /// The list that `leases` shows: those in use, then the others, each with the latest first. Without tokens, at most
  /// 80 columns wide.
  public func leases(_ leases: [LeaseDocument], isAll: Bool) -> String {
    guard !leases.isEmpty else {
      return isAll
        ? "You have no leases yet. To rent a machine, run `p2pnode rent`."
        : "You have no active leases. Run `leases all` to include those that have ended."
    }
    let hasTokens = leases.contains { $0.token != nil }
    let columns: [TextTable.Column] = ["LEASE", "STATE", "YOU", "CLASS", .init("GPUS", .right), "FROM", "TO"]
    var table = TextTable(columns + (hasTokens ? ["TOKEN"] : []))
    func isInUse(_ lease: LeaseDocument) -> Bool { !lease.isOver && lease.state != .scheduled }
    let latest = leases.sorted { $0.startMs < $1.startMs }.reversed()
    for lease in latest.filter(isInUse) + latest.filter({ !isInUse($0) }) {
      let cells: [TextTable.Cell] = [
        .init(lease.name, .cyan), .init(lease.stateText, stateStyle(of: lease)), .init(Self.verb(lease)),
        .init(lease.gpuClass), .init(lease.gpus), .init(time.short(milliseconds: lease.startMs)),
        .init(time.short(milliseconds: lease.shownEndMs)),
      ]
      table.append(cells + (hasTokens ? [.init(lease.token ?? "")] : []))
    }
    let notes = leases.flatMap { lease in
      [reason(lease), lease.download?.text, lease.imageProblem, problem(lease)].compactMap { $0 }.map {
        TerminalText.clean("\(lease.name): \($0)")
      }
    }
    let interruptible = leases.filter { $0.interruptionNoticeMs != nil && !$0.isOver }.map(\.name)
    let tiers = interruptible.isEmpty ? [] : ["Interruptible: \(interruptible.joined(separator: ", "))"]
    let extensions = leases.filter { !$0.isOver }.compactMap { lease in
      lease.extendedBy.map { "\(lease.name) is extended by \($0.prefix(lease.name.count))" }
    }
    let pathProblems = Set(leases.filter { !$0.isOver }.compactMap { $0.path?.problem })
    return render(table, notes: tiers + extensions + notes + pathProblems.sorted().map(TerminalText.clean))
  }

  /// One lease.
  ///
  /// - Parameter login: the command that opens a shell in it.
  public func lease(_ lease: LeaseDocument, login: String) -> String {
    let other =
      "\(lease.role == .provider ? "rented to" : "rented from") \(IdentifierPrefix.short(lease.counterparty, named: lease.providerName))"
    var rows: [(String, String)] = [
      ("from", time.short(milliseconds: lease.startMs)),
      ("to", "\(time.short(milliseconds: lease.shownEndMs))\(left(lease))"),
    ]
    if let noticeMs = lease.interruptionNoticeMs {
      rows.append(("interruptible", "with \(DurationText.format(milliseconds: noticeMs)) of notice"))
    }
    if let stopMs = lease.interruptionMs { rows.append(("notice until", time.short(milliseconds: stopMs))) }
    if let ending = lease.ending { rows.append(("ended early", time.short(milliseconds: ending.timeMs))) }
    if let limitMs = lease.stopIdleMs {
      rows.append(("ends if idle", "for \(DurationText.format(milliseconds: limitMs))"))
    }
    if let next = lease.extendedBy { rows.append(("extended", "by lease \(Self.short(next))")) }
    if let stages = lease.stages { rows += stages.isEmpty ? [("kept", "nothing")] : stages.map { ("kept", block($0)) } }
    rows += lease.devices.map { ("GPU", Self.words($0)) }
    if let promised = lease.machine { rows.append(("machine", machine(promised))) }
    if let limits = lease.machine?.limits?.summary { rows.append(("limits", limits)) }
    if let stated = lease.terms { rows.append(("terms", terms(stated))) }
    if lease.machine?.memoryMib == nil, let limit = lease.memoryLimitText { rows.append(("RAM", limit)) }
    if let milliseconds = lease.checkMs { rows.append(("check", "passed in \(milliseconds) ms")) }
    if let report = lease.speed {
      rows.append(("speed", report.text(promised: lease.machine?.speed)))
    } else if let promised = lease.machine?.speed {
      rows.append(("speed", "promised, and not tested in this lease: \(promised.text())"))
    }
    if let reasons = lease.speed?.throttlingText { rows.append(("throttled by", reasons)) }
    if let path = lease.path { rows.append(("path", path.relayText ?? path.kind.rawValue)) }
    if let reading = lease.reading { rows += meter(reading) }
    if lease.isOver, lease.reading == nil, let micros = lease.costMicros { rows.append(("cost", cost(micros))) }
    if let setup = lease.setup { rows += Self.rows(setup) }
    if lease.setup?.unattended == true { rows.append(("unattended", "runs while the renter's node is off")) }
    var table = TextTable(["", ""])
    for (name, value) in rows { table.append(name, value) }
    let total = (lease.ending == nil ? "" : "booked for ") + cost(lease.totalMicros)
    var lines = ["\(heading(lease)), \(TerminalText.clean(other)), \(total)"]
    let notes = [
      reason(lease), lease.path?.problem, lease.download?.text, lease.imageProblem, lease.outOfMemoryText,
      lease.isOffline == true ? "The machine has lost its internet access." : nil,
      problem(lease),
    ]
    lines += notes.compactMap { $0 }.map(TerminalText.clean)
    lines.append(render(table))
    if lease.role != .provider, !lease.isOver, lease.state != .paused, lease.state != .withheld, lease.stages != [] {
      lines.append(use(lease, login: login))
    }
    if let line = fetching(lease) { lines.append(line) }
    return lines.joined(separator: "\n")
  }

  /// What is new of a lease, in one line.
  public func leaseNotice(_ lease: LeaseDocument, login: String) -> String {
    var line = heading(lease)
    if lease.endsSoon == true, lease.reading?.deadlineMs == nil {
      let verb = lease.interruptionMs == nil ? "ends" : "is interrupted"
      line += ", and \(verb) \(time.short(milliseconds: lease.stopMs ?? lease.endMs))"
      if lease.role != .provider { line += ": copy any files that you want to keep" }
    } else if let reason = reason(lease, isNews: true) {
      line += ": \(TerminalText.clean(reason))"
    } else if lease.role == .provider, !lease.isOver, let problem = problem(lease) {
      line += "; \(TerminalText.clean(problem))"
    } else if lease.role != .provider, !lease.isOver {
      line += ". \(use(lease, login: login))"
    }
    return [line, fetching(lease)].compactMap { $0 }.joined(separator: ". ")
  }

  /// What a repeated check has found.
  public func check(_ found: LeaseCheckDocument) -> String {
    let verdict =
      found.problem.map { "The check failed, and the provider has been told: \($0)" }
      ?? "The check passed in \(found.checkMs ?? 0) ms."
    let lines = found.devices.map(Self.words) + [verdict, found.speedNote].compactMap(\.self)
    return lines.map(TerminalText.clean).joined(separator: "\n")
  }

  /// How busy the GPUs of a lease are.
  public func load(_ gpus: [GPULoadDocument]) -> String {
    var table = TextTable(["GPU", .init("LOAD", .right)])
    for gpu in gpus { table.append([.init(gpu.id), .init(gpu.loadPercent.map { "\($0) %" } ?? "not measured")]) }
    return render(table)
  }

  private static func words(_ gpu: LeasedGPUDocument) -> String {
    "\(gpu.name), \(MemoryText.format(mebibytes: gpu.memoryMib)), \(gpu.id)"
  }

  private func fetching(_ lease: LeaseDocument) -> String? {
    guard lease.role != .provider else { return nil }
    guard lease.areFilesGone != true else { return "The provider has removed /workspace." }
    return lease.fetchEndMs.map { "You can download /workspace until \(time.short(milliseconds: $0))." }
  }

  /// How to use a lease that this node rents.
  ///
  /// - Parameter login: the command that opens a shell in it.
  public func use(_ lease: LeaseDocument, login: String) -> String {
    if lease.byHand == true { return "The provider sets up access manually. Ask it how to log in." }
    let isLater = lease.startMs - time.now.milliseconds > LeaseDocument.earlyMs && lease.state == .scheduled
    return "Use it\(isLater ? " from \(time.short(milliseconds: lease.startMs)) on" : ""): \(TerminalText.clean(login))"
  }

  private func heading(_ lease: LeaseDocument) -> String {
    "lease \(style(lease.name, .cyan)) \(style(lease.stateText, stateStyle(of: lease))): "
      + "\(lease.gpus) x \(TerminalText.clean(lease.gpuClass))"
  }

  /// Why a lease is over or what it waits for, and whether the other party says the same.
  ///
  /// - Parameter isNews: whether it has just happened, so that the other party has had no time to sign.
  private func reason(_ lease: LeaseDocument, isNews: Bool = false) -> String? {
    let isDisputed = lease.isAgreed == false && !isNews
    let reason = lease.reason.map { isDisputed ? "\($0) (not signed by both sides)" : $0 }
    let idleness = lease.idleEndMs.map { "it is idle, and ends \(time.short(milliseconds: $0)) unless you use it" }
    let loss = lease.filesLostMs.map { "its files were lost, and it started empty \(time.short(milliseconds: $0))" }
    let all = [reason, pause(lease), idleness, loss].compactMap { $0 }
    return all.isEmpty ? nil : all.joined(separator: "; ")
  }

  /// What the renter says to be wrong with the machine.
  private func problem(_ lease: LeaseDocument) -> String? {
    lease.problem.map { lease.role == .provider ? "its renter reports: \($0)" : "you have reported: \($0)" }
  }

  private func left(_ lease: LeaseDocument) -> String {
    let left = (lease.stopMs ?? lease.endMs) - max(time.now.milliseconds, lease.startMs)
    return lease.isOver || left <= 0 ? "" : ", \(DurationText.brief(milliseconds: left)) left"
  }

  /// What runs. Of variables only the names are shown, since their values may be secrets.
  private static func rows(_ setup: LeaseSetupDocument) -> [(String, String)] {
    let names = (setup.environment ?? [:]).keys.sorted().joined(separator: ", ")
    let keys = setup.keys.map { $0.split(separator: " ").dropFirst(2).joined(separator: " ") }
    return [
      ("image", setup.image ?? "the provider's default"), ("command", setup.command ?? ""), ("env", names),
      (
        "keys",
        keys.isEmpty ? "none: nobody can log in" : keys.map { $0.isEmpty ? "unnamed" : $0 }.joined(separator: ", ")
      ),
    ].filter { !$0.1.isEmpty }
  }

  private static func verb(_ lease: LeaseDocument) -> String { lease.role == .provider ? "sell" : "rent" }

  private func stateStyle(of lease: LeaseDocument) -> TextStyle {
    switch lease.state {
    case .ready: lease.isSilent ? .red : .green
    case .preparing, .scheduled, .paused, .withheld: .yellow
    case .failed where lease.isCancelled != true: .red
    default: .dim
    }
  }
}

extension LeaseDocument {
  fileprivate var shownEndMs: Int64 { isOver ? endMs : min(endMs, interruptionMs ?? .max) }
  fileprivate var isSilent: Bool { role == .renter && state == .ready && path?.kind == .unreachable }

  fileprivate var stateText: String {
    if isSilent { return "unreachable" }
    return isCancelled == true ? "cancelled" : state.rawValue
  }
}
