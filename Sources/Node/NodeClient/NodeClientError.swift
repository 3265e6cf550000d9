import NodeAPI

/// Why a request to a node gave no answer.
public enum NodeClientError: Error, Equatable, Sendable {
  /// There is no such data directory.
  case noDataDirectory(path: String)
  /// Nothing answers in the data directory.
  case noNode(dataDirectory: String)
  /// The data directory's path leaves no room for the socket's name.
  case socket(NodeSocketError)
  /// The socket belongs to another user.
  case notPermitted(path: String)
  /// The node refused the request, with a reason.
  case problem(ProblemDocument)
  /// The node did not answer in time.
  case timeout(request: String, seconds: Int64)
  /// The node cannot reach a lease, with its reason.
  case noStream(lease: String, reason: String)
  /// The request was cancelled, for example by ^C.
  case cancelled(request: String)
  /// The node went away before it had answered.
  case connectionLost(request: String, reason: String)
  /// The answer is not one of this API.
  case unexpectedAnswer(request: String, reason: String)
}

extension NodeClientError: CustomStringConvertible {
  /// What went wrong, and what to do.
  public var description: String {
    switch self {
    case .noDataDirectory(let path):
      "\(path) does not exist; to create a node, join a market: p2pnode join INVITATION --data \(path.shellWord)"
    case .noNode(let directory):
      "no node is running at \(directory); start one: p2pnode run --data \(directory.shellWord)"
    case .socket(let error): error.description
    case .notPermitted(let path):
      "the socket \(path) belongs to another user; run this command as the user who started the node"
    case .problem(let problem): problem.detail
    case .timeout(let request, let seconds):
      "\(request): the node did not answer within \(seconds) s\(Self.doubt(request))"
    case .noStream(let lease, let reason): "cannot connect to lease \(lease): \(reason)"
    case .cancelled(let request): "\(request): interrupted\(Self.doubt(request))"
    case .connectionLost(let request, let reason):
      "\(request): lost the connection to the node before it answered (\(reason))\(Self.doubt(request))"
    case .unexpectedAnswer(let request, let reason): "\(request): unexpected response from the node: \(reason)"
    }
  }

  /// A warning for a request that may have changed something although it was not answered.
  private static func doubt(_ request: String) -> String {
    let harmless = [LeaseStream.request, "POST /v1/quote", "POST /v1/purchases/plan", "POST /v1/verify"]
    return request.hasPrefix("GET ") || harmless.contains(request)
      ? "" : "; the request may still have taken effect, so check (for example with `orders`) before you retry"
  }
}

extension NodeClientError {
  /// The node's progress, if it refused the request because it is catching up. Nothing was bought then.
  public var catchUp: CatchUpDocument? { if case .problem(let problem) = self { problem.catchUp } else { nil } }

  /// The error as a problem document: the node's own, or one that says why the node was not reached.
  public var problem: ProblemDocument {
    let (kind, title, status): (String, String, Int) =
      switch self {
      case .problem(let problem): (problem.type, problem.title, problem.status)
      case .noDataDirectory, .noNode, .connectionLost: ("urn:p2pnode:no-node", "The node is not responding", 503)
      case .noStream: ("urn:p2pnode:no-stream", "No connection to the lease", 502)
      case .socket, .notPermitted: ("urn:p2pnode:no-access", "The node cannot be reached", 403)
      case .timeout, .cancelled: ("urn:p2pnode:timeout", "The request timed out", 504)
      case .unexpectedAnswer: ("urn:p2pnode:bad-answer", "Unexpected response", 502)
      }
    var document = ProblemDocument(type: kind, title: title, status: status, detail: description)
    document.catchUp = catchUp
    return document
  }
}
