import CommandSupport
import Commands
import NodeAPI
import NodeClient
import NodeConsole

/// Runs the lines that a user types, or those of a script.
struct ConsoleSession: Sendable {
  let interpreter: CommandInterpreter
  /// Notices and completions for the line that is being typed.
  var feed = ConsoleFeed()
  var shell: ConsoleShell?
  var host: ConsoleHost?
  /// Whether a script ends at its first error.
  var stopsOnError: Bool = false
  /// Writes text, without a line break at its end, to a stream. False when that failed, which ends the session.
  let write: @Sendable (Terminal.Stream, String) -> Bool

  /// Runs the lines that a user types, until they quit or the host switches to another node. ^C cancels the running
  /// command.
  ///
  /// - Returns: whether a node answered at the beginning.
  func converse(_ lines: some LineSource) async -> Bool {
    // A host greets the user itself, and can start a node that is not running.
    if host == nil, await !welcome() { return false }
    let node = host?.node
    let typed = feed.typedLines()
    let typing = TypingListener(interpreter: interpreter, feed: feed)
    let listeners = [
      Task { await FillListener(interpreter: interpreter, feed: feed).run() },
      Task { await typing.run(typed) }, Task { await typing.keepPreviewCurrent() },
    ]
    var desk = startDesk()
    defer { for task in listeners + [desk].compactMap(\.self) { task.cancel() } }
    let interrupts = InterruptHandler()
    while let line = await nextLine(lines) {
      let shownDesk = feed.desk
      let result = await interrupts.run {
        defer { if Task.isCancelled { feed.noteInterruption() } }
        return await run(line)
      }
      if feed.desk != shownDesk {
        desk?.cancel()
        desk = startDesk()
      }
      let output = Terminal.wrapped(result.output, for: .output)
      feed.note(outputRows: output.isEmpty ? 0 : output.split(separator: "\n", omittingEmptySubsequences: false).count)
      guard show(result, line: nil) else { return false }
      if result.endsSession || host?.node != node { return true }
    }
    // ^D leaves the cursor behind the prompt.
    _ = write(.output, "")
    return true
  }

  private func startDesk() -> Task<Void, Never>? {
    feed.show(nil)
    guard case .open(let gpuClass) = feed.desk else { return nil }
    return Task { await DeskUpdater(interpreter: interpreter, feed: feed, gpuClass: gpuClass).run() }
  }

  /// Runs a script to its end, or with ``stopsOnError`` to its first error.
  ///
  /// - Returns: whether every line succeeded.
  func runScript(_ lines: some LineSource) async -> Bool {
    var isSuccess = true
    var number = 0
    while let line = await lines.next(prompt: "", completion: CommandCompletion()) {
      number += 1
      let result = await run(line)
      guard show(result, line: number) else { return false }
      isSuccess = isSuccess && result.isSuccess
      if result.endsSession || (stopsOnError && !isSuccess) { break }
    }
    return isSuccess
  }

  private func welcome() async -> Bool {
    do {
      let status = try await interpreter.client.call(API.status)
      guard let text = try? await interpreter.documentText() else { return true }
      let headline = text.headline((try? await interpreter.client.call(API.news)) ?? [])
      return write(.output, ([text.welcome(status)] + [headline].compactMap(\.self)).joined(separator: "\n"))
    } catch {
      _ = write(.error, "error: \(TerminalText.clean(error.description))")
      return false
    }
  }

