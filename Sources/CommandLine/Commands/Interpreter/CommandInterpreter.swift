import CommandSupport
import Foundation
import Hardware
import Market
import NodeAPI
import NodeClient
import NodeConsole
import NodeFiles
import Renting
import Synchronization

/// Runs command lines on a node and renders the answers, for the console, for scripts and for single commands.
package struct CommandInterpreter: Sendable {
  /// How results are printed.
  package enum Format: Equatable, Sendable {
    /// Text for people.
    case text(colours: Bool)
    /// One JSON document for each command.
    case json(NodeJSON.Layout)
  }

  private final class NetworkCache: Sendable {
    let document = Mutex<NetworkDocument?>(nil)
  }

  /// How long a node may take to stop.
  static let stopDeadline = Duration.seconds(60)

  package let client: any NodeAPIClient
  var format: Format
  var calendar = LocalCalendar()
  /// The screen for `watch`; nil without a terminal.
  var screen: (any LiveScreen)?
  /// Whether `verify -` may read standard input; false when the commands come from there.
  var readsStandardInput = false
  /// How long to wait for a new bid's trades; nil answers at once.
  var answerTimeout: Duration?
  /// The pause between two requests to a node that is stopping, or ending a lease.
  var pollInterval = Duration.milliseconds(50)
  /// Asks a person whether to do something that looks like a mistake; nil where nobody can answer.
  var question: (@Sendable (String) async -> Bool)?
  /// Whether an order is only shown, and not placed.
  var isDryRun: Bool = false
  /// Opens or closes the desk; nil outside a console on a terminal.
  package var desk: (@Sendable (DeskCommand) -> Void)?
  package var clock: @Sendable () -> Timestamp = { SystemClock.now }
  /// Reads this machine's GPUs.
  var probe: @Sendable () async -> HardwareReport = { await HardwareProbe.read() }
  /// The command that opens a shell in a lease.
  package var login: @Sendable (LeaseDocument) -> String = { "p2pnode ssh \($0.name)" }
  /// The node's directory, in which its workspaces are; nil if the node is elsewhere.
  var directory: DataDirectory?
  /// The terminal's columns; nil without one.
  var width: @Sendable () -> Int? = { nil }
  /// The network, which never changes, after the first request for it.
  private let knownNetwork = NetworkCache()

  package var now: Timestamp { clock() }

  package var colours: Bool { format == .text(colours: true) }

  /// Runs one line of a console or script; an empty line or a comment does nothing.
  package func run(line: String) async -> CommandResult {
    do {
      let words = try CommandParser.words(of: line)
      return words.isEmpty ? CommandResult() : await run(words)
    } catch {
      return failure(error)
    }
  }

  /// Runs the command in `words`, which are not empty.
  package func run(_ words: [String]) async -> CommandResult {
    let (interpreter, words) = applyingFlags(in: words)
    do {
      return try await interpreter.perform(try await parse(words), words: words)
    } catch {
      return interpreter.failure(error)
    }
  }

  /// The interpreter for a line with the flags of the shell, and the line without them.
  func applyingFlags(in words: [String]) -> (interpreter: CommandInterpreter, words: [String]) {
    let isOrder = ["bid", "offer"].contains(CommandCatalog.command(for: words[0])?.name)
    var interpreter = self
    var rest = [words[0]]
    for word in words.dropFirst() {
      switch word {
      case "--yes": interpreter.question = nil
      case "--dry-run" where isOrder: interpreter.isDryRun = true
      case "--json":
        if case .text = format { interpreter.format = .json(.pretty) }
        interpreter.question = nil
      default: rest.append(word)
      }
    }
    return (interpreter, rest)
  }

  /// The result of a command that has thrown an error.
  package func failure(_ error: any Error) -> CommandResult {
    switch error {
    case let error as CommandError: failure(inLine: error)
    case let error as NodeClientError: failure(problem: error.problem)
    case is HardwareOfferError:
      failure(kind: "hardware", title: "The offer does not match this machine", status: 400, detail: "\(error)")
    // Only `verify` throws other errors.
    default: failure(kind: "bad-file", title: "Could not read the file", status: 400, detail: "\(error)")
    }
  }

  /// The network, asked for once.
  package func network() async throws(NodeClientError) -> NetworkDocument {
    if let network = knownNetwork.document.withLock({ $0 }) { return network }
    let network = try await client.call(API.network)
    knownNetwork.document.withLock { $0 = network }
    return network
  }

  func parse(_ words: [String]) async throws -> Command {
    let network = CommandCatalog.needsNetwork(toParse: words) ? try await network() : nil
    let catalogue = network?.gpuClasses ?? []
    var parser = CommandParser(
      gpuClasses: catalogue.map(\.id), currency: network?.currency ?? "", now: now, calendar: calendar)
    parser.catalogue = catalogue
    do {
      return try parser.parse(words)
    } catch {
      guard case .ambiguous = error.reason, let books = try? await client.call(API.bookSummaries) else { throw error }
      // A bid can name every class of a model, so offers say more.
      parser.tradedClasses = Set(books.filter { $0.offers > 0 }.map(\.gpuClass))
      if let command = try? parser.parse(words) { return command }
      parser.tradedClasses = Set(books.filter { $0.offers + $0.bids > 0 }.map(\.gpuClass))
      return try parser.parse(words)
    }
  }

  /// Runs a command that was parsed from `words`.
  func perform(_ command: Command, words: [String]) async throws -> CommandResult {
    switch command {
    case .route(let command): try await perform(command, documentText())
    case .order(let command): try await perform(command)
    case .market(let command): try await perform(command, documentText())
    case .desk(let command): try await perform(command, documentText())
    case .lease(let command): try await perform(command, documentText())
    case .standing(let command): try await perform(command, documentText())
    case .money(let command): try await perform(command, documentText())
    case .portfolio(let command): try await perform(command, documentText())
    case .invoices(let command): try await perform(command, documentText())
    case .inspection(let command): try await perform(command, documentText())
    case .verify(let file): try await verify(file)
    case .devices: await devices()
    case .watch(let watched): await watch(watched, words: Array(words.dropFirst()))
    case .help(let name): help(name)
    case .stop: try await stop()
    case .quit: CommandResult(endsSession: true)
    }
  }

  private func perform(_ command: RouteCommand, _ text: DocumentText) async throws -> CommandResult {
    guard command.showsMarket else { return try await perform(command, text, status: nil) }
    return try await showMarket { try await perform(command, text, status: $0) }
  }

  private func perform(_ command: RouteCommand, _ text: DocumentText, status: StatusDocument?) async throws
    -> CommandResult
  {
    var text = text
    text.unknownPeriods = status?.unknownPeriods ?? []
    let result: CommandResult
    if isOnTerminal, let latestRows = command.latestRows {
      result = show(try await latestRows(client, text)) { $0 }
    } else {
      let output = try await command.run(client, text)
      result = show(output.document, isSuccess: output.isSuccess) { _ in output.text() }
    }
    let gaps = [
      status?.catchUp.map { "the node is \($0.summary), so this may be incomplete" },
      status?.clockTrouble.map { "this may be incomplete: \($0)" },
    ]
    return result.with(labelled(gaps.compactMap(\.self)))
  }

  package func documentText() async throws(NodeClientError) -> DocumentText {
    DocumentText(network: try await network(), now: clock(), calendar: calendar, colours: colours, width: width())
  }

  private func help(_ name: String?) -> CommandResult {
    let text = HelpText(colours: colours, width: width())
    if let command = name.flatMap(CommandCatalog.command(for:)) {
      return show([CommandDocument(command)]) { _ in text.explanation(of: command) }
    }
    let topics = CommandCatalog.topics.filter { name == nil || name == CommandCatalog.allTopics || name == $0.name }
    let documents = topics.flatMap { $0.commands }.map { CommandDocument($0) }
    return show(documents) { _ in name == nil ? text.brief : text.list(topics) }
  }

  private func verify(_ path: String) async throws -> CommandResult {
    var verdicts = try ReceiptFile.check(path, readsStandardInput: readsStandardInput)
    let skipped = try ReceiptFile.skippedNames(in: path)
    let warnings = labelled(skipped.isEmpty ? [] : ["Skipped, so verify them one by one: \(skipped.excerpt)"])
    guard !verdicts.isEmpty else {
      let detail = "\(path) has no receipts or proofs to verify"
      return failure(kind: "failed", title: "Nothing was verified", status: 400, detail: detail).with(warnings)
    }
    await noteHandovers(&verdicts)
    let areValid = verdicts.allSatisfy(\.valid)
    return show(verdicts, isSuccess: areValid) { DocumentText.verdicts($0, time: offlineTime, colours: colours) }.with(
      warnings)
  }

  /// Shows a list of receipts.
  package func receipts(_ receipts: [ReceiptDocument], scope: ListScope) -> CommandResult {
    show(receipts) { receiptsText($0, scope: scope) }
  }

  func receiptsText(_ receipts: [ReceiptDocument], scope: ListScope) -> String {
    DocumentText.receipts(receipts, scope: scope, time: offlineTime, colours: colours, width: width())
  }

  private var offlineTime: TimeText { TimeText(calendar: calendar, now: clock(), showsSeconds: true) }

  /// Asks the node to stop, and returns when it no longer answers.
  private func stop() async throws -> CommandResult {
    var orders: [OrderDocument] = []
    var dependent: [String]
    do {
      orders = try await client.call(API.orders, query: ["state": "open"])
      let leases = try await client.call(API.rentals, query: ["state": LeaseDocument.State.live]).map(\.current)
      let workspaces = try await client.call(API.workspaces)
      let services = try await client.call(API.services).services
      dependent = DocumentText.leftBehind(orders: [], leases: leases, workspaces: workspaces, services: services)
    } catch {
      if case .noNode = error { throw error }
      dependent = [TerminalText.clean("Leases, workspaces or services may depend on the node: \(error)")]
    }
    // The question already mentions what depends on the node.
    let left = DocumentText.leftBehind(orders: orders, leases: []) + (question == nil ? dependent : [])
    if let question, !dependent.isEmpty, await !question(dependent.joined(separator: "\n") + " Stop the node anyway?") {
      return .declined("The node was not stopped.")
    }
    try await client.stopAndWait(pause: pollInterval, limit: Self.stopDeadline)
    return show(["state": "stopped"]) { _ in (["The node has stopped."] + left).joined(separator: "\n") }
  }

  package func show<Document: Encodable>(_ document: Document, isSuccess: Bool = true, _ text: (Document) -> String)
    -> CommandResult
  {
    switch format {
    case .text: CommandResult(output: TextWrap.wrapped(text(document), to: width()), isSuccess: isSuccess)
    case .json(let layout): CommandResult(output: Self.json(document, layout), isSuccess: isSuccess)
    }
  }

  private static func json(_ document: some Encodable, _ layout: NodeJSON.Layout) -> String {
    do {
      return try NodeJSON.text(document, layout: layout)
    } catch {
      preconditionFailure("a document does not encode: \(error)")
    }
  }

  /// The result for a line that was not understood.
  private func failure(inLine error: CommandError) -> CommandResult {
    var result = failure(problem: .badCommand(error.description))
    guard case .text = format, error.words.count > 1 else { return result }
    result.failure = error.pointer + "\n" + (result.failure ?? "")
    return result
  }

  /// The result of a command that failed in the client, not in the node.
  package func failure(kind: String, title: String, status: Int, detail: String) -> CommandResult {
    failure(problem: ProblemDocument(type: "urn:p2pnode:\(kind)", title: title, status: status, detail: detail))
  }

  package func failure(problem: ProblemDocument) -> CommandResult {
    let isColoured = colours && Terminal.showsColours(.error)
    let label = TextStyle.red.apply(to: "error:", colours: isColoured)
    var result = CommandResult(failure: "\(label) \(TerminalText.clean(problem.detail))", isSuccess: false)
    if case .json(let layout) = format { result.output = Self.json(problem, layout) }
    return result
  }
}

extension CommandInterpreter {
  /// An interpreter that neither asks questions nor fits its output to a terminal.
  package init(_ client: NodeClient, format: Format) { self.init(client: client, format: format) }

  /// An interpreter for the node in a directory, which uses this process's terminal if it has one.
  package init(_ client: NodeClient, in directory: DataDirectory, format: Format, mayAsk: Bool) {
    self.init(
      client: client, format: format, screen: Terminal.isInteractive ? TerminalScreen() : nil,
      question: Terminal.isInteractive && mayAsk ? TerminalQuestion.ask : nil, login: SSHHosts.login(by: directory),
      directory: directory, width: { Terminal.width })
  }
}

extension ProblemDocument {
  package static func badCommand(_ detail: String) -> Self {
    Self(type: "urn:p2pnode:bad-command", title: "The command was not understood", status: 400, detail: detail)
  }
}

/// A command as `help --json` prints it.
private struct CommandDocument: Encodable {
  let command: String
  let usage: String
  let summary: String

  init(_ declaration: any CommandDeclaration) {
    command = declaration.name
    usage = declaration.usage
    summary = declaration.summary
  }
}
