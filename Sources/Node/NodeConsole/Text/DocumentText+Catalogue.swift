import NodeAPI

extension DocumentText {
  /// What this version cannot use of the market, a sentence or two for each reason.
  func updateAdvice(for status: StatusDocument) -> [String] {
    var advice: [String] = []
    if let count = status.unknownClasses {
      let classes = count == 1 ? "1 GPU class" : "\(count) GPU classes"
      advice.append("There are orders for \(classes) that this version does not know. Update p2pnode to see them.")
    }
    if let unknown = status.unknownOrders {
      let orders = unknown.orders == 0 ? "the orders" : counted(unknown.orders, "order")
      advice.append(
        "This version cannot read \(orders) from \(counted(unknown.owners, "node")). Update p2pnode to trade with the "
          + "whole market.")
    }
    return advice
  }
}
