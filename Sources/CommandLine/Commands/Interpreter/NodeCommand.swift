import ArgumentParser
import CommandSupport
import NodeAPI
import NodeConsole

/// A command that does one thing on a running node. Its words are those of a line of the console, and
/// ``CommandInterpreter`` runs them.
package protocol NodeCommand: AsyncParsableCommand, AccessDeclaring {
  static var declaration: any CommandDeclaration { get }
  var line: NodeCommandLine { get }
  /// Words to insert between the command's name and the typed ones.
  var beginning: [String] { get }
  /// Whether the user has agreed in advance to whatever the command would ask.
  var isConfirmed: Bool { get }
}

/// The words of a command and the options that all these commands have.
package struct NodeCommandLine: ParsableArguments {
  @Argument(help: ArgumentHelp("The rest of the line, as in the console.", valueName: "word"))
  package var words: [String] = []

  @OptionGroup package var data: DataOption
  @OptionGroup var output: OutputOption

  package init() {}

  /// How results are printed.
  package var format: CommandInterpreter.Format {
    output.isJSON ? .json(.pretty) : .text(colours: Terminal.showsColours(.output))
  }
}

extension NodeCommand {
  /// How long `bid` waits for the providers' answers, which mostly come within a second.
  private static var answerTimeout: Duration { .seconds(10) }

  package var beginning: [String] { [] }
  package var isConfirmed: Bool { false }
  /// These only call the API, where each route is the owner's unless it says otherwise.
  package var access: CommandAccess { Self.declaration.isForMembers ? .member : .token }

  package static var configuration: CommandConfiguration {
    CommandConfiguration(
      commandName: declaration.name, abstract: declaration.summary,
      usage: "p2pnode \(declaration.usage) [--data <dir>] [--json]",
      discussion: declaration.details, aliases: declaration.aliases)
  }

  package func run() async throws {
    do { try await startNodeIfNeeded() } catch { throw Terminal.report("\(error)") }
    var interpreter = CommandInterpreter(
      line.data.client, in: line.data.directory, format: line.format, mayAsk: !line.output.isJSON && !isConfirmed)
    interpreter.readsStandardInput = true
    interpreter.answerTimeout = Self.answerTimeout
    if Terminal.width == nil {
      interpreter.screen = PipedScreen()
      if Self.declaration.name == "watch", line.output.isJSON { interpreter.format = .json(.singleLine) }
    }
    let result = await interpreter.run([Self.declaration.name] + beginning + words)
    try result.finish()
  }

  private func startNodeIfNeeded() async throws {
    let node = BackgroundNode(directory: line.data.directory)
    switch Self.declaration.name {
    case "bid", "extend", "end": try await node.ensureReadyToBuy()
    // A renter who comes back after a reboot begins with this command.
    case "leases" where Terminal.isInteractive && !line.output.isJSON: try await node.ensureRunning()
    default: break
    }
  }

  /// The words after the command's name.
  private var words: [String] {
    guard Self.declaration.splitsShellArguments else { return line.words }
    return line.words.flatMap { $0.split(whereSeparator: \.isWhitespace).map(String.init) }
  }
}

/// The subcommand of a declared command that has no flags of its own.
struct DeclaredCommand<Declaration: CommandDeclaration>: NodeCommand {
  static var declaration: any CommandDeclaration { Declaration() }
  @OptionGroup var line: NodeCommandLine
}

extension CommandDeclaration {
  /// The subcommand of `p2pnode` that runs this command.
  package var subcommand: any ParsableCommand.Type { asks ? AskingCommand<Self>.self : DeclaredCommand<Self>.self }
}

/// The flags of the commands that place an order.
struct TicketOptions: ParsableArguments {
  @Flag(name: [.short, .long], help: "Do not ask. Without a terminal, nothing is asked.")
  var yes: Bool = false

  @Flag(help: "Show the ticket, and place nothing.")
  var dryRun: Bool = false

  var words: [String] { dryRun ? ["--dry-run"] : [] }
}

/// `p2pnode offer`, which has flags of its own.
package struct OfferCommand: NodeCommand {
  package static let declaration = CommandCatalog["offer"]
  @Flag(help: "Read from this machine what it offers, as the word from-hardware at the line's beginning does.")
  var fromHardware = false
  @OptionGroup var ticket: TicketOptions
  @OptionGroup package var line: NodeCommandLine

  package init() {}

  package var beginning: [String] { ticket.words + (fromHardware ? [HardwareOffer.word] : []) }
  package var isConfirmed: Bool { ticket.yes }
}

/// `p2pnode bid`, which has flags of its own.
package struct BidCommand: NodeCommand {
  package static let declaration: any CommandDeclaration = CommandCatalog["bid"]
  @OptionGroup var ticket: TicketOptions
  @OptionGroup package var line: NodeCommandLine

  package init() {}

  package var beginning: [String] { ticket.words }
  package var isConfirmed: Bool { ticket.yes }
}

/// The subcommand of a declared command that asks before it acts.
struct AskingCommand<Declaration: CommandDeclaration>: NodeCommand {
  static var declaration: any CommandDeclaration { Declaration() }

  @Flag(name: [.short, .long], help: "Do not ask. Without a terminal, nothing is asked.")
  var yes: Bool = false

  @OptionGroup var line: NodeCommandLine

  var isConfirmed: Bool { yes }
}

/// `p2pnode standing`, which has a flag of its own.
package struct StandingCommand: NodeCommand {
  package static let declaration = CommandCatalog["standing"]

  @Flag(help: "Show what would be offered now, and earned in the last week. Change nothing.")
  var dryRun = false

  @OptionGroup package var line: NodeCommandLine

  package init() {}

  package var beginning: [String] { dryRun ? [StandingLine.dryRun] : [] }
}
