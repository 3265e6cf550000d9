import NodeAPI

extension APIRoute {
  /// `GET /v1/holdings`.
  public static func holdings() -> Self where Answer == [HoldingDocument] { Self(target: "holdings") }

  /// `GET /v1/claims`: the recent ones, all of them, or those with one provider, which is asked first.
  public static func claims(isAll: Bool = false, provider: String? = nil) -> Self where Answer == [ClaimDocument] {
    let query = provider.map { "?provider=\(NodeClient.percentEncoded($0))" } ?? (isAll ? "?scope=all" : "")
    return Self(target: "claims" + query)
  }

  /// `GET /v1/claims/{id}`.
  public static func claim(_ id: String) -> Self where Answer == ClaimDocument {
    Self(target: "claims/\(NodeClient.percentEncoded(id))")
  }

  /// `POST /v1/claims`.
  public static func grant(_ request: ClaimRequest) -> Self where Answer == ClaimDocument {
    Self(target: "claims", body: request)
  }

  /// `POST /v1/claims/{id}/instructions`.
  public static func instruct(_ id: String, _ request: ClaimInstructionRequest) -> Self where Answer == ClaimDocument {
    Self(target: "claims/\(NodeClient.percentEncoded(id))/instructions", body: request)
  }

  /// `GET /v1/evidence`.
  public static func evidence(_ subject: EvidenceSubject) -> Self where Answer == EvidenceDocument {
    switch subject {
    case .id(let id): Self(target: "evidence?id=\(NodeClient.percentEncoded(id))")
    case .period(let start, let end): Self(target: "evidence?start_ms=\(start)&end_ms=\(end)")
    }
  }
}
