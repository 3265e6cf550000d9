import Market

extension CommandTopic {
  /// Commands for standing offers and power events.
  package static let standing = CommandTopic([
    StandingDeclaration(), ShedDeclaration(),
  ])
}

struct StandingDeclaration: CommandDeclaration {
  let name = "standing"
  let usage = "standing [GPUS at PRICE […] | why | remove NUMBER | …] [--dry-run]"
  let summary = "Keep your free hours on sale, and show the week of each GPU."
  let details = """
    Alone it shows the next week of each GPU. A change is written to config.yaml.
      GPUS               all, a number, a class, or a number and a class; of each machine
      at PRICE           2.10, index - 3% or cost + 15%
      least PRICE        1.50, cost, or 1.50 and cost
      ahead DURATION     how far ahead hours are on sale; 7d when left out
      hours HOURS        such as 22:00-08:00, Sat, Sun; always when left out
      shortest DURATION  the shortest lease
      in REGION          where the GPUs are
      on MACHINES        only these machines of a cluster, such as gpu1,gpu2
      --dry-run          shows what it would offer, and would have earned
    In the place of an offer:
      why [CLASS]        why each hour has its price
      machines           the machines of a cluster, and what each does
      remove NUMBER      or: remove all
      power PRICE        the price of a kWh, or none
      idle PRICE         what a GPU-hour of idle work earns, or none
      reload             takes what config.yaml says now
    Example: standing all at 2.10 least cost hours 22:00-08:00, Sat, Sun
    """
  let needsNetwork = true
  let splitsShellArguments = true
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .standing(try line(&reader, with: parser))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    guard !arguments.isEmpty else {
      return ["all", "why", "machines", "remove", "power", "idle", "reload"] + completion.gpuClasses
    }
    let keywords = StandingOfferDocument.parts.dropFirst().map(\.word)
    return completion.unusedKeywords(keywords, after: arguments.dropFirst())
  }

  /// Only the bare command can be watched, because further words would change something.
  func parseWatched(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .standing(.week(nil))
  }

  private func line(_ whole: inout WordReader, with parser: CommandParser) throws(CommandError) -> StandingLine {
    guard whole.rest() != nil else { return .week(nil) }
    var reader = WordReader(whole.words.filter { $0 != StandingLine.dryRun })
    var change = StandingRequest()
    if reader.words != whole.words { change.dryRun = true }
    if reader.accept("why") {
      guard let name = reader.rest() else { return .why(gpuClass: nil) }
      return .why(gpuClass: try parser.gpuClass(name, reader))
    } else if reader.accept("machines") {
      try reader.finish(usage: usage)
      return .machines
    } else if reader.accept("remove") {
      if reader.accept("all") {
        change.offers = []
      } else {
        change.remove = Int(try reader.number("number of the standing offer", in: 1...(.max)))
      }
    } else if reader.accept("power") {
      change.powerPrice = try setting("the price of a kWh", &reader)
    } else if reader.accept("idle") {
      change.idleEarns = try setting("what a GPU-hour of idle work earns", &reader)
    } else if !reader.accept("reload"), let line = reader.rest() {
      do { change.set = try StandingOfferDocument(line: line) } catch {
        throw reader.failure(.notAllowed(name: error.name, value: error.value, allowed: error.allowed))
      }
    }
    try reader.finish(usage: usage)
    return .week(change)
  }

  private func setting(_ what: String, _ reader: inout WordReader) throws(CommandError) -> String {
    if reader.accept("none") { return "" }
    return [try reader.next(what), reader.rest()].compactMap { $0 }.joined(separator: " ")
  }
}

struct ShedDeclaration: CommandDeclaration {
  let name = "shed"
  let usage = "shed [on MACHINES] [now [NOTE] | for DURATION [NOTE] | off]"
  let summary = "Save power: withdraw unsold hours and end idle work."
  let details = """
    Leases go on. Standing offers come back afterwards; offers placed by hand
    lose the hours of the event. Alone it lists the signed reports, which
    --json prints and verify checks. In a cluster, on gpu1,gpu2 limits the
    event to those machines.
    Example: shed for 2h asked by the grid
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard !reader.isAtEnd else { return .standing(.reports) }
    let machines = reader.accept("on") ? try reader.next("the machines").split(separator: ",").map(String.init) : nil
    let word = try machines == nil ? reader.expect("now", "for", "off") : reader.expect("now", "for")
    if word == "off" { return .standing(.endShed) }
    var request = ShedRequest()
    request.machines = machines
    if word == "for" || reader.accept("for") { request.durationMs = try reader.duration() }
    request.note = reader.rest()
    return .standing(.shed(request))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? ["now", "for", "on", "off"] : []
  }
}
