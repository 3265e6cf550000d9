import Market

/// What a feature has to tell the owner.
struct Findings: Sendable {
  typealias Event = (notice: Notice, time: Timestamp)

  var events: [Event] = []
  var problems: [Notice] = []
  var isMachineSelling = true
}

protocol NoticeSource: Sendable {
  /// All present problems, and at least the events that `board` has not announced. Nil while the node is starting.
  func findings(unknownTo board: NoticeBoard, now: Timestamp) async -> Findings?
}
