import HTTPTypes
import Hummingbird
import Market
import NodeAPI
import NodeCore

/// An error of the API, answered as a problem document (RFC 9457).
struct Problem: Error {
  var status: HTTPResponse.Status
  /// The kind: the last part of the problem's type.
  var kind: String
  var title: String
  var detail: String
  /// Further headers of the response.
  var headers: HTTPFields = [:]
  /// Whether the request may still take effect, so that its idempotency key has to stay taken.
  var mayTakeEffect = false
  /// The progress of a node that refuses the request until it has caught up.
  var catchUp: CatchUpDocument?
}

extension Problem {
  static func notFound(_ detail: String) -> Problem {
    Problem(status: .notFound, kind: "not-found", title: "Not found", detail: detail)
  }

  static func badRequest(_ detail: String) -> Problem {
    Problem(status: .badRequest, kind: "bad-request", title: "Invalid request", detail: detail)
  }

  static var tooManyListeners: Problem {
    Problem(
      status: .serviceUnavailable, kind: "busy", title: "Too many event streams",
      detail: "the limit of \(EventHub.maximumListeners) open event streams is reached; close one first")
  }

  static var unauthorized: Problem {
    Problem(
      status: .unauthorized, kind: "unauthorized", title: "The token is missing or wrong",
      detail:
        "send the current token in an Authorization: Bearer header, or use the link from `p2pnode dashboard`. The "
        + "token changes each time the node starts",
      headers: [.wwwAuthenticate: "Bearer"])
  }

  static func forbidden(_ detail: String) -> Problem {
    Problem(status: .forbidden, kind: "forbidden", title: "The request's host or origin is not allowed", detail: detail)
  }

  static func notNow(_ title: String, _ detail: String) -> Problem {
    Problem(status: .conflict, kind: "not-now", title: title, detail: detail)
  }

  static func notStoredYet(_ what: String) -> Problem {
    var problem = notNow(
      "The disk is slow or full", "\(what) is signed and takes effect as soon as it is written to disk")
    problem.mayTakeEffect = true
    return problem
  }

  static var keyReused: Problem {
    Problem(
      status: .unprocessableContent, kind: "idempotency", title: "The idempotency key is already in use",
      detail: "this Idempotency-Key was already used for a different request; use a new key")
  }

  static var interrupted: Problem {
    Problem(
      status: .conflict, kind: "interrupted", title: "The first attempt was interrupted",
      detail: "the first attempt may have taken effect, so it was not repeated; check before you make a new request")
  }

  static func contentType(of request: Request) -> Problem {
    Problem(
      status: .unsupportedMediaType, kind: "content-type", title: "The body is not JSON",
      detail: "Content-Type is \"\(request.headers[.contentType] ?? "")\"; allowed: application/json")
  }

  static func badOrder(_ detail: String) -> Problem {
    Problem(status: .unprocessableContent, kind: "bad-order", title: "The order was rejected", detail: detail)
  }

  init(_ refusal: CommandRefusal) {
    switch refusal {
    case .order, .tooManyOrders, .newcomer, .wouldTake: self = .badOrder(refusal.description)
    case .policy:
      self.init(
        status: .unprocessableContent, kind: "policy", title: "The offer violates this node's policy",
        detail: refusal.description)
    case .machineUnavailable, .maintenance:
      self.init(
        status: .unprocessableContent, kind: "policy", title: "The machine cannot deliver the offer",
        detail: refusal.description)
    case .suspended: self = .notNow("The offer is suspended", refusal.description)
    case .paused: self = .notNow("Trading is paused", refusal.description)
    case .alreadyTraded, .fewerThanTraded, .partlyTaken, .otherHours:
      self.init(status: .conflict, kind: "traded", title: "The order has already traded", detail: refusal.description)
    case .noSuchOrder: self = .notFound(refusal.description)
    case .notWriting, .waiting:
      self.init(
        status: .serviceUnavailable, kind: "not-writing", title: "The node cannot make changes right now",
        detail: refusal.description)
    case .badHandover: self = .badRequest(refusal.description)
    case .staleHandover, .stillOpen:
      self = .notNow("The key cannot be rotated right now", refusal.description)
    case .storeFailing, .notDurableYet:
      self.init(
        status: HTTPResponse.Status(code: 507, reasonPhrase: "Insufficient Storage"), kind: "store",
        title: "The node cannot write to its database", detail: refusal.description)
    }
    if case .notDurableYet = refusal { mayTakeEffect = true }
  }

  func response(to request: Request) throws -> Response {
    var document = ProblemDocument(type: "urn:p2pnode:\(kind)", title: title, status: status.code, detail: detail)
    document.catchUp = catchUp
    var response = try Response.json(document, status: status)
    response.headers[.contentType] = "application/problem+json"
    response.headers.append(contentsOf: headers)
    // The client would read a body after an answer to HEAD as the next answer.
    return request.method == .head ? response.createHeadResponse() : response
  }
}

/// An error that a route can throw in place of its problem.
protocol ProblemConvertible: Error {
  var problem: Problem { get }
}

extension CommandRefusal: ProblemConvertible {
  var problem: Problem { Problem(self) }
}

extension OrderError: ProblemConvertible {
  var problem: Problem { .badOrder(description) }
}

/// Turns every error that a route throws into a problem document.
struct ProblemMiddleware<Context: RequestContext>: RouterMiddleware {
  func handle(
    _ request: Request, context: Context, next: (Request, Context) async throws -> Response
  ) async throws -> Response {
    do {
      return try await next(request, context)
    } catch let problem as Problem {
      return try problem.response(to: request)
    } catch let error as any ProblemConvertible {
      return try error.problem.response(to: request)
    } catch let error as any HTTPResponseError {
      let problem = Problem(
        status: error.status, kind: "http", title: error.status.reasonPhrase,
        detail: "\(request.method) \(request.uri.path): \(error.status.reasonPhrase)")
      return try problem.response(to: request)
    } catch {
      context.logger.error("a request failed", metadata: ["error": "\(error)"])
      let problem = Problem(
        status: .internalServerError, kind: "internal", title: "Internal error", detail: "\(error)")
      return try problem.response(to: request)
    }
  }
}
