import NIOHTTP1
import NodeAPI

extension NodeClient {
  /// What a provider could ask for each class: `GET /v1/suggested-prices`.
  public func suggestedPrices() async throws(NodeClientError) -> [SuggestedPriceDocument] {
    let document: SuggestedPricesDocument = try await get("/v1/suggested-prices")
    return document.prices
  }

  /// How renters can pay the node: `GET /v1/payment-methods`.
  public func paymentMethods() async throws(NodeClientError) -> PaymentMethodsDocument {
    try await get("/v1/payment-methods")
  }

  /// Replaces all payment methods, and returns those that are now in effect: `PUT /v1/payment-methods`.
  @discardableResult
  public func setPaymentMethods(
    _ methods: PaymentMethodsDocument
  ) async throws(NodeClientError) -> PaymentMethodsDocument {
    try await send(.PUT, "/v1/payment-methods", methods)
  }
}
