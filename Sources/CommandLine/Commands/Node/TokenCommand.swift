import ArgumentParser
import CommandSupport
import Foundation
import Market
import NodeAPI
import NodeClient
import NodeConsole
import Renting

/// `p2pnode token`: API tokens with a budget.
package struct TokenCommand: AsyncParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "token", abstract: "Manage API tokens with spending limits.",
    subcommands: [Create.self, List.self, Budget.self, Rotate.self, Revoke.self],
    defaultSubcommand: List.self)

  struct Create: ReportingCommand {
    static let configuration = CommandConfiguration(
      abstract: "Create a token, and print its secret once.",
      discussion:
        "Commands read the token from P2PNODE_TOKEN. Other computers log in with its link.\n\nExample: "
        + "p2pnode token create --spend 20/day --class h100-sxm-80g --expires 30d"
    )

    @OptionGroup var data: DataOption
    @Option(help: "The spending limit: 20 in total, or 20/hour, 20/day, 20/week or 20/month.") var spend: String
    @Option(name: .customLong("class"), help: "The GPU classes that it may buy, separated by commas.") var classes:
      String?
    @Flag(help: "Let its bids wait in the book, and let it amend and cancel its orders.") var trade: Bool = false
    @Option(help: ArgumentHelp("Let it also offer so many GPU-hours, in the period of --spend.", valueName: "hours"))
    var sell: String?
    @Option(help: ArgumentHelp("The lowest price of its offers, which --sell needs.", valueName: "price"))
    var atLeast: String?
    @Option(help: "How long the token is valid, such as 30d.") var expires: String?
    @Option(help: "A name for the token, shown on its orders.") var name: String?
    @OptionGroup var output: SecretOutput

    var json: Bool { output.json }

    func perform() async throws {
      var request = try TokenRequest(limit: spend, option: "--spend")
      request.lifeMs = try LaunchOptions.span(expires, "--expires")
      (request.name, request.gpuClasses) = (name, classes?.lowercased().components(separatedBy: ","))
      request.mayTrade = trade
      request.selling = try selling()
      try output.show(try await data.client.call(API.createToken, body: request))
    }

    private func selling() throws -> TokenSellingDocument? {
      guard sell != nil || atLeast != nil else { return nil }
      guard let sell, let atLeast else {
        throw CommandFailure("a token that sells needs both limits, as in: --sell 200 --at-least 1.80")
      }
      return TokenSellingDocument(
        lowestPriceMicros: try LaunchOptions.amount(atLeast, "--at-least"),
        gpuSeconds: Int64(Int128(try LaunchOptions.amount(sell, "--sell")) * 3600 / 1_000_000))
    }
  }

  struct List: ReportingCommand, AccessDeclaring {
    static let configuration = CommandConfiguration(abstract: "List tokens, their budgets and what they have spent.")

    @OptionGroup var data: DataOption
    @Option(help: "The month whose spending to show, in UTC (default: this month).") var month: String?
    @Flag(help: "Print one JSON document.") var json = false

    var access: CommandAccess { .member }

    func perform() async throws {
      let time = TimeText(calendar: LocalCalendar(), now: SystemClock.now, showsSeconds: false)
      let shownMonth = month ?? Month(of: time.now).description
      let tokens = try await data.client.call(API.tokens, query: ["month": shownMonth])
      var table = TextTable([
        "TOKEN", .init("LEFT", .decimal), .init("OF", .decimal), "IN", "VALID", "CLASSES",
        .init("SPENT IN \(shownMonth)", .decimal), "MAY ALSO",
      ])
      for token in tokens {
        let amounts = [token.leftMicros, token.spendMicros].map { Market.Decimal.format(micros: $0) }
        let period = token.periodMs.map { DurationText.format($0) } ?? "all"
        let lifetime =
          token.expiryMs.map { $0 > time.now ? "until \(time.short($0))" : "no" } ?? "yes"
        let valid = token.needsRotation ? "after `token rotate`" : lifetime
        let classes = token.gpuClasses?.joined(separator: ",") ?? "any"
        let spent = token.monthMicros.map { CostText.format(micros: $0) } ?? ""
        let cells: [String] = [token.name] + amounts + [period, valid, classes, spent, Self.tradingRights(of: token)]
        table.append(cells.map { .init($0) })
      }
      try show(
        tokens, asJSON: json,
        tokens.isEmpty
          ? "No tokens yet. To create one, see: p2pnode token create --help"
          : table.render(colours: false, width: Terminal.width)
      )
    }

    private static func tradingRights(of token: TokenDocument) -> String {
      guard let selling = token.selling else { return token.mayTrade ? "trade" : "" }
      let price = Market.Decimal.format(micros: selling.lowestPriceMicros)
      return "sell \((token.leftGpuSeconds ?? 0) / 3600) more GPU-hours at \(price) or more"
    }
  }

  struct Budget: ReportingCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Change a token's spending limit.", discussion: "Example: p2pnode token budget vision 300/month")

    @OptionGroup var data: DataOption
    @Argument(help: "The token's name.") var name: String
    @Argument(help: "The new limit, as for --spend. What the token has spent still counts.") var limit: String
    @Flag(help: "Print one JSON document.") var json: Bool = false

    func perform() async throws {
      let typed = try TokenRequest(limit: limit, option: "the limit")
      let budget = TokenBudgetRequest(spendMicros: typed.spendMicros, periodMs: typed.periodMs)
      let token = try await data.client.call(API.setTokenBudget, name, body: budget)
      let left = Market.Decimal.format(micros: token.leftMicros)
      let period = token.periodMs.map { "in any \(DurationText.format($0))" } ?? "in total"
      let limit = Market.Decimal.format(micros: token.spendMicros)
      try show(token, asJSON: json, "\(token.name) may spend \(limit) \(period), and has \(left) left.")
    }
  }

  struct Rotate: ReportingCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Replace a token's secret, and print the new one once.",
      discussion: "The old secret stops working, and its connections are closed. Leases and jobs continue.")

    @OptionGroup var data: DataOption
    @Argument(help: "The token's name.") var name: String
    @OptionGroup var output: SecretOutput

    var json: Bool { output.json }

    func perform() async throws { try output.show(try await data.client.call(API.rotateToken, name)) }
  }

  struct Revoke: ReportingCommand {
    static let configuration = CommandConfiguration(
      abstract: "Revoke a token, close its connections, cancel its orders and end its jobs.",
      discussion: "Its other leases keep running, so that you can save their files. The command names them.")

    @OptionGroup var data: DataOption
    @Argument(help: "The token's name.") var name: String

    func perform() async throws {
      let token = try await data.client.call(API.revokeToken, name)
      let jobs = try await data.client.call(API.jobs).visible(to: token.name).jobs
      let leasesOfJobs = Set(jobs.flatMap(\.leases))
      let running = try await data.client.call(API.rentals).filter { rental in
        rental.token == token.name && !rental.isOver && !leasesOfJobs.contains(rental.current.id)
      }
      let reminders = running.map(reminder)
      let ending = jobs.filter(\.isUnfinished).map { "Its job \($0.id) ends now." }
      try CommandResult(output: (["\(token.name) is revoked."] + ending + reminders).joined(separator: "\n")).finish()
    }

    private func reminder(about rental: RentalDocument) -> String {
      let lease = rental.current
      let isBooked = lease.state == .scheduled && lease.interruptionNoticeMs == nil
      guard isBooked else {
        return "Its lease \(rental.name) still costs money. To end it: \(data.directory.typed("end \(rental.name)"))"
      }
      let resale = data.directory.typed("resell \(rental.name) at PRICE")
      return "Its booking \(rental.name) costs more to end the longer you hold it. To sell the hours: \(resale)"
    }
  }

  package init() {}
}

/// How `create` and `rotate` print a new secret.
struct SecretOutput: ParsableArguments {
  @Flag(help: "Print the link for p2pnode login instead of the secret.") var link: Bool = false
  @Flag(help: "Print one JSON document.") var json: Bool = false

  private static let missingLink: String =
    "The node does not listen for other computers. Set http and http_names, as the guide to teams describes."

  /// The secret alone goes to standard output, where scripts read it, and the link only to a terminal.
  func show(_ token: TokenDocument) throws {
    guard !json else { return try Terminal.put(NodeJSON.text(token, layout: .pretty), to: .output) }
    try Terminal.put((link ? token.link : nil) ?? token.secret ?? "", to: .output)
    if link {
      guard token.link != nil else { throw CommandFailure("this is only the secret. \(Self.missingLink)") }
    } else if Terminal.width(of: .error) != nil {
      let advice = token.link.map { "To use it from another computer, run there:\np2pnode login '\($0)'" }
      try Terminal.put(advice ?? Self.missingLink, to: .error)
    }
  }
}
