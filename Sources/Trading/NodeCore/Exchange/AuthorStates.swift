import NodeCrypto

/// What each author's entries add up to, by author.
///
/// A state has some hundred bytes and two dozen references, and every operation looks at one. So each state is in an
/// object of its own, where a part of it can be read without copying the rest. Copies of this value share the objects.
/// Only ``change(_:_:)`` changes a state; it first copies an object that is shared.
struct AuthorStates: Sendable {
  /// Holds the state of one author. Others can only read it.
  final class Holder: @unchecked Sendable {
    fileprivate(set) var state: AuthorState

    fileprivate init(_ state: AuthorState) { self.state = state }
  }

  private var holders: [NodeID: Holder] = [:]

  /// The state of an author; nil when no entry of it is known.
  subscript(author: NodeID) -> Holder? { holders[author] }

  /// Changes the state of an author in place; a new author begins with an empty one.
  mutating func change<Result>(_ author: NodeID, _ body: (inout AuthorState) -> Result) -> Result {
    Self.change(&holders[author, default: Holder(AuthorState())], body)
  }

  /// Removes the state of an author, and returns it.
  mutating func remove(_ author: NodeID) -> AuthorState? { holders.removeValue(forKey: author)?.state }

  private static func change<Result>(_ holder: inout Holder, _ body: (inout AuthorState) -> Result) -> Result {
    if !isKnownUniquelyReferenced(&holder) { holder = Holder(holder.state) }
    return body(&holder.state)
  }
}
