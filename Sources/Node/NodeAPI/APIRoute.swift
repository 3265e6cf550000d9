/// The node's routes. Each is declared in the file of its documents, and the server, the client and the permissions
/// of API tokens all follow that declaration.
public enum API {
  /// An HTTP method.
  public enum Method: String, Sendable {
    case get = "GET"
    case post = "POST"
    case put = "PUT"
    case patch = "PATCH"
    case delete = "DELETE"
  }

  /// On the Unix socket, this header names the API token of a request in the place of its secret. A job uses it, so
  /// that it outlives a change of the secret.
  public static let tokenNameHeader: String = "P2PNode-Token"

  /// Who may use a route.
  public enum Access: Sendable {
    /// Only the node's owner.
    case owner
    /// The owner, and anyone who has an API token.
    case token
  }

  /// What a route needs of a node that rests.
  public enum Need: Comparable, Sendable {
    /// It does not wake the node.
    case nothing
    /// It wakes the node, and does not wait.
    case peers
    /// It waits until the node has caught up with the book.
    case book
    /// It also waits for the trades behind the spot index.
    case prices
  }
}

/// A route, with the types of its request body and its answer.
public struct APIRoute<Body, Answer>: Sendable {
  /// The HTTP method.
  public let method: API.Method
  /// The path behind `/v1/`, with at most one parameter, as in `orders/:id`.
  public let path: String
  /// Who may use it.
  public let access: API.Access
  /// What happens when a request is repeated. Every route that changes something has to state it.
  public let repetition: Repetition
  /// What it needs of a node that rests. Unless that is stated, `GET` needs nothing, and other methods need peers.
  public let need: API.Need
  /// What it needs if the request has `scope=all`.
  public let needOfAll: API.Need

  init(
    _ method: API.Method, _ path: String, access: API.Access = .owner, repetition: Repetition = .harmless,
    need: API.Need? = nil, needOfAll: API.Need? = nil
  ) {
    self.method = method
    self.path = path
    self.access = access
    self.repetition = repetition
    self.need = need ?? (method == .get ? .nothing : .peers)
    self.needOfAll = needOfAll ?? self.need
  }

  /// The same route, for a client whose query selects one type of document.
  func answering<Document>(_ type: Document.Type) -> APIRoute<Body, Document> where Answer == RawContent {
    APIRoute<Body, Document>(method, path, access: access, repetition: repetition, need: need, needOfAll: needOfAll)
  }
}

/// Marks a route that takes no body.
public enum NoBody: Sendable {}

/// Marks a body or an answer that is not one type of JSON document.
public enum RawContent: Sendable {}
