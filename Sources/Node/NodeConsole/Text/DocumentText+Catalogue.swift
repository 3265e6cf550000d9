import NodeAPI

extension DocumentText {
  private static func updateAdvice(unknownClasses count: Int) -> String {
    let classes = count == 1 ? "1 GPU class" : "\(count) GPU classes"
    return "There are orders for \(classes) that this version does not know. Update p2pnode to see them."
  }

  /// What this version cannot use of the market, a sentence or two for each reason.
  func updateAdvice(for status: StatusDocument) -> [String] {
    var advice = status.unknownClasses.map { [Self.updateAdvice(unknownClasses: $0)] } ?? []
    if let unknown = status.unknownOrders {
      let orders = unknown.orders == 0 ? "the orders" : counted(unknown.orders, "order")
      advice.append(
        "This version cannot read \(orders) from \(counted(unknown.owners, "node")). Update p2pnode to trade with the "
          + "whole market.")
    }
    return advice
  }
}
