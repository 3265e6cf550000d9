import NodeAPI

extension DocumentText {
  /// The market at a glance, followed by a note if orders are missing because their GPU classes are unknown.
  public func summary(_ classes: [BookSummaryDocument], unknownClasses: Int?) -> String {
    guard let unknownClasses else { return summary(classes) }
    let advice = style(Self.updateAdvice(unknownClasses: unknownClasses), .yellow)
    let hasKnownOrders = classes.contains { $0.offers + $0.bids + ($0.staleOffers ?? 0) + ($0.staleBids ?? 0) > 0 }
    return hasKnownOrders ? summary(classes) + "\n" + advice : advice
  }

  static func updateAdvice(unknownClasses count: Int) -> String {
    let classes = count == 1 ? "1 GPU class" : "\(count) GPU classes"
    return "There are orders for \(classes) that this version does not know. Update p2pnode to see them."
  }
}
