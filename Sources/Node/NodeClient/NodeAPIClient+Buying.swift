import NodeAPI

extension NodeAPIClient {
  /// The plans for a request, however long the search takes.
  ///
  /// - Parameter tell: gets the number of providers that have been checked, whenever it has grown.
  public func plans(for request: PurchaseRequest, tell: ((Int) -> Void)? = nil) async throws(NodeClientError)
    -> PurchasePlans
  {
    var call = APIRequest(API.planPurchase, body: request)
    call.prefersProgress = tell != nil
    var told = 0
    while true {
      let found: PurchasePlans = try await answer(to: call)
      guard let count = found.searchedProviders else { return found }
      if count > told { tell?(count) }
      told = count
    }
  }

  /// Has the node carry out a plan, and waits until the purchase has succeeded or failed.
  ///
  /// - Parameters:
  ///   - key: an idempotency key, with which a purchase that was begun before is continued; by default a new one.
  ///   - tell: gets each new reason for which the purchase waits.
  public func buy(
    _ order: PurchaseOrder, key: String? = nil, tell: @Sendable (String) -> Void = { _ in }
  ) async throws(NodeClientError) -> PurchaseOutcome {
    let key = key ?? String(UInt128.random(in: .min ... .max), radix: 16)
    var told: String?
    while true {
      do {
        let outcome = try await advancePurchase(order, key: key)
        guard outcome.state == .waiting else { return outcome }
        if let reason = outcome.reason, reason != told { tell(reason) }
        told = outcome.reason
      } catch {
        // The node continues with the request, and the repeat gets its result.
        guard case .timeout = error else { throw error }
      }
      do { try await Task.sleep(for: .milliseconds(250)) } catch {
        throw .cancelled(request: APIRequest(API.purchase, body: order).description)
      }
    }
  }

  /// Makes one request for a purchase, which may then still be waiting.
  public func advancePurchase(_ order: PurchaseOrder, key: String) async throws(NodeClientError) -> PurchaseOutcome {
    var request = APIRequest(API.purchase, body: order)
    request.idempotencyKey = key
    return try await answer(to: request)
  }
}
