import Programs

/// Runs a command that the configuration names.
enum OwnersCommand {
  /// - Parameter environment: further variables. They are never part of the command's text.
  static func output(
    of command: String, in directory: String, input: String = "", environment: [String: String] = [:],
    within limit: Duration = .seconds(60)
  ) throws -> [UInt8] {
    let script = #"cd "$0" && unset P2PNODE_PASSPHRASE && exec env "$@""#
    let variables = environment.map { "\($0.key)=\($0.value)" }
    let arguments = ["-c", script, directory] + variables + ["/bin/sh", "-c", command]
    return try Program.output(of: "sh", arguments, input: Array(input.utf8), within: limit)
  }
}
