import NodeAPI
import NodeClient

/// A command that calls one route and prints the answer. Its declaration is all the code it needs.
public struct RouteCommand: Equatable, Sendable {
  /// The node's answer.
  package struct Output {
    /// What `--json` prints.
    package let document: any Encodable
    package let text: () -> String
    package let isSuccess: Bool
  }

  package let request: APIRequest
  /// The events after which `watch` repeats the command; nil for those of the book.
  package let topics: [EventTopic]?
  /// Whether the answer is incomplete while the node is catching up.
  package let showsMarket: Bool
  package let run: @Sendable (any NodeAPIClient, DocumentText) async throws(NodeClientError) -> Output
  /// What a terminal shows in place of an answer that grows with the history.
  package fileprivate(set) var latestRows: LatestRows?

  package typealias LatestRows = @Sendable (any NodeAPIClient, DocumentText) async throws -> String

  fileprivate init<Answer: Codable & Sendable>(
    _ request: APIRequest, topics: [EventTopic]?, showsMarket: Bool, succeeds: @escaping @Sendable (Answer) -> Bool,
    render: @escaping @Sendable (DocumentText, Answer) -> String
  ) {
    self.request = request
    self.topics = topics
    self.showsMarket = showsMarket
    run = { client, text async throws(NodeClientError) in
      let answer: Answer = try await client.answer(to: request)
      return Output(document: answer, text: { render(text, answer) }, isSuccess: succeeds(answer))
    }
  }

  /// Whether two commands make the same request.
  public static func == (left: Self, right: Self) -> Bool { left.request == right.request }
}

extension Command {
  /// Calls a route that takes no body, and prints the answer with `render` or as JSON.
  ///
  /// `succeeds` decides the exit status. `watch` repeats the command after each event of `topics`.
  static func call<Answer: Codable & Sendable>(
    _ route: APIRoute<NoBody, Answer>, _ id: APIRequest.Parameter? = nil, query: APIRequest.Query = [:],
    topics: [EventTopic]? = nil,
    showsMarket: Bool = false, succeeds: @escaping @Sendable (Answer) -> Bool = { _ in true },
    render: @escaping @Sendable (DocumentText, Answer) -> String
  ) -> Command {
    let request = APIRequest(route, id, query: query)
    return .route(RouteCommand(request, topics: topics, showsMarket: showsMarket, succeeds: succeeds, render: render))
  }

  /// The same route's command, of which a terminal shows less unless the query has a limit.
  func abridged(to latestRows: @escaping RouteCommand.LatestRows) -> Command {
    guard case .route(var command) = self, command.request.query["limit"] == nil else { return self }
    command.latestRows = latestRows
    return .route(command)
  }

  /// Sends a document to a route, and prints the answer with `render` or as JSON.
  static func call<Body: Encodable, Answer: Codable & Sendable>(
    _ route: APIRoute<Body, Answer>, _ id: APIRequest.Parameter? = nil, body: Body, showsMarket: Bool = false,
    succeeds: @escaping @Sendable (Answer) -> Bool = { _ in true },
    render: @escaping @Sendable (DocumentText, Answer) -> String
  ) -> Command {
    let request = APIRequest(route, id, body: body)
    return .route(RouteCommand(request, topics: nil, showsMarket: showsMarket, succeeds: succeeds, render: render))
  }
}
