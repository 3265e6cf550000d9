import ArgumentParser
import NodeAPI
import NodeClient

/// A command whose errors are shown as the console shows them.
package protocol ReportingCommand: AsyncParsableCommand {
  /// Whether `--json` was given.
  var json: Bool { get }

  func perform() async throws
}

extension ReportingCommand {
  package var json: Bool { false }

  package func run() async throws {
    do { try await perform() } catch let exit as ExitCode { throw exit } catch {
      let detail = "\(error)".replacing("\n", with: " ")
      let local = ProblemDocument(type: "urn:p2pnode:failed", title: "The command failed", status: 400, detail: detail)
      if json { try Terminal.put((error as? NodeClientError)?.problem ?? local) }
      throw Terminal.report(detail)
    }
  }

  package func show(_ document: some Encodable, asJSON: Bool, _ text: String) throws {
    let output = asJSON ? try NodeJSON.text(document, layout: .pretty) : Terminal.wrapped(text, for: .output)
    try CommandResult(output: output).finish()
  }
}

/// `--json`.
package struct OutputOption: ParsableArguments {
  @Flag(name: .customLong("json"), help: "Print exactly one JSON document.")
  package var isJSON = false

  package init() {}

  /// Prints the document or the text.
  package func put(_ document: some Encodable, text: String) throws {
    try Terminal.put(isJSON ? NodeJSON.text(document, layout: .pretty) : text, to: .output)
  }

  /// Prints an error, with `--json` also as a document, and returns the exit code to throw.
  package func report(_ problem: ProblemDocument) throws -> ExitCode {
    if isJSON { try Terminal.put(problem) }
    return Terminal.report(problem.detail)
  }

  package func report(_ error: any Error, kind: String, title: String, status: Int) throws -> ExitCode {
    try report(ProblemDocument(type: "urn:p2pnode:\(kind)", title: title, status: status, detail: "\(error)"))
  }
}

extension Terminal {
  /// Prints the document that `--json` gives for an error.
  package static func put(_ problem: ProblemDocument) throws {
    try put(NodeJSON.text(problem, layout: .pretty), to: .output)
  }

  /// Prints an error, and returns the exit code to throw.
  package static func report(_ message: String, status: ExitCode = .failure) -> ExitCode {
    write("error: \(TerminalText.clean(message))", to: .error)
    return status
  }
}
