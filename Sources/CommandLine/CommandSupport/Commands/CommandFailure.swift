import Market

/// Why a command or a job cannot continue, in words for the user.
package struct CommandFailure: Error, CustomStringConvertible {
  package let description: String
  /// Whether the task or its files have caused it, so that neither waiting nor another machine would help.
  package private(set) var isRentersFault = false

  package init(_ description: String) { self.description = description }

  package init(_ name: String, is value: String, allowed: String) {
    description = InvalidValue(name, value, allowed: allowed).description
  }

  package static func rentersFault(_ description: String) -> CommandFailure {
    var error = CommandFailure(description)
    error.isRentersFault = true
    return error
  }
}
