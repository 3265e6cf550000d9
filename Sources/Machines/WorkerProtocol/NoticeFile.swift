/// A file that appears in a container to tell its programs that the lease is about to end.
public enum NoticeFile: String, Sendable {
  case draining, interrupted

  /// Where the container sees it.
  public var path: String { "/run/p2pnode/lease/\(rawValue)" }
}
