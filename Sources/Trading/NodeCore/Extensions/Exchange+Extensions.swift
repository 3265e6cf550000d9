import Market
import NodeCrypto

/// How much of a market only a later version can use.
public struct UnknownOrders: Hashable, Sendable {
  /// The live orders that are kept out of the book.
  public var orderCount = 0
  /// The nodes that have such orders, or may have.
  public var ownerCount = 0
}

/// What later versions write. An order that is not fully understood stays out of the book, and nothing is held against
/// its owner because of it.
///
/// | the author has written | this version does not know | until |
/// |---|---|---|
/// | a required field in an order | that order | it has ended |
/// | a required operation | any of its orders | its next checkpoint |
/// | a required field in a checkpoint | any of its orders | a checkpoint without one |
extension Exchange {
  /// Whether this version knows the terms of a live order, and what is taken of it.
  func understands(_ id: OrderID, of author: NodeID) -> Bool {
    guard laterAuthors.contains(author), let holder = authors[author] else { return true }
    return !holder.state.isOpaque && holder.state.orders.live[id]?.hasUnknownTerms != true
  }

  /// Whether it knows that of all live orders of an author. O(1) unless the author uses a later version.
  func understandsAll(of author: NodeID) -> Bool {
    guard laterAuthors.contains(author), let holder = authors[author] else { return true }
    return !holder.state.isOpaque && holder.state.orders.live.ids.allSatisfy { understands($0, of: author) }
  }

  /// Takes all orders of an author out of the book until its next checkpoint.
  mutating func loseSight(of author: NodeID, into changes: inout [Change]) {
    let wasOpaque = authors.change(author) { exchange(&$0.isOpaque, with: true) }
    guard !wasOpaque else { return }
    for id in authors[author]?.state.orders.live.ids.sorted() ?? [] where book.order(id) != nil {
      leave(id)
      changes.append(.notPlaced(id))
    }
  }

  /// O(live orders of the authors who use a later version).
  func unknownOrders(now: Timestamp) -> UnknownOrders {
    var unknown = UnknownOrders()
    for author in laterAuthors where !frozen.contains(author) {
      guard let state = authors[author]?.state else { continue }
      let live = state.orders.live
      let count = live.ids.count { !understands($0, of: author) && live[$0]?.expiry ?? .zero > now }
      unknown.orderCount += count
      if count > 0 || state.isOpaque { unknown.ownerCount += 1 }
    }
    return unknown
  }
}

extension NodeCore {
  /// The orders that only a later version can trade.
  public func unknownOrders(now: Timestamp) -> UnknownOrders { exchange.unknownOrders(now: now) }

  /// Whether a later version may have orders in its book that this one lacks.
  public var hasLaterAuthors: Bool { !exchange.laterAuthors.isEmpty }

  /// Whether this version can continue our feed. It would restate a later version's orders wrongly.
  var understandsOwnFeed: Bool { exchange.understandsAll(of: own) }
}

extension Operation {
  /// Whether it has a part that a reader has to understand, and this version does not.
  var needsLaterVersion: Bool {
    switch self {
    case .place(let body), .amend(_, let body): body.hasUnknownTerms
    case .checkpoint(let part):
      part.items.hasUnknownContent || part.items.orders.contains(where: \.body.hasUnknownTerms)
    case .unknown(let field): field.isRequired
    default: false
    }
  }
}
