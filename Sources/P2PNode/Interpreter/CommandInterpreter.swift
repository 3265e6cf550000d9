import Foundation
import Hardware
import Market
import NodeAPI
import NodeClient
import NodeConsole
import Synchronization

/// Runs command lines on a node and renders the answers, for the console, for scripts and for single commands.
final class CommandInterpreter: Sendable {
  /// How results are printed.
  enum Format: Equatable, Sendable {
    /// Text for people.
    case text(colours: Bool)
    /// One JSON document for each command.
    case json(NodeJSON.Layout)
  }

  /// How long a node may take to stop.
  static let stopDeadline = Duration.seconds(60)

  let client: any NodeAPIClient
  let format: Format
  private let calendar: LocalCalendar
  /// The screen for `watch`; nil without a terminal.
  let screen: (any LiveScreen)?
  private let readsStandardInput: Bool
  /// How long a new bid is waited for that has trades under way; nil answers at once.
  let patience: Duration?
  let pollInterval: Duration
  /// Asks a person whether to do something that looks like a mistake; nil where nobody can answer.
  let question: (@Sendable (String) async -> Bool)?
  private let clock: @Sendable () -> Timestamp
  /// Reads this machine's GPUs.
  let probe: @Sendable () async -> HardwareReport
  /// The command that opens a shell in a lease.
  let login: @Sendable (LeaseDocument) -> String
  /// The terminal's columns; nil without one.
  let width: @Sendable () -> Int?
  /// The network, which never changes, after the first request for it.
  private let knownNetwork = Mutex<NetworkDocument?>(nil)

  /// An interpreter of lines for `client`'s node.
  ///
  /// - Parameters:
  ///   - screen: the screen for `watch`; nil without a terminal.
  ///   - readsStandardInput: whether `verify -` may read standard input; false when the commands come from there.
  ///   - patience: how long a new bid is waited for that has trades under way; nil answers at once.
  ///   - pollInterval: the pause between two looks at a node that is stopping or trading.
  ///   - question: asks a person whether to do something that looks like a mistake; nil where nobody can answer.
  ///   - clock: the present time.
  ///   - probe: reads this machine's GPUs.
  ///   - login: the command that opens a shell in a lease.
  ///   - width: the terminal's columns; nil without one.
  init(
    client: any NodeAPIClient, format: Format, calendar: LocalCalendar = LocalCalendar(),
    screen: (any LiveScreen)? = nil, readsStandardInput: Bool = false, patience: Duration? = nil,
    pollInterval: Duration = .milliseconds(50), question: (@Sendable (String) async -> Bool)? = nil,
    clock: @escaping @Sendable () -> Timestamp = CommandInterpreter.systemClock,
    probe: @escaping @Sendable () async -> HardwareReport = { await HardwareProbe.read() },
    login: @escaping @Sendable (LeaseDocument) -> String = { "p2pnode ssh \($0.name)" },
    width: @escaping @Sendable () -> Int? = { nil }
  ) {
    self.client = client
    self.format = format
    self.calendar = calendar
    self.screen = screen
    self.readsStandardInput = readsStandardInput
    self.patience = patience
    self.pollInterval = pollInterval
    self.question = question
    self.clock = clock
    self.probe = probe
    self.login = login
    self.width = width
  }

  /// The system's clock.
  static func systemClock() -> Timestamp {
    Timestamp(milliseconds: Int64((Date().timeIntervalSince1970 * 1000).rounded(.down)))
  }

  var now: Timestamp { clock() }

  var colours: Bool { format == .text(colours: true) }

  /// Runs one line of a console or script; an empty line or a comment does nothing.
  func run(line: String) async -> CommandResult {
    do {
      let words = try CommandParser.words(of: line)
      return words.isEmpty ? CommandResult() : await run(words)
    } catch {
      return failure(error)
    }
  }

  /// Runs the command in `words`, which are not empty.
  func run(_ words: [String]) async -> CommandResult {
    do throws(CommandFailure) {
      return try await perform(try await parse(words), words: words)
    } catch {
      return failure(error)
    }
  }

  /// Runs a command that was parsed from `words`.
  func run(_ command: Command, words: [String]) async -> CommandResult {
    do throws(CommandFailure) {
      return try await perform(command, words: words)
    } catch {
      return failure(error)
    }
  }

  private func failure(_ error: CommandFailure) -> CommandResult {
    switch error {
    case .line(let error): failure(error)
    case .node(let error): failure(error.problem)
    case .file(let error):
      failure(kind: "bad-file", title: "Could not read the file", status: 400, detail: error.description)
    case .hardware(let error):
      failure(
        kind: "hardware", title: "The offer does not match this machine", status: 400, detail: error.description)
    }
  }

  /// The network, asked for once.
  func network() async throws(NodeClientError) -> NetworkDocument {
    if let network = knownNetwork.withLock({ $0 }) { return network }
    let network = try await client.call(API.network)
    knownNetwork.withLock { $0 = network }
    return network
  }

  private func parse(_ words: [String]) async throws(CommandFailure) -> Command {
    var gpuClasses: [String] = []
    var currency = ""
    if CommandCatalog.needsNetwork(toParse: words) {
      let network = try await ask { () async throws(NodeClientError) in try await self.network() }
      gpuClasses = network.gpuClasses.map(\.id)
      currency = network.currency
    }
    let parser = CommandParser(gpuClasses: gpuClasses, currency: currency, now: clock(), calendar: calendar)
    do { return try parser.parse(words) } catch { throw .line(error) }
  }

