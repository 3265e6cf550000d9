/// The latest backup of a node.
public struct BackupDocument: Codable, Hashable, Sendable {
  /// When it was made; nil if there is none.
  public var timeMs: Int64?
  /// Its file.
  public var path: String?

  /// A backup, or without arguments the lack of one.
  public init(timeMs: Int64? = nil, path: String? = nil) {
    self.timeMs = timeMs
    self.path = path
  }
}
