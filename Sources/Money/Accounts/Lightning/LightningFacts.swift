import Lightning
import Market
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

/// What the accounts know about Lightning, apart from each one's own payments.
struct LightningFacts: Sendable {
  var wallet: LightningWallet?
  var planned: [NodeID: [UnbilledTime]] = [:]
  var history = LightningHistory()
  var strangers = StrangerPace()
  /// The nodes with which a payment is under way.
  var awaited: Set<NodeID> = []
  /// The routing fee of each of this node's payments, in millisatoshis.
  var fees: [PaymentHash: Int64] = [:]
  /// Whether the wallet's last invoice had only the hash of its description.
  var hashesDescriptions = false
}
