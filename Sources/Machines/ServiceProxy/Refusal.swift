import NIOCore
import NIOHTTP1

/// An error that the proxy reports itself, in the form that OpenAI's clients read.
enum Refusal: String {
  case badRequest = "bad_request"
  case invalidKey = "invalid_api_key"
  case foreignSite = "foreign_site"
  case otherUser = "other_user"
  case foreignLogin = "foreign_login"
  case tooLarge = "request_too_large"
  case timedOut = "request_timeout"
  case overloaded
  case noReplica = "no_replica"
  case replicaFailed = "replica_failed"

  /// How long a refused client may keep sending. Closing earlier could reset the connection before it reads the refusal.
  static let linger: TimeAmount = .seconds(2)

  var status: HTTPResponseStatus {
    switch self {
    case .badRequest: .badRequest
    case .invalidKey: .unauthorized
    case .foreignSite, .otherUser, .foreignLogin: .forbidden
    case .tooLarge: .payloadTooLarge
    case .timedOut: .requestTimeout
    case .overloaded, .noReplica: .serviceUnavailable
    case .replicaFailed: .badGateway
    }
  }

  var json: String {
    let type = status.code < 500 ? "invalid_request_error" : "server_error"
    return #"{"error":{"message":"\#(message)","type":"\#(type)","code":"\#(rawValue)"}}"#
  }

  private var message: String {
    switch self {
    case .badRequest: "The request is not valid HTTP."
    case .invalidKey: "Send the service's key in the header Authorization: Bearer KEY, or as a browser's password."
    case .foreignSite: "This port answers only programs and pages on this computer."
    case .otherUser: "This port answers only the user who has opened it."
    case .foreignLogin: "A browser's login is valid only for the service's own pages."
    case .tooLarge: "The request is too large."
    case .timedOut: "The request took too long to arrive."
    case .overloaded: "The service has too many requests. Try again shortly."
    case .noReplica: "No replica is ready. Try again shortly."
    case .replicaFailed: "The connection to the replica was lost before the answer was complete."
    }
  }
}
