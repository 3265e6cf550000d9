import NIOCore
import NIOHTTP1

/// Answers the questions that monitors and chat programs keep asking, so that they do not keep a service awake.
struct StatusAnswers {
  struct Answer {
    let contentType: String
    var body: ByteBuffer
  }

  static let maximumBytes: Int = 1 << 20
  /// The lists of models in the APIs of OpenAI and Ollama.
  private static let modelPaths: Set<String> = ["/v1/models", "/api/tags"]
  /// Ollama's list of the models in memory, which Open WebUI asks for after each list of models.
  private static let loadedModelsPath: String = "/api/ps"

  /// Nil for a service that never sleeps.
  private let probePath: String?
  private var latest: [String: Answer] = [:]

  init(probePath: String?) { self.probePath = probePath }

  /// Whether a request only asks how the service is doing. A person who opens the probe's page wants to use it.
  func covers(_ request: HTTPRequestHead) -> Bool {
    guard let probePath, request.method == .GET || request.method == .HEAD else { return false }
    guard !request.isNavigation, !request.headers.contains(name: "upgrade") else { return false }
    // Each of Ollama's commands begins with this.
    let isHeartbeat = request.method == .HEAD && request.uri == "/"
    return isHeartbeat || [probePath, Self.loadedModelsPath].contains(request.uri)
      || Self.modelPaths.contains(request.uri)
  }

  /// Nil if only a replica can answer.
  func answer(to request: HTTPRequestHead) -> Answer? {
    guard covers(request) else { return nil }
    if request.uri == Self.loadedModelsPath { return Answer(json: #"{"models":[]}"#) }
    if let known = latest[request.uri] { return known }
    guard !Self.modelPaths.contains(request.uri) else { return nil }
    return Answer(json: #"{"status":"asleep"}"#)
  }

  /// An answer without its body yet, if a replica's is worth keeping.
  func recording(_ answer: HTTPResponseHead, to request: HTTPRequestHead) -> Answer? {
    let isPlain = answer.status == .ok && !answer.headers.contains(name: "content-encoding")
    guard covers(request), request.method == .GET, isPlain else { return nil }
    return Answer(contentType: answer.headers.first(name: "content-type") ?? "text/plain", body: ByteBuffer())
  }

  mutating func keep(_ answer: Answer, to request: HTTPRequestHead) { latest[request.uri] = answer }
}

extension StatusAnswers.Answer {
  fileprivate init(json: String) { self.init(contentType: "application/json", body: ByteBuffer(string: json)) }
}
