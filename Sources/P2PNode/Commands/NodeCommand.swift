import ArgumentParser
import Market
import NodeAPI
import NodeClient
import NodeServer

/// A command that does one thing on a running node. Its words are those of a line of the console, and
/// ``CommandInterpreter`` runs them.
protocol NodeCommand: AsyncParsableCommand {
  static var name: CommandName { get }
  var line: NodeCommandLine { get }
  /// Words to insert between the command's name and the typed ones.
  var beginning: [String] { get }
}

/// The words of a command and the options that all these commands have.
struct NodeCommandLine: ParsableArguments {
  @Argument(help: ArgumentHelp("The rest of the line, as in the console.", valueName: "word"))
  var words: [String] = []

  @OptionGroup var data: DataOption

  @Flag(name: .customLong("json"), help: "Print exactly one JSON document.")
  var isJSON = false

  /// How results are printed.
  var format: CommandInterpreter.Format {
    isJSON ? .json(.pretty) : .text(colours: Terminal.showsColours(.output))
  }
}

extension NodeCommand {
  /// How long `bid` waits for the providers' answers, which mostly come within a second.
  private static var patience: Duration { .seconds(10) }

  var beginning: [String] { [] }

  static var configuration: CommandConfiguration {
    CommandConfiguration(
      commandName: name.rawValue, abstract: name.summary, usage: "p2pnode \(name.usage) [--data <dir>] [--json]",
      discussion: name.details, aliases: name.aliases)
  }

  func run() async throws {
    let client = NodeClient(dataDirectory: line.data.directory.path)
    let interpreter = CommandInterpreter(
      client: client, format: line.format, screen: Terminal.isInteractive ? TerminalScreen() : nil,
      readsStandardInput: true, patience: Self.patience,
      question: Terminal.isInteractive && !line.isJSON ? TerminalQuestion.ask : nil,
      login: SSHHosts.login(by: line.data.directory), width: { Terminal.width })
    let result = await interpreter.run([Self.name.rawValue] + beginning + words)
    try result.finish()
  }

  /// The words after the command's name. An order may be quoted as one argument, so it is split at blanks.
  private var words: [String] {
    switch Self.name {
    case .offer, .bid, .amend, .quote, .depth, .standing:
      line.words.flatMap { $0.split(whereSeparator: \.isWhitespace).map(String.init) }
    default: line.words
    }
  }
}

extension CommandResult {
  /// Prints the result; a failure ends the process with exit status 1.
  func finish() throws {
    let isShown = output.isEmpty || Terminal.show(output, to: .output)
    for text in warnings + [failure].compactMap({ $0 }) { Terminal.write(text, to: .error) }
    guard isSuccess, isShown else { throw ExitCode.failure }
  }
}

struct OfferCommand: NodeCommand {
  static let name = CommandName.offer
  @Flag(help: "Read from this machine what it offers, as the word from-hardware at the line's beginning does.")
  var fromHardware = false
  @OptionGroup var line: NodeCommandLine
  var beginning: [String] { fromHardware ? [HardwareOffer.word] : [] }
}

struct StandingCommand: NodeCommand {
  static let name = CommandName.standing

  @Flag(help: "Show what would be offered now, and earned in the last week. Change nothing.")
  var dryRun = false

  @OptionGroup var line: NodeCommandLine

  var beginning: [String] { dryRun ? [StandingLine.dryRun] : [] }
}

struct ShedCommand: NodeCommand {
  static let name = CommandName.shed
  @OptionGroup var line: NodeCommandLine
}

struct BidCommand: NodeCommand {
  static let name = CommandName.bid
  @OptionGroup var line: NodeCommandLine
}

struct AmendCommand: NodeCommand {
  static let name = CommandName.amend
  @OptionGroup var line: NodeCommandLine
}

struct QuoteCommand: NodeCommand {
  static let name = CommandName.quote
  @OptionGroup var line: NodeCommandLine
}

struct DepthCommand: NodeCommand {
  static let name = CommandName.depth
  @OptionGroup var line: NodeCommandLine
}

struct CancelCommand: NodeCommand {
  static let name = CommandName.cancel
  @OptionGroup var line: NodeCommandLine
}

struct BookCommand: NodeCommand {
  static let name = CommandName.book
  @OptionGroup var line: NodeCommandLine
}

struct IndexCommand: NodeCommand {
  static let name = CommandName.index
  @OptionGroup var line: NodeCommandLine
}

struct CandlesCommand: NodeCommand {
  static let name = CommandName.candles
  @OptionGroup var line: NodeCommandLine
}

struct OrdersCommand: NodeCommand {
  static let name = CommandName.orders
  @OptionGroup var line: NodeCommandLine
}

struct TradesCommand: NodeCommand {
  static let name = CommandName.trades
  @OptionGroup var line: NodeCommandLine
}

struct LeasesCommand: NodeCommand {
  static let name = CommandName.leases
  @OptionGroup var line: NodeCommandLine
}

struct LeaseCommand: NodeCommand {
  static let name = CommandName.lease
  @OptionGroup var line: NodeCommandLine
}

struct ExtendCommand: NodeCommand {
  static let name = CommandName.extend
  @OptionGroup var line: NodeCommandLine
}

struct EndCommand: NodeCommand {
  static let name = CommandName.end
  @OptionGroup var line: NodeCommandLine
}

struct AccountsCommand: NodeCommand {
  static let name = CommandName.accounts
  @OptionGroup var line: NodeCommandLine
}

struct PayCommand: NodeCommand {
  static let name = CommandName.pay
  @OptionGroup var line: NodeCommandLine
}

struct PaidCommand: NodeCommand {
  static let name = CommandName.paid
  @OptionGroup var line: NodeCommandLine
}

struct ConfirmCommand: NodeCommand {
  static let name = CommandName.confirm
  @OptionGroup var line: NodeCommandLine
}

struct DeclineCommand: NodeCommand {
  static let name = CommandName.decline
  @OptionGroup var line: NodeCommandLine
}

struct CorrectCommand: NodeCommand {
  static let name = CommandName.correct
  @OptionGroup var line: NodeCommandLine
}

struct EarningsCommand: NodeCommand {
  static let name = CommandName.earnings
  @OptionGroup var line: NodeCommandLine
}

struct WhyCommand: NodeCommand {
  static let name = CommandName.why
  @OptionGroup var line: NodeCommandLine
}

struct RecordCommand: NodeCommand {
  static let name = CommandName.record
  @OptionGroup var line: NodeCommandLine
}

struct VerifyCommand: NodeCommand {
  static let name = CommandName.verify
  @OptionGroup var line: NodeCommandLine
}

struct ProofsCommand: NodeCommand {
  static let name = CommandName.proofs
  @OptionGroup var line: NodeCommandLine
}

struct PeersCommand: NodeCommand {
  static let name = CommandName.peers
  @OptionGroup var line: NodeCommandLine
}

struct StatusCommand: NodeCommand {
  static let name = CommandName.status
  @OptionGroup var line: NodeCommandLine
}

struct WatchCommand: NodeCommand {
  static let name = CommandName.watch
  @OptionGroup var line: NodeCommandLine
}

struct ClassesCommand: NodeCommand {
  static let name = CommandName.classes
  @OptionGroup var line: NodeCommandLine
}

struct DevicesCommand: NodeCommand {
  static let name = CommandName.devices
  @OptionGroup var line: NodeCommandLine
}

struct StopCommand: NodeCommand {
  static let name = CommandName.stop
  @OptionGroup var line: NodeCommandLine
}
