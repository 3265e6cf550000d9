import Market
import NodeAPI
import WorkerProtocol

/// What a node rents and lets.
extension DocumentText {
  /// The list that `leases` shows: the rentals in use, then the others, each with the latest first.
  public func rentals(_ rentals: [RentalDocument], isAll: Bool) -> String {
    guard !rentals.isEmpty else {
      return isAll
        ? "You have no leases yet. To rent a machine, run `p2pnode rent`."
        : "You have no active leases. Run `leases all` to include those that have ended."
    }
    let hasTokens = rentals.contains { $0.token != nil }
    let columns: [TextTable.Column] = ["LEASE", "STATE", "YOU", "CLASS", .init("GPUS", .right), "FROM", "TO"]
    let rents = rentals.contains { $0.current.role == .renter }
    var table = TextTable(
      columns + (rents ? [.init("COST", .right), "RUNS"] : []) + (hasTokens ? ["TOKEN"] : []), spare: ["FROM"])
    func isInUse(_ rental: RentalDocument) -> Bool { !rental.isOver && rental.state != .scheduled }
    let latest = rentals.sorted { $0.startMs < $1.startMs }.reversed()
    for rental in latest.filter(isInUse) + latest.filter({ !isInUse($0) }) {
      let lease = rental.current
      let cells: [TextTable.Cell] = [
        .init(rental.name, .cyan), .init(lease.stateText, stateStyle(of: lease)), .init(Self.verb(lease)),
        .init(lease.gpuClass), .init(lease.keptGPUsText), .init(start(of: rental)),
        .init(time.short(rental.endMs)),
      ]
      let work: [TextTable.Cell] = [.init(CostText.format(micros: rental.costMicros)), .init(Self.work(on: rental))]
      table.append(cells + (rents ? work : []) + (hasTokens ? [.init(rental.token ?? "")] : []))
    }
    return render(table, notes: notes(on: rentals))
  }

  /// A note that many rentals share is printed once, or it would push the table off the screen.
  private func notes(on rentals: [RentalDocument]) -> [String] {
    let mostNames = 3
    let notes = rentals.flatMap { rental in
      rental.conditions.filter { !rental.isOver || $0.severity != .info }.map { (rental: rental.name, text: words($0)) }
    }
    var sharers = Dictionary(grouping: notes, by: \.text)
    return notes.compactMap { note in
      guard let names = sharers[note.text]?.map(\.rental) else { return nil }
      guard names.count > mostNames else { return "\(note.rental): \(note.text)" }
      sharers[note.text] = nil
      return "\(names.excerpt(upTo: mostNames)): \(note.text)"
    }
  }

  /// What tells a rental from the others.
  private static func work(on rental: RentalDocument) -> String {
    guard rental.current.role == .renter else { return "" }
    let setup = rental.current.setup
    let workspace = rental.workspace.flatMap { $0.isAutomatic ? nil : $0.name }
    let program = setup?.tool?.title ?? setup?.image?.split(separator: "/").last.map(String.init)
    return [rental.job.map { "job \($0)" } ?? workspace, program].compactMap(\.self).joined(separator: ", ")
  }

  /// One rental.
  ///
  /// - Parameter login: the command that opens a shell in it.
  public func rental(_ rental: RentalDocument, login: String) -> String {
    let lease = rental.current
    let party = IdentifierPrefix.short(lease.counterparty, named: lease.providerName)
    let other = "\(lease.role == .provider ? "rented to" : "rented from") \(party)"
    var table = TextTable(["", ""])
    for (name, value) in timeRows(rental) + machineRows(lease) + meter(rental) { table.append(name, value) }
    for (name, value) in lease.setup.map(Self.rows) ?? [] { table.append(name, value) }
    if let workspace = rental.workspace { table.append("saved in", workspace.path) }
    let total = (rental.isOver && !rental.isCostFinal ? "at most " : "") + cost(rental.maximumMicros)
    var lines = ["\(heading(rental)), \(TerminalText.clean(other)), \(total)"]
    lines += rental.conditions.map(wordsWithAdvice)
    if let warning = rental.workspace?.warning { lines.append(TerminalText.clean(warning)) }
    lines.append(render(table))
    if lease.role != .provider, !lease.isOver, lease.state != .paused, lease.state != .withheld, lease.stages != [] {
      lines.append(use(lease, login: login))
    }
    if rental.isOver, lease.role == .renter, !lease.byHand { lines.append("This rental has cost \(total).") }
    return lines.joined(separator: "\n")
  }

