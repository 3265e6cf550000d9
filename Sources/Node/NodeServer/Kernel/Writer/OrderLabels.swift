import NodeCrypto
import Store
import Synchronization

/// The labels of our orders. Each is stored in the commit of the entry that places its order.
final class OrderLabels: Sendable {
  private struct State {
    var labels: [OrderID: OrderLabel] = [:]
    var replacements: [OrderID: [OrderID]] = [:]
  }

  private let state: Mutex<State> = Mutex(State())

  subscript(order: OrderID) -> OrderLabel? { state.withLock { $0.labels[order] } }

  /// All orders that have a label.
  var orders: [OrderID] { state.withLock { Array($0.labels.keys) } }

  func note(_ label: OrderLabel, of order: OrderID) {
    state.withLock { state in
      state.labels[order] = label
      if let original = label.original { state.replacements[original, default: []].append(order) }
    }
  }

  /// The offers that the node has placed for the hours of one with a label.
  func replacements(of original: OrderID) -> [OrderID] { state.withLock { $0.replacements[original] ?? [] } }

  /// The label for an offer that takes the place of another.
  func label(replacing order: OrderID) -> OrderLabel? {
    self[order].map { OrderLabel(token: $0.token, tag: $0.tag, original: $0.original ?? order) }
  }
}

extension OrderLabel {
  /// The label of the present request's user, with a tag that it has named. Nil for the owner without a tag.
  static func ofCaller(tag: String?) throws(Problem) -> OrderLabel? {
    if let tag, tag.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9._-]{0,63}/) == nil {
      throw .badRequest("tag is \"\(tag.excerpt)\"; allowed: up to 64 letters, digits, dots, hyphens and underscores")
    }
    return tag == nil && Caller.token == nil ? nil : OrderLabel(token: Caller.token, tag: tag)
  }

  /// Whether this label, taken as a filter, selects an order. Without a tag, it selects all orders of its token.
  func selects(_ other: OrderLabel?) -> Bool { token == other?.token && (tag == nil || tag == other?.tag) }
}
