import NodeAPI

/// Why a command or a job cannot continue, in words for the user.
struct CommandFailure: Error, CustomStringConvertible {
  let description: String
  /// Whether the task or its files have caused it, so that neither waiting nor another machine would help.
  private(set) var isRentersFault = false

  init(_ description: String) { self.description = description }

  init(_ name: String, is value: String, allowed: String) {
    description = ValueError(name, value, allowed: allowed).description
  }

  static func rentersFault(_ description: String) -> CommandFailure {
    var error = CommandFailure(description)
    error.isRentersFault = true
    return error
  }
}
