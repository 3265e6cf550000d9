import ArgumentParser
import Foundation
import Market
import NodeAPI
import NodeClient
import NodeConsole
import NodeFiles

/// `p2pnode token`: API tokens with a budget.
struct TokenCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "token", abstract: "Manage API tokens with spending limits.",
    subcommands: [Create.self, List.self, Revoke.self],
    defaultSubcommand: List.self)

  struct Create: ReportingCommand {
    static let configuration = CommandConfiguration(
      abstract: "Create a token, and print its secret once.",
      discussion:
        "launch and mcp read the token from P2PNODE_TOKEN.\n\nExample: "
        + "p2pnode token create --spend 20/day --class h100-sxm-80g --expires 30d"
    )

    @OptionGroup var data: DataOption
    @Option(help: "The spending limit: 20 in total, or 20/hour, 20/day, 20/week or 20/month.") var spend: String
    @Option(name: .customLong("class"), help: "The GPU classes that it may buy, separated by commas.") var classes:
      String?
    @Option(help: "How long the token is valid, such as 30d.") var expires: String?
    @Option(help: "A name for the token, shown on its orders.") var name: String?
    @Flag(help: "Print one JSON document.") var json = false

    func perform() async throws {
      var request = try TokenRequest(limit: spend, option: "--spend")
      request.lifeMs = try LaunchOptions.span(expires, "--expires")
      (request.name, request.gpuClasses) = (name, classes?.lowercased().components(separatedBy: ","))
      let token = try await data.tokenClient().call(API.createToken, body: request)
      try show(token, asJSON: json, token.secret ?? "")
    }
  }

  struct List: ReportingCommand {
    static let configuration = CommandConfiguration(abstract: "List tokens and their remaining budgets.")

    @OptionGroup var data: DataOption
    @Flag(help: "Print one JSON document.") var json = false

    func perform() async throws {
      let tokens = try await data.tokenClient().call(API.tokens)
      let time = TimeText(calendar: LocalCalendar(), now: CommandInterpreter.systemClock(), showsSeconds: false)
      var table = TextTable(["TOKEN", .init("LEFT", .decimal), .init("OF", .decimal), "IN", "VALID", "CLASSES"])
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
          ? "No tokens yet. To create one, see: p2pnode token create --help"
          : table.render(colours: false, width: Terminal.width)
      )
    }
  }

  struct Revoke: ReportingCommand {
    static let configuration = CommandConfiguration(abstract: "Revoke a token and end its jobs.")

    @OptionGroup var data: DataOption
    @Argument(help: "The token's name.") var name: String

    func perform() async throws {
      try await CommandResult(output: "\(data.tokenClient().call(API.revokeToken, name).name) is revoked.").finish()
    }
  }
}

extension DataOption {
  /// A client under the token in `P2PNODE_TOKEN`, or without that the owner's.
  func tokenClient() throws -> NodeClient {
    var client = client
    client.token = ProcessInfo.processInfo.environment["P2PNODE_TOKEN"]?.trimmingCharacters(in: .whitespacesAndNewlines)
    // On the node's socket anything else would count as the owner.
    guard client.token?.hasPrefix(TokenSecret.prefix) ?? true else {
      throw JobError(
        "P2PNODE_TOKEN must start with \(TokenSecret.prefix). Set it to the secret that `p2pnode token create` prints")
    }
    return client
  }
}

extension TokenRequest {
  /// A token with a spending limit as it is typed: `20` or `20/day`.
  init(limit: String, option: String) throws {
    let parts = limit.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    let period = parts.dropFirst().first.map { ["hour": "1h", "day": "1d", "week": "7d", "month": "30d"][$0] ?? $0 }
    self.init(spendMicros: try LaunchOptions.amount(parts[0], option))
    periodMs = try LaunchOptions.span(period, "the period of \(option)")
  }
}
