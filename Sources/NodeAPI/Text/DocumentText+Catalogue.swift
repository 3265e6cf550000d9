extension DocumentText {
  /// The market at a glance, followed by a note if orders are missing because their GPU classes are unknown.
  public func summary(_ classes: [BookSummaryDocument], unknownClasses: Int?) -> String {
    guard let unknownClasses else { return summary(classes) }
    return summary(classes) + "\n" + style(Self.updateAdvice(unknownClasses: unknownClasses), .yellow)
  }

  static func updateAdvice(unknownClasses count: Int) -> String {
    let classes = count == 1 ? "1 GPU class" : "\(count) GPU classes"
    return "There are orders for \(classes) that this version does not know. Update p2pnode to see them."
  }
}
