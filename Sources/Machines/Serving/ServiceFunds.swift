import NodeAPI

/// What the node says about a service's money.
package struct ServiceFunds: Sendable {
  /// Nil if it has been removed.
  private let token: TokenDocument?
  let credit: CreditOutlook

  package init(token: TokenDocument?, credit: CreditOutlook) {
    self.token = token
    self.credit = credit
  }

  var isRevoked: Bool { token == nil || token?.expiryMs != nil }
  var leftMicros: Int64 { token?.leftMicros ?? 0 }
}
