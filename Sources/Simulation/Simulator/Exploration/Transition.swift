/// One thing that can happen next in an explored market.
public enum Transition: Hashable, Sendable, CustomStringConvertible {
  /// A node's oldest pending entry becomes durable.
  case commit(Int)
  /// A node receives an author's entry with the given sequence.
  case deliver(Int, author: Int, sequence: Int)
  /// A node's clock moves to the next moment.
  case advance(Int)
  /// A node crashes. Its pending entries become durable or not, and some of its last own entries may be lost.
  case crash(Int, keepsWrites: Bool, lost: Int)
  /// A crashed node starts again.
  case start(Int)

  public var description: String {
    switch self {
    case .commit(let node): "\(node) commits"
    case .deliver(let node, let author, let sequence): "\(node) gets \(author):\(sequence)"
    case .advance(let node): "\(node)'s clock moves on"
    case .crash(let node, let keeps, let lost):
      "\(node) dies\(keeps ? " with its writes on the disk" : "")\(lost > 0 ? ", the last \(lost) own entries lost" : "")"
    case .start(let node): "\(node) starts"
    }
  }
}

extension Transition {
  /// Whether it is a fault, which need not happen.
  var isFault: Bool {
    if case .crash = self { true } else { false }
  }
}
