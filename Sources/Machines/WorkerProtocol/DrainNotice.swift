import Market

/// The time that a lease can ask for before a drain ends it, so that a server can finish its requests.
public enum DrainNotice {
  /// The variable in a lease's setup that asks for it.
  public static let variable = "P2PNODE_DRAIN_NOTICE"
  /// How long the lease continues after its ``NoticeFile/draining``.
  public static let duration: TimeSpan = 60_000
}
