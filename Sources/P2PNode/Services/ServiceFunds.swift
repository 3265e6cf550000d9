import Jobs
import NodeAPI
import NodeClient
import Serving

/// What the node says about a service's money.
struct ServiceFunds {
  /// Nil if it has been removed.
  let token: TokenDocument?
  private(set) var credit = CreditOutlook()

  init(of service: Service, jobs: [Job], asking owner: NodeClient) async throws {
    token = try await owner.call(API.tokens).first { $0.name == service.token }
    for provider in Set(jobs.compactMap(\.provider)) {
      // A provider that has not stated its terms yet has no account, or no credit in it.
      guard let account = try? await owner.call(API.account, provider).account, account.credit != nil else { continue }
      credit.spareCoverMicros[provider] = account.spareCoverMicros
    }
  }

  var isRevoked: Bool { token == nil || token?.expiryMs != nil }
  var leftMicros: Int64 { token?.leftMicros ?? 0 }
}
