import ArgumentParser

/// The result of a command line: text for the two output streams, and whether the command succeeded.
package struct CommandResult: Equatable, Sendable {
  /// Text for standard output, without a line break at its end.
  package var output = ""
  /// Text for standard error: what went wrong, and where in the line.
  package var failure: String?
  /// Lines for standard error about a command that succeeded, but may not have done what the user meant.
  package var warnings: [String] = []
  /// Whether the command succeeded. Verifying an invalid receipt has output but no success.
  package var isSuccess = true
  /// Whether the session ends here.
  package var endsSession = false

  package init(output: String = "", failure: String? = nil, isSuccess: Bool = true, endsSession: Bool = false) {
    self.output = output
    self.failure = failure
    self.isSuccess = isSuccess
    self.endsSession = endsSession
  }

  /// The result of a command that did nothing, with the reason.
  package static func declined(_ reason: String) -> Self { Self(failure: reason, isSuccess: false) }
}

extension CommandResult {
  /// Prints the result; a failure ends the process with exit status 1.
  package func finish() throws {
    let isShown = output.isEmpty || Terminal.show(output, to: .output)
    for text in warnings + [failure].compactMap({ $0 }) { Terminal.write(text, to: .error) }
    guard isSuccess, isShown else { throw ExitCode.failure }
  }
}
