import Hummingbird
import NodeAPI

/// Wakes a resting node for the requests that need the market.
protocol RequestWaker: Sendable {
  /// Runs `respond` once the node has what the request needs, and keeps it awake meanwhile.
  ///
  /// - Throws: a problem if waking takes longer than `limit`.
  func respond(needing need: API.Need, waitingAtMost limit: Duration, _ respond: () async throws -> Response)
    async throws -> Response
}

extension Routes.Entry {
  /// Clients give up after 30 s, of which a bid may need 20 for its deposit.
  static let longestChangeWait: Duration = .seconds(8)
  /// The page gives up on a read after 20 s.
  private static let longestReadWait: Duration = .seconds(18)

  func need(of request: Request) -> API.Need {
    request.uri.queryParameters["scope"] == "all" ? needOfAll : need
  }

  var longestWait: Duration { method == .get ? Self.longestReadWait : Self.longestChangeWait }
}
