import NodeAPI
import WorkerProtocol

/// The node's API with one function for each route.
public protocol NodeAPIClient: Sendable {
  /// `GET /v1/network`.
  func network() async throws(NodeClientError) -> NetworkDocument
  /// `GET /v1/status`.
  func status() async throws(NodeClientError) -> StatusDocument
  /// `POST /v1/orders`: places an order and answers with it as the node understood it.
  func place(_ order: OrderRequest) async throws(NodeClientError) -> OrderDocument
  /// `PATCH /v1/orders/{id}`: changes an own open order and answers with it and whether it kept its priority.
  func amend(_ id: String, _ changes: AmendRequest) async throws(NodeClientError) -> OrderDocument
  /// `POST /v1/check`: what looks like a mistake in an order. Places nothing.
  func check(_ order: OrderRequest) async throws(NodeClientError) -> OrderCheckDocument
  /// `POST /v1/orders/{id}/check`: what looks like a mistake in a change to an own order. Changes nothing.
  func check(_ id: String, _ changes: AmendRequest) async throws(NodeClientError) -> OrderCheckDocument
  /// `POST /v1/quote`: prices a bid without placing it.
  func quote(_ bid: QuoteRequest) async throws(NodeClientError) -> QuoteDocument
  /// `GET /v1/depth?gpu_class=ID`, with `span_ms` and `gpus` where they are given.
  func depth(gpuClass: String, spanMs: Int64?, gpus: Int64?) async throws(NodeClientError) -> DepthDocument
  /// `GET /v1/index`: the spot index of every class.
  func index() async throws(NodeClientError) -> [IndexDocument]
  /// `GET /v1/index?gpu_class=ID&interval_ms=N&count=N`: the spot index of one class at the ends of intervals.
  func index(gpuClass: String, _ range: IntervalRange) async throws(NodeClientError) -> [IndexPointDocument]
  /// `GET /v1/candles?gpu_class=ID&interval_ms=N&count=N`.
  func candles(gpuClass: String, _ range: IntervalRange) async throws(NodeClientError) -> [CandleDocument]
  /// `POST /v1/verify` with the JSON of a receipt or a proof of fraud, or of a list of them.
  func verify(_ file: [UInt8]) async throws(NodeClientError) -> [ReceiptVerdict]
  /// `GET /v1/orders`.
  func orders(_ scope: ListScope) async throws(NodeClientError) -> [OrderDocument]
  /// `GET /v1/orders/{id}`, where `id` is an order's id or its first digits, at least 4.
  func order(_ id: String) async throws(NodeClientError) -> OrderDocument
  /// `DELETE /v1/orders/{id}`: cancels an own order.
  func cancel(_ id: String) async throws(NodeClientError) -> OrderDocument
  /// `GET /v1/orders/{id}/why`.
  func why(_ id: String) async throws(NodeClientError) -> WhyDocument
  /// `GET /v1/book`: every class at a glance.
  func book() async throws(NodeClientError) -> [BookSummaryDocument]
  /// `GET /v1/book?gpu_class=ID&limit=N`: one class, at most `limit` orders on each side.
  func book(gpuClass: String, limit: Int) async throws(NodeClientError) -> BookDocument
  /// `GET /v1/trades`, all pages of it, the oldest first.
  func trades(_ scope: ListScope) async throws(NodeClientError) -> [TradeDocument]
  /// `GET /v1/receipts`, all pages of it, the oldest first.
  func receipts(_ scope: ListScope) async throws(NodeClientError) -> [ReceiptDocument]
  /// `GET /v1/leases`: what this node rents and lets, all of it, the oldest first.
  func leases() async throws(NodeClientError) -> [LeaseDocument]
  /// `GET /v1/leases/{id}`, where `id` is a lease's id or its first digits, at least 4.
  func lease(_ id: String) async throws(NodeClientError) -> LeaseDocument
  /// `PUT /v1/leases/{id}/setup`: changes what a rented lease runs.
  func setUp(_ id: String, _ setup: LeaseSetupDocument) async throws(NodeClientError) -> LeaseDocument
  /// `POST /v1/leases/{id}/end`: ends a lease before its window is over.
  func end(_ id: String, note: String?) async throws(NodeClientError) -> LeaseDocument
  /// `POST /v1/leases/{id}/report`: tells the provider what is wrong with the machine.
  func report(_ id: String, note: String) async throws(NodeClientError) -> LeaseDocument
  /// `POST /v1/leases/{id}/check`: checks a rented machine again.
  func check(lease id: String) async throws(NodeClientError) -> LeaseCheckDocument
  /// `GET /v1/leases/{id}/load`: how busy the GPUs of a lease are.
  func load(ofLease id: String) async throws(NodeClientError) -> [GPULoadDocument]
  /// `GET /v1/leases/{id}/log`: the end of what the start command has written.
  func log(ofLease id: String) async throws(NodeClientError) -> String
  /// `GET /v1/sales-invoices/{invoice}?format=…`: an invoice or credit note as a file.
  func file(ofInvoice invoice: String, as format: SalesInvoiceFormat) async throws(NodeClientError) -> String
  /// A request.
  func call<Answer>(_ route: APIRoute<Answer>) async throws(NodeClientError) -> Answer
  /// `GET /v1/proofs`.
  func proofs() async throws(NodeClientError) -> [FraudProofDocument]
  /// `GET /v1/records/{node}`, or for nil `GET /v1/records`: this node's.
  func record(_ node: String?) async throws(NodeClientError) -> NodeRecordDocument
  /// `GET /v1/peers`.
  func peers() async throws(NodeClientError) -> [PeerDocument]
  /// `GET /v1/events`: calls `body` with each event of `topics` after the one with the id `last`, limited to one class
  /// if it is named. Returns when the node ends the stream.
  func events(
    _ topics: [EventTopic], gpuClass: String?, after last: String?, _ body: @Sendable (NodeEvent) async -> Void
  ) async throws(NodeClientError)
  /// `POST /v1/stop`: asks the node to stop, which takes it a moment after the answer.
  func stop() async throws(NodeClientError)
}
