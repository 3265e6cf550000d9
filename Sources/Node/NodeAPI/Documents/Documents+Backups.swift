import Market

/// The latest backup of a node.
public struct BackupDocument: Codable, Hashable, Sendable {
  /// When it was made; nil if there is none.
  public var timeMs: Timestamp?
  /// Its file.
  public var path: String?

  /// A backup, or without arguments the lack of one.
  public init(timeMs: Timestamp? = nil, path: String? = nil) {
    self.timeMs = timeMs
    self.path = path
  }
}

/// What is still open after a restore, in sentences.
public struct RestoreDocument: Codable, Hashable, Sendable {
  /// What other nodes have yet to return.
  public var awaited: [String] = []
  /// What the owner has to do.
  public var toDo: [String] = []

  /// A restore that is complete.
  public init() {}
}
