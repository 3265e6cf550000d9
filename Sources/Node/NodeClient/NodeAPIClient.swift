import NodeAPI

/// A connection to a node. Use it with the routes in ``API``, as in `client.call(API.lease, id)`.
public protocol NodeAPIClient: Sendable {
  /// The bytes of the answer to a request. An answer that is no success is thrown as an error.
  func send(_ request: APIRequest) async throws(NodeClientError) -> [UInt8]
  /// Calls `body` with each event of `topics` after the one with the id `last`, limited to one class if it is named.
  /// Returns when the node ends the stream.
  func events(
    _ topics: [EventTopic], gpuClass: String?, after last: String?, _ body: @Sendable (NodeEvent) async -> Void
  ) async throws(NodeClientError)
}

extension NodeAPIClient {
  /// Calls a route that takes no body. `id` is the value of its path's parameter.
  public func call<Answer: Decodable>(
    _ route: APIRoute<NoBody, Answer>, _ id: APIRequest.Parameter? = nil, query: APIRequest.Query = [:]
  ) async throws(NodeClientError) -> Answer {
    try await answer(to: APIRequest(route, id, query: query))
  }

  /// Sends a document to a route.
  public func call<Body: Encodable, Answer: Decodable>(
    _ route: APIRoute<Body, Answer>, _ id: APIRequest.Parameter? = nil, body: Body
  ) async throws(NodeClientError) -> Answer {
    try await answer(to: APIRequest(route, id, body: body))
  }

  /// Calls a route that answers with a log or a file.
  public func text(
    _ route: APIRoute<NoBody, RawContent>, _ id: APIRequest.Parameter? = nil, query: APIRequest.Query = [:]
  ) async throws(NodeClientError) -> String {
    String(decoding: try await send(APIRequest(route, id, query: query)), as: UTF8.self)
  }

  /// The decoded answer to a request.
  package func answer<Answer: Decodable>(to request: APIRequest) async throws(NodeClientError) -> Answer {
    let bytes = try await send(request)
    do {
      return try NodeJSON.decode(Answer.self, from: bytes)
    } catch {
      throw .unexpectedAnswer(request: request.description, reason: error.description)
    }
  }

  /// Places an order once, even if the request has to be repeated.
  ///
  /// - Parameter key: the idempotency key; by default a new one.
  public func place(_ order: OrderRequest, key: String? = nil) async throws(NodeClientError) -> OrderDocument {
    var request = APIRequest(API.placeOrder, body: order)
    request.idempotencyKey = key ?? String(UInt128.random(in: .min ... .max), radix: 16)
    return try await answer(to: request)
  }

  /// The account with a node, without its history.
  public func account(with node: APIRequest.Parameter) async throws(NodeClientError) -> AccountDocument {
    try await call(API.account, node, query: ["limit": 1]).account
  }

  /// All leases, the oldest first.
  public func leases() async throws(NodeClientError) -> [LeaseDocument] {
    try await allPages(of: API.leases, scope: nil, id: \.id)
  }

  /// All trades of `scope` that the query parameters of `filter` select, the oldest first.
  public func trades(_ scope: ListScope, filter: [String: String] = [:]) async throws(NodeClientError)
    -> [TradeDocument]
  {
    try await allPages(of: API.trades, scope: scope, filter: filter, id: \.id)
  }

  /// All receipts of `scope` that the query parameters of `filter` select, the oldest first.
  public func receipts(_ scope: ListScope, filter: [String: String] = [:]) async throws(NodeClientError)
    -> [ReceiptDocument]
  {
    try await allPages(of: API.receipts, scope: scope, filter: filter, id: \.decoded.trade)
  }

  /// The charges for all leases.
  public func charges() async throws(NodeClientError) -> [ChargeDocument] {
    try await allPages(of: API.charges, scope: nil, id: \.trade)
  }

  /// Reads a list that keeps its items and their order, from the last page backwards. A `limit` in `filter`
  /// asks for the last page alone.
  private func allPages<Document: Decodable>(
    of route: APIRoute<NoBody, [Document]>, scope: ListScope?, filter: [String: String] = [:],
    id: (Document) -> some CustomStringConvertible & Sendable
  ) async throws(NodeClientError) -> [Document] {
    var query: APIRequest.Query = ["scope": scope?.rawValue, "limit": ListPage.defaultLimit]
    for (name, value) in filter { query[name] = value }
    var pages = [try await call(route, query: query)]
    while filter["limit"] == nil, let page = pages.last, page.count == ListPage.defaultLimit, let earliest = page.first
    {
      query["before"] = id(earliest)
      pages.append(try await call(route, query: query))
    }
    return Array(pages.reversed().joined())
  }
}
