import ArgumentParser
import CommandSupport
import Market
import NodeAPI
import NodeClient

/// `p2pnode statement`: the statement of account, which has a month's leases and payments with their proofs.
package struct StatementCommand: ReportingCommand {
  package static let configuration = CommandConfiguration(
    commandName: "statement", abstract: "Print a month's statement of account, with proofs.",
    discussion: """
      The statement lists the amounts that both sides have signed. You can check it in any format with p2pnode \
      verify. Use csv-de for a spreadsheet with German settings. To bill a customer, use p2pnode invoices.

      Example: p2pnode statement --month 2026-12 --node 7f3a --format html > december.html
      """,
    aliases: ["invoice"])

  @OptionGroup var data: DataOption
  @Option(help: "The month, in UTC (default: this month).")
  var month: String?
  @Option(help: "Include only your business with this node.")
  var node: String?
  @Option(help: "The output format.")
  var format = StatementFormat.csv
  @Flag(help: "Add the Lightning routing fees that you have paid, which the other node has not signed.")
  var fees = false

  package init() {}

  package func perform() async throws {
    guard let wanted = month.map({ Month($0) }) ?? Month(of: SystemClock.now) else {
      throw ValidationError("--month is \"\(month ?? "")\"; allowed: \(Month.allowed)")
    }
    let client = data.client
    let statement = try await client.call(
      API.statementDocument, wanted.description, query: ["node": node, "include": fees ? "fees" : nil])
    var result = CommandResult(output: try format.text(statement))
    let accounts =
      if let node { [try await client.account(with: node)] } else { try await client.call(API.accounts) }
    result.warnings = accounts.compactMap(\.doubt).map { "warning: \($0)" }
    try result.finish()
  }
}

extension StatementFormat: ExpressibleByArgument {}
