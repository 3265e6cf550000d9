import Hummingbird
import NodeAPI

/// How renters can pay this node. ``TokenMiddleware`` keeps API tokens out of these routes.
extension APIServer {
  func addPaymentMethodRoutes(_ api: RouterGroup<BasicRequestContext>, _ ledger: LedgerRuntime) {
    api.get("payment-methods") { _, _ in try await json(paymentMethods(of: ledger)) }
    api.put("payment-methods") { request, _ in
      let wanted: PaymentMethodsDocument = try await document(of: request)
      try await standing.withConfiguration { source in try Self.change(to: wanted, in: source, ledger) }
      return try await json(paymentMethods(of: ledger))
    }
  }

  /// The methods in effect, which differ from the file's if it was edited and not reloaded.
  private func paymentMethods(of ledger: LedgerRuntime) async -> PaymentMethodsDocument {
    var document = await ledger.onQueue { PaymentMethodsDocument(ledger.settings.policy.methods) }
    let variables = PaymentMethodSettings.overridingVariables(in: standing.source.environment)
    document.overriddenBy = variables.isEmpty ? nil : variables
    return document
  }

  private static func change(to wanted: PaymentMethodsDocument, in source: ConfigurationSource, _ ledger: LedgerRuntime)
    throws
  {
    let title = "The payment methods were not changed"
    let draft: PaymentMethodsDraft
    do {
      draft = try PaymentMethodsDraft(wanted, source: source)
    } catch {
      switch error {
      case .invalid: throw Problem.badRequest(error.description)
      case .overridden, .file: throw Problem.notNow(title, error.description)
      }
    }
    do { try draft.save() } catch { throw Problem.notNow(title, "\(error)") }
    ledger.apply(draft.money)
    ledger.logger.notice("the payment methods were set through the API", metadata: ["file": "\(source.path)"])
  }
}
