import Market
import NodeCore
import Simulator

extension VirtualNetwork {
  /// Runs while a node reprices its dearest order every five seconds, so that its feed grows.
  @discardableResult
  func run(for milliseconds: TimeSpan, keepingBusy node: VirtualNode, until isDone: () -> Bool = { false }) -> Bool {
    for step in 0..<milliseconds / 5000 {
      let orders = node.core.map { $0.book.orders(ownedBy: node.nodeID).map(\.order) } ?? []
      if let order = orders.max(by: { $0.body.price < $1.body.price }) {
        let dollars = Double(order.body.price.micros) / 1e6 + (step.isMultiple(of: 2) ? 0.01 : -0.01)
        node.command(.amend(order.id, order.body.priced(dollars)))
      }
      if run(for: 5000, until: isDone) { return true }
    }
    return false
  }
}
