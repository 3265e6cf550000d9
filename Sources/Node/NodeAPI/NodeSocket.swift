/// Where a node listens for the programs of its machine: Unix sockets in its data directory.
public enum NodeSocket {
  /// The name of the API's socket in the data directory.
  public static let fileName = "node.sock"
  /// The name of the socket for streams to leases. It is no longer than the API's, so that both fit or neither does.
  public static let streamFileName = "pipe.sock"
  /// The longest line before the bytes of a stream, without its end: a question, or an answer with its reason.
  public static let maximumStreamLineBytes = 4096
  /// The longest path in bytes that NIO takes for a socket; Linux itself would take 107.
  public static let maximumPathBytes = 103

  /// The path of the API's socket in `dataDirectory`.
  ///
  /// - Throws: ``NodeSocketError`` when the path is longer than a socket address holds.
  public static func path(inDataDirectory dataDirectory: String) throws(NodeSocketError) -> String {
    try path(of: fileName, in: dataDirectory)
  }

  /// The path of the socket for streams in `dataDirectory`. There a program sends a ``WorkerStream`` as a line, whose
  /// lease may be the first digits of an id, and gets a ``WorkerAnswer`` as a line. After one without an error both
  /// sides send the service's bytes.
  ///
  /// - Throws: ``NodeSocketError`` when the path is longer than a socket address holds.
  public static func streamPath(inDataDirectory dataDirectory: String) throws(NodeSocketError) -> String {
    try path(of: streamFileName, in: dataDirectory)
  }

  private static func path(of name: String, in dataDirectory: String) throws(NodeSocketError) -> String {
    let path = dataDirectory.hasSuffix("/") ? dataDirectory + name : dataDirectory + "/" + name
    guard path.utf8.count <= maximumPathBytes else { throw .tooLong(path: path, byteCount: path.utf8.count) }
    return path
  }
}

/// Why a data directory cannot hold a socket.
public enum NodeSocketError: Error, Equatable, Sendable, CustomStringConvertible {
  /// The path does not fit a socket address.
  case tooLong(path: String, byteCount: Int)

  /// The path, its length and the limit.
  public var description: String {
    switch self {
    case .tooLong(let path, let byteCount):
      "the socket path \(path) is too long: it has \(byteCount) bytes, "
        + "and the limit is \(NodeSocket.maximumPathBytes). "
        + "Choose a data directory with a shorter path"
    }
  }
}
