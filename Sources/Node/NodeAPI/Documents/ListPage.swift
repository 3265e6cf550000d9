/// The length of one answer's part of a list that only grows, of trades or receipts.
public enum ListPage {
  /// The limit when a request names none.
  public static let defaultLimit = 1_000
  /// The highest limit that a request may name.
  public static let maximumLimit = 10_000
}
