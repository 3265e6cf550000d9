import NodeAPI

extension NodeAPIClient {
  /// Has the node carry out a plan, and waits until the purchase has succeeded or failed.
  ///
  /// - Parameters:
  ///   - key: an idempotency key, with which a purchase that was begun before is continued; by default a new one.
  ///   - tell: gets each new reason for which the purchase waits.
  ///   - isWithdrawn: asked before each request. Once it holds, no further bid is placed.
  public func buy(
    _ order: PurchaseOrder, key: String? = nil, tell: @Sendable (String) -> Void = { _ in },
    isWithdrawn: @Sendable () -> Bool = { false }
  ) async throws(NodeClientError) -> PurchaseOutcome {
    let key = key ?? String(UInt128.random(in: .min ... .max), radix: 16)
    var order = order
    var told: String?
    while true {
      if isWithdrawn() { order.isWithdrawn = true }
      var request = APIRequest(API.purchase, body: order)
      request.idempotencyKey = key
      do {
        let outcome: PurchaseOutcome = try await answer(to: request)
        guard outcome.state == .waiting else { return outcome }
        if let reason = outcome.reason, reason != told { tell(reason) }
        told = outcome.reason
      } catch {
        // The node continues with the request, and the repeat gets its result.
        guard case .timeout = error else { throw error }
      }
      do { try await Task.sleep(for: .milliseconds(250)) } catch { throw .cancelled(request: request.description) }
    }
  }
}
