/// The result of a command line: text for the two output streams, and whether the command succeeded.
struct CommandResult: Equatable, Sendable {
  /// Text for standard output, without a line break at its end.
  var output = ""
  /// Text for standard error: what went wrong, and where in the line.
  var failure: String?
  /// What looks like a mistake in what was done all the same: lines for standard error.
  var warnings: [String] = []
  /// Whether the command succeeded. Verifying an invalid receipt has output but no success.
  var isSuccess = true
  /// Whether the session ends here.
  var endsSession = false

  /// The result of a command that did nothing, with the reason.
  static func declined(_ reason: String) -> Self { Self(failure: reason, isSuccess: false) }
}
