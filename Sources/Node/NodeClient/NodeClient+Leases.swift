import NIOHTTP1
import NodeAPI
import WorkerProtocol

/// What the node rents and lets.
extension NodeClient {
  /// All leases, the oldest first: `GET /v1/leases`, a page at a time.
  public func leases() async throws(NodeClientError) -> [LeaseDocument] { try await all("/v1/leases?", trade: \.id) }

  /// One lease, by its id or at least its first 4 digits: `GET /v1/leases/{id}`.
  public func lease(_ id: String) async throws(NodeClientError) -> LeaseDocument { try await get(Self.target(id)) }

  /// Changes what a rented lease runs: `PUT /v1/leases/{id}/setup`.
  public func setUp(_ id: String, _ setup: LeaseSetupDocument) async throws(NodeClientError) -> LeaseDocument {
    try await send(.PUT, Self.target(id, "/setup"), setup)
  }

  /// Ends a lease before its window is over: `POST /v1/leases/{id}/end`.
  public func end(_ id: String, note: String?) async throws(NodeClientError) -> LeaseDocument {
    try await send(.POST, Self.target(id, "/end"), LeaseNote(note: note))
  }

  /// Tells the provider what is wrong with the machine: `POST /v1/leases/{id}/report`.
  public func report(_ id: String, note: String) async throws(NodeClientError) -> LeaseDocument {
    try await send(.POST, Self.target(id, "/report"), LeaseNote(note: note))
  }

  /// The end of what the start command has written: `GET /v1/leases/{id}/log`.
  public func log(ofLease id: String) async throws(NodeClientError) -> String {
    String(decoding: try await send(.GET, Self.target(id, "/log")), as: UTF8.self)
  }

  /// Checks a rented machine again: `POST /v1/leases/{id}/check`.
  public func check(lease id: String) async throws(NodeClientError) -> LeaseCheckDocument {
    try await send(.POST, Self.target(id, "/check"), [String: String]())
  }

  /// How busy the GPUs of a lease are: `GET /v1/leases/{id}/load`.
  public func load(ofLease id: String) async throws(NodeClientError) -> [GPULoadDocument] {
    try await get(Self.target(id, "/load"))
  }

  private static func target(_ id: String, _ part: String = "") -> String {
    "/v1/leases/\(percentEncoded(id))\(part)"
  }
}
