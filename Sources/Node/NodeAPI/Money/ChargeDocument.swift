import Market

/// What a lease has cost according to the accounts, as listed by `GET /v1/charges`.
public struct ChargeDocument: Codable, Hashable, Sendable {
  /// The trade's id.
  public var trade: String
  /// The id of its rental.
  public var rental: String
  /// What the provider has billed so far and not waived, whether or not the renter has signed it.
  public var chargedMicros: Int64
  /// GPUs times the seconds that were metered before the lease ended.
  public var deliveredGpuSeconds: Int64
  /// When the lease ended. Absent until then.
  public var endedMs: Timestamp?

  public init(trade: String, rental: String, chargedMicros: Int64, deliveredGpuSeconds: Int64, endedMs: Timestamp?) {
    self.trade = trade
    self.rental = rental
    self.chargedMicros = chargedMicros
    self.deliveredGpuSeconds = deliveredGpuSeconds
    self.endedMs = endedMs
  }
}

extension API {
  /// The charge for every lease that the node has sold or bought, in the order of their ids.
  public static let charges: APIRoute<NoBody, [ChargeDocument]> = APIRoute(.get, "charges")
}
