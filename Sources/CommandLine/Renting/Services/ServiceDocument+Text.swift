import CommandSupport
import Market
import NodeAPI
import NodeConsole

/// A service for a person.
extension ServiceDocument {
  private func money(_ micros: Int64) -> String { "\(CostText.format(micros: micros)) \(currency)" }

  private var priceText: String { "\(Decimal.format(micros: hourlyMicros)) \(currency) an hour" }

  var budgetText: String { "\(money(budgetMicros)) in \(DurationText.format(budgetPeriodMs))" }

  /// Its address and how it is doing, in one line.
  var summary: String {
    guard ![.asleep, .waking, .stopping, .stopped, .failed, .unknown].contains(state) else {
      return "\(url)   \(state.rawValue)"
    }
    let roundTrips = readyReplicas.compactMap(\.roundTripMs).sorted().map(String.init)
    let first = roundTrips.dropLast().joined(separator: ", ")
    let distance = roundTrips.last.map { ", \(first.isEmpty ? "" : first + " and ")\($0) ms away" } ?? ""
    return
      "\(url)   \(readyReplicas.count) of \(wantedReplicas) replicas ready\(distance), \(priceText)"
  }

  var text: String {
    var table = TextTable([
      "REPLICA", "VERSION", "STATE", "PROVIDER", .init("AWAY", .decimal), .init("LATENCY", .decimal),
      .init("OPEN", .decimal), .init("SERVED", .decimal), .init("ERRORS", .decimal),
    ])
    for replica in replicas {
      let times = [replica.roundTripMs, replica.latencyMs].map { $0.map { "\($0) ms" } ?? "" }
      let provider = replica.provider.map { IdentifierPrefix.short($0) } ?? ""
      let names = [replica.job.text, "\(replica.version)", replica.state.rawValue, provider]
      let counts = [replica.openRequests, replica.requests, replica.errors ?? 0].map(String.init)
      table.append((names + times + counts).map { .init($0) })
    }
    let rows = replicas.isEmpty ? [] : [table.render(colours: Terminal.showsColours(.output), width: Terminal.width)]
    let traffic = "\(counted(requests, "request")), \(counted(errors, "error"))"
    let totals = "\(traffic); \(money(spentMicros)) spent in all, at most \(budgetText)"
    let problems = replicas.compactMap { replica in replica.problem.map { "Replica \(replica.job): \($0)." } }
    let wakeUp =
      lastWakeUpMs.map { ["The last wake-up took \(DurationText.brief(max(1000, $0)))."] } ?? []
    return ([summary] + rows + [totals] + wakeUp + (problems + warnings).map(TerminalText.clean)).joined(
      separator: "\n")
  }

  static func table(_ services: [ServiceDocument]) -> String {
    var table = TextTable([
      "SERVICE", "STATE", "ADDRESS", "READY", .init("AN HOUR", .decimal), .init("SPENT", .decimal),
    ])
    for service in services {
      let amounts = [service.hourlyMicros, service.spentMicros].map { Decimal.format(micros: $0) }
      let ready = "\(service.state == .unknown ? "?" : "\(service.readyReplicas.count)") of \(service.wantedReplicas)"
      table.append(([service.name, service.state.rawValue, service.url, ready] + amounts).map { .init($0) })
    }
    let warnings = services.flatMap { service in service.warnings.map { "\(service.name): \(TerminalText.clean($0))" } }
    let rows = table.render(colours: Terminal.showsColours(.output), width: Terminal.width)
    return ([rows] + warnings).joined(separator: "\n")
  }
}
