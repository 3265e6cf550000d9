import NodeCrypto

/// The payments in one account.
package struct PaymentHistory: Sendable {
  /// In any order.
  package let payments: Dictionary<Digest, SignedPayment>.Values
  /// This node's key and those before it.
  package let ownKeys: Set<NodeID>
  /// Changes whenever the account does.
  package let version: Int

  package init(payments: [Digest: SignedPayment], ownKeys: Set<NodeID>, version: Int) {
    self.payments = payments.values
    self.ownKeys = ownKeys
    self.version = version
  }
}