  /// What is new of a rental, in one line.
  public func rentalNotice(_ rental: RentalDocument, login: String) -> String {
    let news = rental.conditions.filter { rental.isOver || $0.severity != .info }.map(wordsWithAdvice)
    let isUsable = news.isEmpty && !rental.isOver && rental.current.role != .provider
    let sentences = isUsable ? [use(rental.current, login: login)] : news
    return heading(rental) + (sentences.isEmpty ? "" : ". ") + sentences.joined(separator: " ")
  }

  /// A condition with its moment in local time, safe to print.
  public func words(_ condition: RentalCondition) -> String {
    TerminalText.clean(condition.text(formatting: time.short))
  }

  /// The same, followed by the command that helps.
  public func wordsWithAdvice(_ condition: RentalCondition) -> String {
    words(condition) + (condition.advice.map { " " + TerminalText.clean($0) } ?? "")
  }

  private func timeRows(_ rental: RentalDocument) -> [(String, String)] {
    let lease = rental.current
    if lease.isCancelled || lease.isLapsed {
      return [("booked from", time.short(lease.startMs)), ("booked to", time.short(lease.endMs))]
    }
    let leftMs = rental.endMs - max(time.now, rental.startMs)
    let left = rental.isOver || leftMs <= 0 ? "" : ", \(DurationText.brief(leftMs)) left"
    let extensions = rental.extensions == 0 ? "" : ", extended \(Self.times(rental.extensions))"
    var rows = [
      ("from", start(of: rental)),
      ("to", time.short(rental.endMs) + left + extensions),
    ]
    if let freeUntilMs = lease.freeUntilMs { rows.append(("free to end", "until \(time.short(freeUntilMs))")) }
    if let limitMs = lease.stopIdleMs {
      rows.append(("ends if idle", "for \(DurationText.format(limitMs))"))
    }
    guard let stages = lease.stages else { return rows }
    return rows + (stages.isEmpty ? [("kept", "nothing")] : stages.map { ("kept", block($0)) })
  }

  /// A lease can start early, and end before its booked start.
  private func start(of rental: RentalDocument) -> String {
    time.short(min(rental.startMs, rental.endMs))
  }

  private static func times(_ count: Int) -> String { count == 1 ? "once" : count == 2 ? "twice" : "\(count) times" }

  private func machineRows(_ lease: LeaseDocument) -> [(String, String)] {
    var rows = lease.devices.map { ("GPU", Self.words($0)) }
    if let promised = lease.machine { rows.append(("machine", promised.summary)) }
    if let limits = lease.machine?.limits?.summary { rows.append(("limits", limits)) }
    if let stated = lease.terms { rows.append(("terms", stated.summary(currency: currency))) }
    if lease.machine?.memoryMib == nil, let limit = lease.memoryLimitText { rows.append(("RAM", limit)) }
    if let use = lease.useText { rows.append(("in use", use)) }
    if let milliseconds = lease.checkMs { rows.append(("check", "passed in \(milliseconds) ms, at the start")) }
    if let report = lease.speed {
      rows.append(("speed", report.text(promised: lease.machine?.speed)))
    } else if let promised = lease.machine?.speed {
      rows.append(("speed", "promised, and not tested in this lease: \(promised.text())"))
    }
    if let reasons = lease.speed?.throttlingText { rows.append(("throttled by", reasons)) }
    if let path = lease.path { rows.append(("path", path.relayText ?? path.kind.rawValue)) }
    return rows
  }

