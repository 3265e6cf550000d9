import Lightning
import NodeCrypto

/// What happens to a node's Lightning payments.
public enum LightningEvent: Sendable {
  /// What is known of the wallet has changed; nil without one.
  case wallet(LightningWallet?)
  /// The node is about to buy this time from these providers, and nothing else.
  case planned([NodeID: [UnbilledTime]])
  /// The wallet has answered, or the time for that is up.
  case answered(LightningCall, WalletAnswer)
}