  /// Gives a line to the shell, the host or the interpreter.
  private func run(_ line: String) async -> CommandResult {
    let words = (try? CommandParser.words(of: line)) ?? []
    let name = words.first?.lowercased() ?? ""
    do {
      if let shell, shell.hasTerminal {
        if line.hasPrefix("!") { return try await shell.run(script: String(line.dropFirst())) }
        if let script = shell.script(forRedirected: line) { return try await shell.run(script: script) }
        if words == ["clear"] { return try await shell.run(script: #"printf '\033[H\033[2J'"#) }
      }
      if let host, host.hasCommand(name) { return try await host.run(words) }
      if let shell, shell.hasCommand(name) { return try await shell.run([name] + words.dropFirst()) }
      if CommandCatalog.command(for: name)?.name == "help" { return try await help(words) }
    } catch {
      return interpreter.failure(problem: .badCommand("\(error)"))
    }
    let result = await interpreter.run(line: line)
    if let host, result.failure != nil, await !isNodeRunning() {
      return .declined("error: the node \(host.node.name) is not running; type start, or use another node")
    }
    return result
  }

  private func isNodeRunning() async -> Bool { (try? await interpreter.client.call(API.status)) != nil }

  private func help(_ words: [String]) async throws -> CommandResult {
    let topic = words.count == 2 ? words[1] : nil
    if let topic, let host, host.hasCommand(topic) {
      return CommandResult(output: host.help(for: topic, colours: interpreter.colours))
    }
    if let topic, let shell, shell.hasCommand(topic) { return try await shell.run([topic, "--help"]) }
    var result = await interpreter.run(words)
    guard let topic else {
      if let host, words.count == 1 { result.output += "\nAlso   " + host.commandNames.joined(separator: ", ") }
      return result
    }
    guard topic.lowercased() == CommandCatalog.allTopics else { return result }
    if let shell, shell.hasTerminal { result.output += "\n\n" + Terminal.wrapped(shell.help, for: .output) }
    if let host {
      result.output += "\n\nFor the whole network:\n" + host.help(for: nil, colours: interpreter.colours)
    }
    return result
  }

  private func show(_ result: CommandResult, line: Int?) -> Bool {
    let isShown = result.output.isEmpty || write(.output, result.output)
    for text in result.warnings + [result.failure].compactMap({ $0 }) {
      let prefix = line.map { "line \($0): " } ?? ""
      // The carets under a wrong word move along with it.
      _ = write(
        .error, prefix + text.replacing(/\n( *\^+\n)/) { "\n\(String(repeating: " ", count: prefix.count))\($0.1)" })
    }
    return isShown
  }

  private func nextLine(_ lines: some LineSource) async -> String? {
    let client = interpreter.client
    async let status = try? client.call(API.status)
    async let orders = try? client.call(API.orders, query: ["state": "open", "limit": ListPage.shownCount])
    async let leases = try? client.call(
      API.leases, query: ["state": LeaseDocument.State.live, "limit": ListPage.shownCount])
    async let network = try? interpreter.network()
    var completion = CommandCompletion(
      gpuClasses: await network?.gpuClasses.map(\.id) ?? [], orders: await orders ?? [],
      leases: await leases ?? [])
    completion.otherCommands = host?.completions ?? [:]
    for name in ConsoleShell.runnable { completion.otherCommands[name] = name == "ssh" ? completion.leases : [] }
    return await lines.next(prompt: prompt(await status), completion: completion)
  }

  /// The prompt, such as `local testnet> `. It shows the node's state only when that needs attention.
  func prompt(_ status: StatusDocument?) -> String {
    let colours = interpreter.colours
    guard let status else {
      return TextStyle.red.apply(to: host.map { "\($0.node.name) stopped" } ?? "no node", colours: colours) + "> "
    }
    let name = TextStyle.bold.apply(to: TerminalText.clean(host?.node.name ?? status.networkName), colours: colours)
    let note = Self.note(about: status).map { " " + TextStyle.yellow.apply(to: "(\($0))", colours: colours) }
    return "\(name)\(note ?? "")> "
  }

  /// A payment that waits for its confirmation is no problem.
  private static func note(about status: StatusDocument) -> String? {
    let problemCount = (status.troubles ?? []).count { status.reminders?.contains($0) != true }
    if problemCount > 0 { return "\(counted(problemCount, "problem")), see status" }
    return switch status.state {
    case .running: status.paused ? "trading paused" : nil
    case .recovering: "waiting for peers"
    case .stopping: "stopping"
    default: "cannot trade, see status"
    }
  }
}
