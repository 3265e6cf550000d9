import ArgumentParser
import CommandSupport
import Commands
import Market
import NodeAPI
import NodeConsole

/// `p2pnode export`: the node's settled trades, with their charges and receipts.
package struct ExportCommand: AsyncParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "export", abstract: "Export your trades with their charges and receipts.",
    usage:
      "p2pnode export [--from <time>] [--to <time>] [--format csv|csv-de|json] [--offline | --tokens] [--data <dir>]",
    discussion: """
      The columns total, gpu_seconds and end say what was booked, and charged, delivered_gpu_seconds and ended what \
      came of it. For a month's accounts with tax, payments and corrections, use `p2pnode statement`.

      A trade is dated when it became final: when the maker accepted it or, for a purchase from several offers, when \
      the taker confirmed it.

      TIME is 2026-11-24 (the start of that day), 2026-11-24T14:00Z, 14:00 (the most recent one) or now. Times \
      without a zone are local. --from is inclusive, and --to is exclusive.

      Example: p2pnode export --from 2026-11-01 --to 2026-12-01 > november.csv
      """)

  /// The forms of the output.
  enum Format: String, CaseIterable, ExpressibleByArgument {
    case csv
    case germanCSV = "csv-de"
    case json
  }

  @OptionGroup var data: DataOption
  @Option(help: ArgumentHelp("Export trades from this time on (default: all).", valueName: "time"))
  var from: String?
  @Option(help: ArgumentHelp("Export trades before this time (default: now).", valueName: "time"))
  var to: String?
  @Option(help: "The output format. Use csv-de for a spreadsheet with German settings.")
  var format = Format.csv
  @Flag(help: "Read the database of a node that is not running.")
  var offline = false
  @Flag(help: "If API tokens have bought any of the trades, add which token, and what that has cost it.")
  var tokens: Bool = false

  package init() {}

  package func run() async throws {
    guard !(offline && tokens) else { throw ValidationError("--tokens needs a running node, so leave out --offline") }
    let now = SystemClock.now
    let first = try moment(from, "--from", now: now)
    let end = try moment(to, "--to", now: now)
    if let first, let end, end <= first {
      throw ValidationError("--to (\(to ?? "")) must be later than --from (\(from ?? ""))")
    }
    if let first, first > now {
      throw ValidationError("--from (\(from ?? "")) is in the future")
    }
    let interpreter = CommandInterpreter(
      data.client, format: format == .json ? .json(.pretty) : .text(colours: false))
    let result = await interpreter.export(
      from: first, to: end, offline: offline ? data.directory.path : nil, isGerman: format == .germanCSV,
      namesTokens: tokens)
    try result.finish()
  }

  private func moment(_ text: String?, _ option: String, now: Timestamp) throws -> Timestamp? {
    guard let text else { return nil }
    guard let moment = try? TimeExpression(text)?.resolve(as: .past, now: now, calendar: LocalCalendar()) else {
      throw ValidationError("\(option) is \"\(text)\"; allowed: 2026-11-24, 2026-11-24T14:00Z, 14:00 or now")
    }
    return moment
  }
}