  private func perform(_ command: Command, words: [String]) async throws(CommandFailure) -> CommandResult {
    switch command {
    case .route(let command): try await onNode(command, perform)
    case .order(let command): try await perform(command)
    case .market(let command): try await onNode(command, perform)
    case .lease(let command): try await onNode(command, perform)
    case .standing(let command): try await onNode(command, perform)
    case .money(let command): try await onNode(command, perform)
    case .portfolio(let command): try await onNode(command, perform)
    case .invoices(let command): try await onNode(command, perform)
    case .inspection(let command): try await onNode(command, perform)
    case .verify(let file): try await verify(file)
    case .devices: await devices()
    case .watch(let watched): await watch(watched, words: Array(words.dropFirst()))
    case .help(let name): help(name)
    case .stop: try await stop()
    case .quit: CommandResult(endsSession: true)
    }
  }

  private func perform(_ command: RouteCommand, _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    let output = try await command.run(client, text)
    var result = show(output.document) { _ in output.text() }
    result.isSuccess = output.isSuccess
    return result
  }

  /// Runs an action that needs the node, and hands it the renderer for the node's documents.
  func onNode<Input>(
    _ input: Input, _ action: (Input, DocumentText) async throws(NodeClientError) -> CommandResult
  ) async throws(CommandFailure) -> CommandResult {
    try await ask { () async throws(NodeClientError) in
      try await action(input, try await self.documentText())
    }
  }

  /// Makes requests, and turns their errors into one of the command.
  func ask<Answer>(
    _ requests: () async throws(NodeClientError) -> Answer
  ) async throws(CommandFailure) -> Answer {
    do { return try await requests() } catch { throw .node(error) }
  }

  func documentText() async throws(NodeClientError) -> DocumentText {
    DocumentText(network: try await network(), now: clock(), calendar: calendar, colours: colours, width: width())
  }

  private func help(_ name: String?) -> CommandResult {
    guard let name else {
      let documents = CommandCatalog.commands.map { CommandDocument($0) }
      return show(documents) { _ in DocumentText.help(colours: colours, width: width()) }
    }
    let command = CommandCatalog[name]
    return show([CommandDocument(command)]) { _ in DocumentText.help(command, colours: colours) }
  }

  private func verify(_ path: String) async throws(CommandFailure) -> CommandResult {
    var verdicts: [ReceiptVerdict]
    do { verdicts = try ReceiptFile.check(path, readsStandardInput: readsStandardInput) } catch { throw .file(error) }
    await noteHandovers(&verdicts)
    var result = show(verdicts) { DocumentText.verdicts($0, time: offlineTime, colours: colours) }
    result.isSuccess = verdicts.allSatisfy(\.valid)
    return result
  }

  /// Shows a list of receipts.
  func receipts(_ receipts: [ReceiptDocument], scope: ListScope) -> CommandResult {
    show(receipts) { DocumentText.receipts($0, scope: scope, time: offlineTime, colours: colours, width: width()) }
  }

  private var offlineTime: TimeText { TimeText(calendar: calendar, now: clock(), showsSeconds: true) }

  /// Asks the node to stop, and returns when it no longer answers.
  private func stop() async throws(CommandFailure) -> CommandResult {
    let leases = (try? await client.leases()) ?? []
    let orders = (try? await client.call(API.orders)) ?? []
    // The question already mentions the leases.
    let left = DocumentText.leftBehind(orders: orders, leases: question == nil ? leases : [])
    let dependent = DocumentText.leftBehind(orders: [], leases: leases)
    if let question, !dependent.isEmpty, await !question(dependent.joined(separator: "\n") + " Stop the node anyway?") {
      return CommandResult(failure: "The node was not stopped.", isSuccess: false)
    }
    do { try await client.stopAndWait(pause: pollInterval, limit: Self.stopDeadline) } catch { throw .node(error) }
    return show(StateDocument(state: "stopped")) { _ in (["The node has stopped."] + left).joined(separator: "\n") }
  }

  func show<Document: Encodable>(_ document: Document, _ text: (Document) -> String) -> CommandResult {
    switch format {
    case .text: CommandResult(output: TextWrap.wrapped(text(document), to: width()))
    case .json(let layout): CommandResult(output: Self.json(document, layout))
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
  private func failure(_ error: CommandError) -> CommandResult {
    let result = failure(
      kind: "bad-command", title: "The command was not understood", status: 400, detail: error.description)
    guard case .text = format, error.words.count > 1 else { return result }
    var pointed = result
    pointed.failure = error.pointer + "\n" + (result.failure ?? "")
    return pointed
  }

  /// The result of a command that failed in the client, not in the node.
  func failure(kind: String, title: String, status: Int, detail: String) -> CommandResult {
    failure(ProblemDocument(type: "urn:p2pnode:\(kind)", title: title, status: status, detail: detail))
  }

  func failure(_ problem: ProblemDocument) -> CommandResult {
    let isColoured = colours && Terminal.showsColours(.error)
    let label = TextStyle.red.apply(to: "error:", colours: isColoured)
    var result = CommandResult(failure: "\(label) \(TerminalText.clean(problem.detail))", isSuccess: false)
    if case .json(let layout) = format { result.output = Self.json(problem, layout) }
    return result
  }
}

/// Why a command did not succeed.
enum CommandFailure: Error {
  case line(CommandError)
  case node(NodeClientError)
  case file(ReceiptFileReadError)
  case hardware(HardwareOfferError)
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

/// The answer of `stop --json`.
private struct StateDocument: Encodable {
  let state: String
}
