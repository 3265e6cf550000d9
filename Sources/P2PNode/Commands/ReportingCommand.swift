import ArgumentParser
import NodeAPI
import NodeClient

/// A command whose errors are shown as the console shows them.
protocol ReportingCommand: AsyncParsableCommand {
  /// Whether `--json` was given.
  var json: Bool { get }

  func perform() async throws
}

extension ReportingCommand {
  var json: Bool { false }

  func run() async throws {
    do { try await perform() } catch let exit as ExitCode { throw exit } catch {
      let detail = "\(error)".replacing("\n", with: " ")
      let local = ProblemDocument(type: "urn:p2pnode:failed", title: "The command failed", status: 400, detail: detail)
      if json { try Terminal.put((error as? NodeClientError)?.problem ?? local) }
      throw Terminal.report(detail)
    }
  }

  func show(_ document: some Encodable, asJSON: Bool, _ text: String) throws {
    let output = asJSON ? try NodeJSON.text(document, layout: .pretty) : Terminal.wrapped(text, for: .output)
    try CommandResult(output: output).finish()
  }
}

/// `--json`.
struct OutputOption: ParsableArguments {
  @Flag(name: .customLong("json"), help: "Print exactly one JSON document.")
  var isJSON = false

  /// Prints the document or the text.
  func put(_ document: some Encodable, text: String) throws {
    try Terminal.put(isJSON ? NodeJSON.text(document, layout: .pretty) : text, to: .output)
  }

  /// Prints an error, with `--json` also as a document, and returns the exit code to throw.
  func report(_ problem: ProblemDocument) throws -> ExitCode {
    if isJSON { try Terminal.put(problem) }
    return Terminal.report(problem.detail)
  }

  func report(_ error: any Error, kind: String, title: String, status: Int) throws -> ExitCode {
    try report(ProblemDocument(type: "urn:p2pnode:\(kind)", title: title, status: status, detail: "\(error)"))
  }
}

extension Terminal {
  /// Prints the document that `--json` gives for an error.
  static func put(_ problem: ProblemDocument) throws { try put(NodeJSON.text(problem, layout: .pretty), to: .output) }

  /// Prints an error, and returns the exit code to throw.
  static func report(_ message: String, status: ExitCode = .failure) -> ExitCode {
    write("error: \(TerminalText.clean(message))", to: .error)
    return status
  }
}
