/// The body of `POST /v1/leases/{id}/sign`.
public struct SignRequest: Codable, Hashable, Sendable {
  /// The claim that the owner has seen. A higher one is not signed.
  public var claimedMicros: Int64

  /// One with the fields that are always there.
  public init(claimedMicros: Int64) {
    self.claimedMicros = claimedMicros
  }
}

extension API {
  /// Signs the provider's meter reading.
  public static let signLease = APIRoute<SignRequest, LeaseDocument>(.post, "leases/:id/sign", repetition: .atMostOnce)
}
