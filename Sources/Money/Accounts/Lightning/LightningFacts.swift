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
}

/// Reads the wallet's history after a restore. The other node could keep quiet about a payment, and be paid again.
struct LightningHistory: Sendable {
  /// The time of the latest restore after which the history has been read.
  var readAfter: Timestamp?
  /// Why the wallet has not returned the next page.
  private(set) var failure: String?
  private var retry = WalletRetry()
  private var seen: Set<PaymentHash> = []
  private var offset = 0

  func isRead(after restore: Restore?) -> Bool { restore == nil || restore?.time == readAfter }

  mutating func nextRequest(after restore: Restore, now: Timestamp) -> WalletRequest? {
    guard !isRead(after: restore), retry.begin(now: now) else { return nil }
    return .history(since: max(.zero, restore.backupTime - OpenInvoice.longestHoldMilliseconds), offset: offset)
  }

  /// - Returns: the payments that are new.
  mutating func take(_ answer: WalletAnswer, after restore: Restore, now: Timestamp) -> [WalletTransfer] {
    guard case .transfers(let page) = answer else {
      if case .failed(let reason) = answer { failure = reason }
      retry.end(now: now, longest: .minute)
      return []
    }
    let new = page.filter { seen.insert($0.hash).inserted }
    // Wallets shorten pages as they like, so only one without news is the last.
    guard !new.isEmpty else {
      self = LightningHistory()
      readAfter = restore.time
      return []
    }
    offset += page.count
    retry = WalletRetry()
    failure = nil
    return new
  }
}
