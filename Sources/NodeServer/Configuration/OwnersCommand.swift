import Programs

/// Runs a command that the configuration names.
enum OwnersCommand {
  static func output(of command: String, in directory: String, input: String = "") throws -> [UInt8] {
    let script = #"cd "$0" && unset P2PNODE_PASSPHRASE && exec /bin/sh -c "$1""#
    return try Program.output(of: "sh", ["-c", script, directory, command], input: input, within: .seconds(60))
  }
}
