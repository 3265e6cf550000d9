import ArgumentParser
import Foundation
import Market
import NodeAPI
import NodeClient
import NodeServer

/// `p2pnode token`: API tokens with a budget.
struct TokenCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "token", abstract: "Give a program a budget.", subcommands: [Create.self, List.self, Revoke.self],
    defaultSubcommand: List.self)

  struct Create: ReportingCommand {
    static let configuration = CommandConfiguration(
      abstract: "Make a token, and print its secret once.",
      discussion:
        "launch and mcp take it from P2PNODE_TOKEN.\n\nExample: p2pnode token create --spend 20/day --class h100-sxm-80g --expires 30d"
    )

    @OptionGroup var data: DataOption
    @Option(help: "How much it may buy: 20 in all, or 20/hour, 20/day, 20/week, 20/month.") var spend: String
    @Option(name: .customLong("class"), help: "The classes that it may buy, with commas between them.") var classes:
      String?
    @Option(help: "For how long it is valid.") var expires: String?
    @Option(help: "The name that its orders carry.") var name: String?
    @Flag(help: "Print one JSON document.") var json = false

    func perform() async throws {
      let parts = spend.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      let period = parts.dropFirst().first.map { ["hour": "1h", "day": "1d", "week": "7d", "month": "30d"][$0] ?? $0 }
      var request = TokenRequest(spendMicros: try LaunchOptions.amount(parts[0], "--spend"))
      (request.periodMs, request.lifeMs) = try (
        LaunchOptions.span(period, "the period of --spend"), LaunchOptions.span(expires, "--expires")
      )
      (request.name, request.gpuClasses) = (name, classes?.lowercased().components(separatedBy: ","))
      let token = try await data.tokenClient().call(.create(request))
      try show(token, asJSON: json, token.secret ?? "")
    }
  }

  struct List: ReportingCommand {
    static let configuration = CommandConfiguration(abstract: "List the tokens, and what each has left.")

    @OptionGroup var data: DataOption
    @Flag(help: "Print one JSON document.") var json = false

    func perform() async throws {
      let tokens = try await data.tokenClient().call(.tokens())
      let time = TimeText(calendar: LocalCalendar(), now: CommandInterpreter.systemClock(), showsSeconds: false)
      var table = TextTable([
        .init("TOKEN"), .init("LEFT", .decimal), .init("OF", .decimal), .init("IN"), .init("VALID"), .init("CLASSES"),
      ])
      for token in tokens {
        let amounts = [token.leftMicros, token.spendMicros].map { Market.Decimal.format(micros: $0) }
        let period = token.periodMs.map { DurationText.format(milliseconds: $0) } ?? "all"
        let valid =
          token.expiryMs.map { $0 > time.now.milliseconds ? "until \(time.short(milliseconds: $0))" : "no" } ?? "yes"
        table.append(
          ([token.name] + amounts + [period, valid, token.gpuClasses?.joined(separator: ",") ?? "any"]).map {
            .init($0)
          })
      }
      try show(
        tokens, asJSON: json,
        tokens.isEmpty
          ? "There are no tokens yet: p2pnode token create --help" : table.render(colours: false, width: Terminal.width)
      )
    }
  }

  struct Revoke: ReportingCommand {
    static let configuration = CommandConfiguration(abstract: "End a token, and with it its jobs.")

    @OptionGroup var data: DataOption
    @Argument(help: "The token's name.") var name: String

    func perform() async throws {
      try await CommandResult(output: "\(data.tokenClient().call(.revoke(name)).name) is revoked.").finish()
    }
  }
}

extension DataOption {
  /// A client under the token in `P2PNODE_TOKEN`, or without that the owner's.
  func tokenClient() throws -> NodeClient {
    var client = NodeClient(dataDirectory: directory.path)
    client.token = ProcessInfo.processInfo.environment["P2PNODE_TOKEN"]?.trimmingCharacters(in: .whitespacesAndNewlines)
    // On the node's socket anything else would count as the owner.
    guard client.token?.hasPrefix(TokenBook.prefix) ?? true else {
      throw JobError(
        "P2PNODE_TOKEN does not begin with \(TokenBook.prefix); allowed: what `p2pnode token create` prints")
    }
    return client
  }
}
