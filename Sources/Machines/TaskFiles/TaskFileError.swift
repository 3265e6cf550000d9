import Market

/// What is wrong with a task or a template, in words for its author.
package struct TaskFileError: Error, CustomStringConvertible {
  package let description: String

  init(_ description: String) { self.description = description }

  init(_ name: String, is value: String, allowed: String) {
    description = InvalidValue(name, value, allowed: allowed).description
  }
}