  private func meter(_ rental: RentalDocument) -> [(String, String)] {
    let reading = rental.current.reading
    guard reading != nil || rental.billedMicros > 0 else { return [] }
    let agreed = cost(rental.billedMicros - rental.claimedMicros)
    var rows = [("charged", "\(agreed) for \(gpuHours(rental.gpuSeconds)) GPU-hours")]
    if rental.claimedMicros > 0 { rows.append(("unconfirmed", "\(cost(rental.claimedMicros)) more")) }
    guard let reading, let source = reading.source else { return rows }
    let memory = MemoryText.format(mebibytes: reading.memoryMib ?? 0)
    return rows + [
      (source, "\(reading.loadPercent ?? 0) % load, \((reading.joules ?? 0) / 3600) Wh, \(memory) at most")
    ]
  }

  /// What a repeated check has found.
  public func check(_ found: LeaseCheckDocument) -> String {
    let verdict =
      found.problem.map { "The check failed, and the provider has been told: \($0)" }
      ?? found.checkMs.map { "The check passed in \($0) ms." } ?? "The machine has the GPUs that were bought."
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

  /// How to use a lease that this node rents.
  ///
  /// - Parameter login: the command that opens a shell in it.
  public func use(_ lease: LeaseDocument, login: String) -> String {
    if lease.byHand { return "The provider sets up access manually. Ask it how to log in." }
    let isLater = lease.startMs - time.now > LeaseDocument.earlyMs && lease.state == .scheduled
    return "Use it\(isLater ? " from \(time.short(lease.startMs)) on" : ""): \(TerminalText.clean(login))"
  }

  private func heading(_ rental: RentalDocument) -> String {
    let lease = rental.current
    return "lease \(style(rental.name, .cyan)) \(style(lease.stateText, stateStyle(of: lease))): "
      + "\(lease.gpus) x \(TerminalText.clean(lease.gpuClass))"
  }

  /// A script of several lines, as a template has, is shown by its last.
  private static func summary(ofCommand setup: LeaseSetupDocument) -> String {
    guard let command = setup.command else { return "" }
    guard !command.hasSuffix(ImageProgram.startCommand) else { return "the image's own" }
    let lines = command.split(whereSeparator: \.isNewline)
    guard lines.count > 1, let last = lines.last else { return command }
    return setup.tool?.title ?? "a script that ends with: \(last)"
  }

  /// What runs. Of variables only the names are shown, since their values may be secrets.
  private static func rows(_ setup: LeaseSetupDocument) -> [(String, String)] {
    var own = setup
    own.idleLimitMs = nil
    own.diskKey = nil
    own.tool = nil
    let names = (own.environment ?? [:]).keys.sorted().joined(separator: ", ")
    let keys = setup.keys.map { $0.split(separator: " ").dropFirst(2).joined(separator: " ") }
    return [
      ("image", setup.image ?? "the provider's default"), ("command", summary(ofCommand: setup)),
      ("ports", (setup.tool?.ports ?? []).map(String.init).joined(separator: ", ")), ("env", names),
      (
        "keys",
        keys.isEmpty ? "none: nobody can log in" : keys.map { $0.isEmpty ? "unnamed" : $0 }.joined(separator: ", ")
      ),
      ("unattended", setup.unattended == true ? "runs while the renter's node is off" : ""),
    ].filter { !$0.1.isEmpty }
  }

  private static func verb(_ lease: LeaseDocument) -> String { lease.role == .provider ? "sell" : "rent" }

  private func stateStyle(of lease: LeaseDocument) -> TextStyle {
    switch lease.state {
    case .ready: lease.isSilent ? .red : .green
    case .preparing, .scheduled, .paused, .withheld: .yellow
    case .failed where !lease.isCancelled: .red
    default: .dim
    }
  }
}

extension LeaseDocument {
  /// The GPUs that are not resold or pledged: `4-8` if that changes over time.
  fileprivate var keptGPUsText: String {
    guard let stages else { return "\(gpus)" }
    let isThroughout = stages.map { $0.endMs - $0.startMs }.reduce(0, +) == endMs - startMs
    let fewest = isThroughout ? stages.map(\.gpus).min() ?? 0 : 0
    let most = stages.map(\.gpus).max() ?? 0
    return fewest == most ? "\(most)" : "\(fewest)-\(most)"
  }

  fileprivate var stateText: String {
    if isSilent { return "unreachable" }
    if isLapsed { return "lapsed" }
    if byHand, state == .preparing { return "by hand" }
    return isCancelled ? "cancelled" : state.rawValue
  }
}
