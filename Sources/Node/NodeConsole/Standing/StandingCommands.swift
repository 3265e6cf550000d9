import NodeAPI

/// A parsed line that shows a part of the standing offers' plan.
public enum StandingLine: Hashable, Sendable {
  /// `standing why [CLASS]`.
  case why(gpuClass: String?)
  /// `standing machines`.
  case machines

  /// The word that makes a line a dry run.
  public static let dryRun = "--dry-run"
}

extension CommandTopic {
  /// Commands for standing offers and power events.
  package static let standing = CommandTopic(
    name: "selling", title: "Selling automatically",
    commands: [
      StandingDeclaration(), ShedDeclaration(),
    ])
}

struct StandingDeclaration: CommandDeclaration {
  let name = "standing"
  let usage = "standing [GPUS at PRICE […] | why | remove NUMBER | …] [--dry-run]"
  let summary = "Keep your free GPU hours on sale automatically."
  let details = """
    Without arguments, it shows the coming week for each GPU. Changes are saved to
    config.yaml.

    To add a standing offer:
      GPUS               all, a number, a class, or both; counted per machine
      at PRICE           such as 2.10, index - 3% or cost + 15%
      least PRICE        the minimum price, such as 1.50, cost, or 1.50 and cost
      ahead DURATION     how far ahead to sell (default: 7d)
      hours HOURS        when to sell, such as 22:00-08:00, Sat (default: always)
      shortest DURATION  the minimum lease length
      smallest NUMBER    the minimum number of GPUs in a lease
      in REGION          where the GPUs are
      on MACHINES        only these machines of a cluster, such as gpu1,gpu2
      interruptible PRICE  also sell hours that you can take back, such as 0.20
                         or 50%; without `at`, sell only those
      notice DURATION    the warning before an interruption (default: 2m)
      --dry-run          show what it would offer and would have earned

    Other actions:
      why [CLASS]        explain the price of each hour
      machines           list a cluster's machines and what each is doing
      remove NUMBER      remove a standing offer; or: remove all
      power PRICE        set your electricity price per kWh, or none
      idle PRICE         set what idle work earns per GPU-hour, or none
      reload             apply the settings in config.yaml

    Example: standing all at 2.10 least cost hours 22:00-08:00, Sat, Sun
    """
  let needsNetwork = true
  let splitsShellArguments = true
  let isWatchable = true

  private var week: Command { .call(API.standing) { $0.standing($1) } }

  func parse(_ whole: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard whole.rest() != nil else { return week }
    var reader = WordReader(words: whole.words.filter { $0 != StandingLine.dryRun })
    var change = StandingRequest()
    if reader.words != whole.words { change.dryRun = true }
    if reader.accept("why") {
      guard let name = reader.rest() else { return .standing(.why(gpuClass: nil)) }
      return .standing(.why(gpuClass: try parser.gpuClass(name, reader)))
    } else if reader.accept("machines") {
      try reader.finish(usage: usage)
      return .standing(.machines)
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
    return .call(API.changeStanding, body: change) { $0.standing($1) }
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
    week
  }

  private func setting(_ what: String, _ reader: inout WordReader) throws(CommandError) -> String {
    if reader.accept("none") { return "" }
    return [try reader.next(what), reader.rest()].compactMap { $0 }.joined(separator: " ")
  }
}

struct ShedDeclaration: CommandDeclaration {
  let name = "shed"
  let usage = "shed [gpu N | on MACHINES] [now [NOTE] | for DURATION [NOTE] | off]"
  let summary = "Take back your GPUs, and see when they are free."
  let details = """
    Interruptible leases end after their notice, and firm leases keep running.
    Standing offers return when the power event ends, but offers that you placed
    manually lose those hours. To take back only one GPU, name it as nvidia-smi
    does: shed gpu 0. In a cluster, name machines: shed on rig1,rig2 now.
    Without arguments, it lists the signed reports of power events. Save them with
    --json, and check them with `verify`.

    Example: shed for 2h asked by the grid
    """
  let firstWords = ["now", "for", "gpu", "on", "off"]

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard !reader.isAtEnd else { return .call(API.shedReports) { $0.shed(reports: $1) } }
    var request = ShedRequest()
    if reader.accept("gpu") {
      request.gpus = try reader.next("the GPU's number").split(separator: ",").map(String.init)
      if reader.isAtEnd { return .call(API.shed, body: request) { $0.shed($1) } }
    } else if reader.accept("on") {
      request.machines = try reader.next("the machines").split(separator: ",").map(String.init)
    }
    let word = try request == ShedRequest() ? reader.expect("now", "for", "off") : reader.expect("now", "for")
    if word == "off" { return .call(API.endShed) { $0.shed($1) } }
    if word == "for" || reader.accept("for") { request.durationMs = try reader.duration() }
    request.note = reader.rest()
    return .call(API.shed, body: request) { $0.shed($1) }
  }
}
