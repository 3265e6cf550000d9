import Market
import NodeAPI
import NodeClient
import NodeCrypto
import Purchasing
import SampleDocuments
import TestIdentifiers

extension FakeNode {
  func send(_ request: APIRequest) async throws(NodeClientError) -> [UInt8] {
    if API.leaseLog ~= request { return Array(try await log(ofLease: request.id ?? "").utf8) }
    do {
      return Array(try NodeJSON.encode(try await document(for: request)))
    } catch {
      throw error as? NodeClientError ?? .unexpectedAnswer(request: request.description, reason: "\(error)")
    }
  }

  private func document(for request: APIRequest) async throws -> any Encodable {
    func body<Body: Decodable>() throws -> Body { try NodeJSON.decode(from: request.body ?? []) }
    func number(_ name: String) -> Int64? { request.query[name].flatMap { Int64($0) } }
    let id = request.id ?? ""
    let scope = request.query["scope"] ?? "mine"
    let gpuClass = request.query["gpu_class"] ?? ""
    switch request {
    case API.network: return try answer("network") { _ in Self.network }
    case API.status:
      return try answer("status") { state in
        var status = Self.status
        status.catchUp = state.catchUp
        return status
      }
    case API.placeOrder: return try await accept(body())
    case API.amendOrder: return try await amend(id, body())
    case API.checkOrder: return try answer("check") { OrderCheckDocument(warnings: $0.warnings) }
    case API.checkAmendment: return try answer("check \(id)") { OrderCheckDocument(warnings: $0.warnings) }
    case API.preview: return PreviewDocument(startMs: 0, endMs: 0, durationMs: 0, totalMicros: 0)
    case API.news, API.names: return [String]()
    case API.quote: return try await quote(body())
    case API.depth:
      return try await depth(gpuClass: gpuClass, spanMs: number("span_ms").map { TimeSpan($0) }, gpus: number("gpus"))
    case API.orders:
      let isOpen = request.query["state"].map { $0 == "open" }
      return try answer("orders \(scope)") { node in
        Array(
          node.orders.filter { isOpen == nil || isOpen == ($0.state == .open) }.suffix(Int(number("limit") ?? .max)))
      }
    case API.order: return try await order(id)
    case API.cancelOrder: return try await cancel(id)
    case API.cancelOrders:
      var cancelled: [OrderDocument] = []
      for order in try answer("orders mine", { $0.orders }) { cancelled.append(try await cancel(order.id.hex)) }
      return cancelled
    case API.why: return try await why(id)
    case API.book where !gpuClass.isEmpty:
      let book = BookDocument(gpuClass: gpuClass, offers: [], bids: [])
      return try answer("book \(gpuClass) \(number("limit") ?? 0)") { _ in book }
    case API.book, API.index, API.candles, API.peers: return try answer(request.path) { _ in [String]() }
    case API.trades:
      let limit = Int(number("limit") ?? .max)
      let order = request.query["order"]
      return try answer("trades \(scope)") {
        Array($0.trades.filter { order == nil || order == $0.bid.hex }.suffix(limit))
      }
    case API.trade: return try answer("trade") { $0.trades.first { $0.id.hex == id } }
    case API.receipts: return try answer("receipts \(scope)") { $0.receipts }
    case API.proofs: return try answer("proofs") { $0.proofs }
    case API.record, API.ownRecord: return try await record(request.id)
    case API.leases: return try answer("leases") { $0.leases }
    case API.lease: return try await lease(id)
    case API.setUpLease: return try await setUp(id, body())
    case API.endLease: return try await end(id, note: (body() as LeaseNote).note)
    case API.rentals: return try answer("leases") { $0.leases.map(Self.rental) }
    case API.rental: return Self.rental(of: try await lease(id))
    case API.rentalLogin: return try await lease(id)
    case API.workspaces, API.charges: return [String]()
    case API.services: return ServicesDocument(services: [])
    case API.planRentalEnding: return EndingPlan(for: try await lease(id), extensions: [], nowMs: 0)
    case API.reportLease: return try await report(id, note: (body() as LeaseNote).note ?? "")
    case API.checkLease: return try await check(lease: id)
    case API.leaseLoad: return try await load(ofLease: id)
    case API.stop:
      try answer("stop") { $0.answersLeft = 2 }
      return Self.status
    default:
      // It has no accounts or profiles.
      let problem = ProblemDocument(type: "urn:p2pnode:http", title: "Not Found", status: 404, detail: request.path)
      throw NodeClientError.problem(problem)
    }
  }
}

private func ~= <Body, Answer>(route: APIRoute<Body, Answer>, request: APIRequest) -> Bool {
  route.method == request.method && route.path == request.path
}

extension FakeNode {
  /// A trade of an hour from noon on.
  static func trade(_ digits: String, role: TradeDocument.Role, state: TradeDocument.State) -> TradeDocument {
    TradeDocument(
      id: .init(String(repeating: digits, count: 32)), state: state, role: role,
      offer: .init(String(repeating: "0f", count: 32)),
      bid: .init(String(repeating: "0b", count: 32)), provider: .init(String(repeating: "aa", count: 32)),
      buyer: .init(String(repeating: "bb", count: 32)), taker: "buyer", gpuClass: "h100-sxm-80g", gpus: 4,
      startMs: noon, endMs: noon + 3_600_000, priceMicros: 2_100_000,
      totalMicros: 8_400_000, currency: "USD", deadlineMs: noon,
      settledMs: state == .settled ? noon : nil)
  }
}
