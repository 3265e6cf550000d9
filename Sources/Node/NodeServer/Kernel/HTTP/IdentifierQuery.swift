import NodeAPI
import NodeCrypto

/// An id that a request gives in full or by its first digits.
struct IdentifierQuery: Sendable {
  let text: String
  private let what: String
  private let plural: String
  private let prefix: IdentifierPrefix

  /// - Parameter what: the kind of thing, for messages.
  init(_ what: String, plural: String? = nil, _ digits: String) throws {
    self.what = what
    self.plural = plural ?? what + "s"
    text = digits.lowercased()
    guard let prefix = IdentifierPrefix(text) else {
      throw Problem.badRequest(
        "\(what) is \"\(text)\"; allowed: an id, or its first \(IdentifierPrefix.shortest) or more hexadecimal digits")
    }
    self.prefix = prefix
  }

  /// The ids that begin with the digits.
  func range<Tag>() -> ClosedRange<Identifier<Tag>> { prefix.range() }

  func matches<Tag>(_ id: Identifier<Tag>) -> Bool { prefix.matches(id) }

  /// The one id that matches. The candidates may contain duplicates.
  ///
  /// - Parameter hint: where to find such ids, for the message that none was found.
  @discardableResult
  func only<Tag>(among candidates: [Identifier<Tag>], hint: String) throws -> Identifier<Tag> {
    let found = Set(candidates.filter(matches)).sorted()
    guard let first = found.first else { throw Problem.notFound("no \(what) starts with \(text); \(hint)") }
    guard found.count == 1 else { throw ambiguity(among: found) }
    return first
  }

  func ambiguity<Tag>(among found: [Identifier<Tag>]) -> Problem {
    let examples = found.prefix(3).map { $0.short(16) }.joined(separator: ", ")
    return .badRequest("\(found.count) \(plural) start with \(text): \(examples); type more digits")
  }
}
