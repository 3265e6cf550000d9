/// The length of one answer's part of a list that only grows, of trades or receipts.
public enum ListPage {
  /// The limit when a request names none.
  public static let defaultLimit = 1_000
  /// How many a terminal shows unless it is asked for more.
  public static let shownCount: Int = 50
  /// What follows a list that is cut there.
  public static let moreNote: String = "Only the latest are shown. For more, add: last COUNT"
  /// The highest limit that a request may name.
  public static let maximumLimit = 10_000
}

/// Whose orders, trades or receipts a list shows.
public enum ListScope: String, Codable, Sendable {
  /// Only this node's.
  case mine
  /// Everything the node knows.
  case all
}
