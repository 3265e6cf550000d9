import Market
import NIOHTTP1
import NodeAPI

/// A request, with the type of its answer.
public struct APIRoute<Answer: Decodable & Sendable>: Sendable {
  /// The path behind `/v1/`.
  public let target: String
  /// What is posted; nil for a `GET`.
  var body: (any Encodable & Sendable)?

  /// `POST /v1/peers/reload`.
  public static func reloadPeers() -> Self where Answer == [String] {
    Self(target: "peers/reload", body: [String: String]())
  }

  /// `GET /v1/accounts`.
  public static func accounts() -> Self where Answer == [AccountDocument] { Self(target: "accounts") }

  /// `GET /v1/accounts/{node}`.
  public static func account(_ node: String) -> Self where Answer == AccountHistoryDocument {
    Self(target: "accounts/\(part(node))")
  }

  /// `POST /v1/accounts/{node}/bill`.
  public static func bill(_ node: String, _ request: PaymentRequest) -> Self where Answer == BillDocument {
    Self(target: "accounts/\(part(node))/bill", body: request)
  }

  /// `POST /v1/accounts/{node}/payments`.
  public static func note(_ node: String, _ request: PaymentRequest) -> Self where Answer == AccountLineDocument {
    Self(target: "accounts/\(part(node))/payments", body: request)
  }

  /// `POST /v1/payments/{id}/confirm` or `…/decline`.
  public static func answer(_ payment: String, hasCome: Bool) -> Self where Answer == AccountLineDocument {
    Self(target: "payments/\(part(payment))/\(hasCome ? "confirm" : "decline")", body: [String: String]())
  }

  /// `POST /v1/leases/{id}/sign`.
  public static func sign(_ lease: String, _ request: SignRequest) -> Self where Answer == LeaseDocument {
    Self(target: "leases/\(part(lease))/sign", body: request)
  }

  /// `GET /v1/records/{node}/broken-leases`.
  public static func brokenLeases(of node: String) -> Self where Answer == [BrokenLeaseDocument] {
    Self(target: "records/\(part(node))/broken-leases")
  }

  /// `GET /v1/earnings`.
  public static func earnings() -> Self where Answer == [EarningsDocument] { Self(target: "earnings") }

  /// `POST /v1/accounts/{node}/waive`.
  public static func waive(_ node: String, lease: String?) -> Self where Answer == AccountHistoryDocument {
    Self(target: "accounts/\(part(node))/waive", body: WaiverRequest(lease: lease))
  }

  /// `POST /v1/accounts/{node}/accept`.
  public static func acceptBalance(_ node: String) -> Self where Answer == AccountHistoryDocument {
    Self(target: "accounts/\(part(node))/accept", body: [String: String]())
  }

  /// `GET /v1/wallet`.
  public static func wallet() -> Self where Answer == WalletDocument { Self(target: "wallet") }

  /// `POST /v1/wallet/withdraw`.
  public static func withdraw(to address: String) -> Self where Answer == WalletDocument {
    Self(target: "wallet/withdraw", body: WithdrawalRequest(address: address))
  }

  /// `POST /v1/wallet/withdraw/cancel`.
  public static func cancelWithdrawal() -> Self where Answer == WalletDocument {
    Self(target: "wallet/withdraw/cancel", body: [String: String]())
  }

  /// `GET /v1/invoices/{month}`, with all nodes or with one.
  public static func invoice(_ month: Month, node: String? = nil) -> Self where Answer == InvoiceDocument {
    Self(target: "invoices/\(month)" + (node.map { "?node=\(part($0))" } ?? ""))
  }

  /// `GET /v1/profiles/{node}`, or for nil `GET /v1/profiles`: this node's.
  public static func profile(_ node: String?) -> Self where Answer == ProfileDocument {
    Self(target: node.map { "profiles/\(part($0))" } ?? "profiles")
  }

  /// `GET /v1/tokens`.
  public static func tokens() -> Self where Answer == [TokenDocument] { Self(target: "tokens") }

  /// `POST /v1/tokens`.
  public static func create(_ request: TokenRequest) -> Self where Answer == TokenDocument {
    Self(target: "tokens", body: request)
  }

  /// `POST /v1/tokens/{name}/revoke`.
  public static func revoke(_ name: String) -> Self where Answer == TokenDocument {
    Self(target: "tokens/\(part(name))/revoke", body: [String: String]())
  }

  /// `GET /v1/standing`, or `POST` with a change.
  public static func standing(_ change: StandingRequest? = nil) -> Self where Answer == StandingDocument {
    Self(target: "standing", body: change)
  }

  /// `POST /v1/shed`.
  public static func shed(_ request: ShedRequest) -> Self where Answer == ShedReportDocument {
    Self(target: "shed", body: request)
  }

  /// `POST /v1/shed/end`.
  public static func endShed() -> Self where Answer == ShedReportDocument {
    Self(target: "shed/end", body: [String: String]())
  }

  /// `GET /v1/shed`.
  public static func shedReports() -> Self where Answer == [ShedReportDocument] { Self(target: "shed") }

  /// `POST /v1/notify/test`.
  public static func testNotice() -> Self where Answer == NoticeDocument {
    Self(target: "notify/test", body: [String: String]())
  }

  /// `POST /v1/ping`.
  public static func ping(_ targets: [String]) -> Self where Answer == [PingDocument] {
    Self(target: "ping", body: PingRequest(targets: targets))
  }

  private static func part(_ text: String) -> String { NodeClient.percentEncoded(text) }
}

extension NodeClient {
  /// Makes a request.
  public func call<Answer>(_ route: APIRoute<Answer>) async throws(NodeClientError) -> Answer {
    guard let body = route.body else { return try await get("/v1/" + route.target) }
    return try await send(.POST, "/v1/" + route.target, body)
  }
}
