import Market

/// Something that a person has written is not allowed.
package struct ValueError: Error, Equatable, CustomStringConvertible {
  package let name, value, allowed: String

  package init(_ name: String, _ value: some StringProtocol, allowed: String) {
    (self.name, self.value, self.allowed) = (name, String(value), allowed)
  }

  package var description: String { "\(name) is \"\(value.excerpt)\"; allowed: \(allowed)" }
}
