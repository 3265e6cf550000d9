/// Why a stream to a service of a lease was not opened. The text goes to the program that has asked for it.
enum StreamError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The other side closed before it had said what it must say first.
  case closed
  /// The other side has said too little for too long.
  case silent(seconds: Int64)
  /// What the other side says first is longer than allowed.
  case tooLong(maximum: Int)
  /// What the other side says first has no meaning.
  case unreadable(String)
  /// The provider's node does not let this node in, for a reason of its own.
  case refused(String)
  /// No address of the provider's node answers.
  case unreachable([String])
  /// A relay lacks the capacity for the stream.
  case notRelayed(String)
  /// No stream can be opened although this node is online. The text has the cause and what helps.
  case noPath(String)
  /// The worker of this machine does not answer.
  case noWorker(String)

  var description: String {
    switch self {
    case .closed: "the other side closed the connection without answering"
    case .silent(let seconds): "the other side did not answer within \(seconds) s"
    case .tooLong(let maximum): "the other side sent more than \(maximum) bytes instead of a short message"
    case .unreadable(let why): "the other side sent an unreadable message: \(why)"
    case .refused(let reason), .notRelayed(let reason), .noPath(let reason): reason
    case .unreachable(let reasons):
      reasons.isEmpty
        ? "no address of the other node is known" : "could not reach the other node: \(reasons.joined(separator: "; "))"
    case .noWorker(let why): "the provider's worker does not answer: \(why)"
    }
  }
}
