import GRDB

/// Why the store cannot do what it was asked to, and what helps.
public enum StoreError: Error, Equatable, CustomStringConvertible {
  /// There is no room left on the disk.
  case full(path: String)
  /// The file cannot be written.
  case readOnly(path: String, why: String)
  /// The disk fails to read or write.
  case failing(path: String, why: String)
  /// The file is damaged.
  case corrupt(path: String, why: String)
  /// The store belongs to another network or node.
  case foreign(path: String, what: String, found: String, expected: String)
  /// A later version of the program has opened the store.
  case laterVersion(path: String)
  /// Anything else that keeps it from working.
  case unusable(path: String, why: String)

  init(_ error: any Error, path: String) {
    guard let error = error as? DatabaseError else {
      self = error is RowDecodingError ? .corrupt(path: path, why: "\(error)") : .unusable(path: path, why: "\(error)")
      return
    }
    let why = error.message ?? "SQLite error \(error.extendedResultCode.rawValue)"
    switch error.resultCode {
    case .SQLITE_FULL: self = .full(path: path)
    case .SQLITE_READONLY, .SQLITE_PERM, .SQLITE_CANTOPEN: self = .readOnly(path: path, why: why)
    case .SQLITE_IOERR: self = .failing(path: path, why: why)
    case .SQLITE_CORRUPT, .SQLITE_NOTADB: self = .corrupt(path: path, why: why)
    default: self = .unusable(path: path, why: why)
    }
  }

  public var description: String {
    switch self {
    case .full(let path): "the disk that holds \(path) is full; free some space"
    case .readOnly(let path, let why): "cannot write \(path) (\(why)); check its owner, permissions and disk"
    case .failing(let path, let why):
      "the disk that holds \(path) is failing (\(why)); check the disk and the system log, and restart the node once "
        + "it is fixed"
    case .corrupt(let path, let why):
      "\(path) is damaged (\(why)). Move it elsewhere and restart the node, which then downloads all feeds, including "
        + "your own, from its peers"
    case .foreign(let path, let what, let found, let expected):
      "\(path) belongs to \(what) \(found), but this is \(what) \(expected). Use another --data directory or, if this "
        + "is the right one, move the file elsewhere and restart the node"
    case .laterVersion(let path):
      "\(path) belongs to a later version of p2pnode, and was not changed. Install that version again"
    case .unusable(let path, let why): "\(path): \(why)"
    }
  }
}
