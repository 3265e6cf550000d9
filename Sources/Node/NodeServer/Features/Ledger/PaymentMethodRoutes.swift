import Hummingbird
import NodeAPI

/// How renters can pay this node.
struct PaymentMethodRoutes: Sendable {
  let ledger: LedgerRuntime

  private var source: ConfigurationSource { ledger.configuration }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.paymentMethods) { _ in await paymentMethods() }
    routes.add(API.setPaymentMethods) { request in
      let wanted: PaymentMethodsDocument = try await request.body()
      try await source.edits.run { try await change(to: wanted) }
      return await paymentMethods()
    }
  }

  /// The methods in effect, which differ from the file's if it was edited and not reloaded.
  private func paymentMethods() async -> PaymentMethodsDocument {
    var document = await PaymentMethodsDocument(ledger.settings.policy.methods)
    let variables = PaymentMethodSettings.overridingVariables(in: source.environment)
    document.overriddenBy = variables.isEmpty ? nil : variables
    return document
  }

  private func change(to wanted: PaymentMethodsDocument) async throws {
    do {
      let draft = try PaymentMethodsDraft(wanted, source: source)
      try draft.save()
      await ledger.apply(money: draft.money)
    } catch PaymentMethodsDraft.Refusal.invalid(let reason) {
      throw Problem.badRequest(reason)
    } catch {
      throw Problem.notNow("The payment methods were not changed", "\(error)")
    }
    ledger.logger.notice("the payment methods were set through the API", metadata: ["file": "\(source.path)"])
  }
}
