import NodeAPI

extension DocumentText {
  static func updateAdvice(unknownClasses count: Int) -> String {
    let classes = count == 1 ? "1 GPU class" : "\(count) GPU classes"
    return "There are orders for \(classes) that this version does not know. Update p2pnode to see them."
  }
}
