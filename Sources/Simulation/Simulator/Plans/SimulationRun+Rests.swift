import Market
import NodeCore

/// Nodes that rest and wake.
extension SimulationRun {
  /// Every node knows the address of the first, which is therefore a server and never rests.
  func rest(_ node: VirtualNode, for span: TimeSpan, calling callee: VirtualNode?) {
    guard node.index > 0, node.isListening else { return }
    network.tell("\(node.index) is to rest for \(span) ms")
    for order in node.ask({ core in core.book.orders(ownedBy: core.own) }) { node.command(.cancel(order.order.id)) }
    if let callee { node.post(.leasesOpen(with: [callee.nodeID])) }
    keepResting(node, until: network.elapsed + span)
  }

  func endRest(of node: VirtualNode) {
    node.post(.leasesOpen(with: []))
    node.post(.wake)
    node.post(.fetchPrices)
  }

  /// Asks whatever the node is doing, also while a command is waking it. The core has to refuse where that is not safe.
  private func keepResting(_ node: VirtualNode, until end: TimeSpan) {
    guard !isOver, network.elapsed < end else { return endRest(of: node) }
    node.post(.rest)
    let pause = TimeSpan.random(in: 1...1000, using: &network.nodeChance)
    network.schedule(after: pause) { [unowned self, unowned node] in keepResting(node, until: end) }
  }
}
