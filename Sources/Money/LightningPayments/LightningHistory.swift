import Lightning
import Market
import Payments

/// Reads the wallet's history: all payments after a restore, and otherwise those about which a look-up says too little.
package struct LightningHistory: Sendable {
  /// One pass through the payments in one direction.
  private struct Reading: Sendable {
    let direction: WalletTransfer.Direction
    let since: Timestamp
    /// The time of the restore for which it is made.
    var restoreTime: Timestamp?
    var seen: Set<PaymentHash> = []
    var offset = 0
  }

  /// A search ends here, since a payer can make it go back any length of time.
  private static let maximumSearched = 200
  /// A wallet may date its record a little before the invoice.
  private static let marginMilliseconds: TimeSpan = 60_000

  /// The time of the latest restore after which the history has been read.
  private(set) var readAfter: Timestamp?
  /// Why the wallet has not returned the next page after a restore.
  package private(set) var failure: String?
  private var reading: Reading?
  private var searches: [WalletTransfer.Direction: Timestamp] = [:]
  private var retry = WalletRetry()

  package init(readAfter: Timestamp? = nil) { self.readAfter = readAfter }

  /// Until it is, the other node could keep quiet about a payment, and be paid again.
  package func isRead(after restore: Restore?) -> Bool { restore == nil || restore?.time == readAfter }

  package mutating func search(_ direction: WalletTransfer.Direction, around time: Timestamp) {
    searches[direction] = min(time - Self.marginMilliseconds, searches[direction] ?? .maximum)
  }

  /// - Parameter restore: nil if there was none, or the wallet cannot pay.
  package mutating func nextRequest(after restore: Restore?, now: Timestamp) -> WalletRequest? {
    guard retry.isDue(now: now) else { return nil }
    reading = reading ?? nextReading(after: restore)
    guard let reading, retry.begin(now: now) else { return nil }
    return .history(reading.direction, since: max(.zero, reading.since), offset: reading.offset)
  }

  private mutating func nextReading(after restore: Restore?) -> Reading? {
    if let since = searches.removeValue(forKey: .incoming) { return Reading(direction: .incoming, since: since) }
    if let restore, !isRead(after: restore) {
      let since = restore.backupTime - OpenInvoice.longestHoldMilliseconds
      return Reading(direction: .outgoing, since: since, restoreTime: restore.time)
    }
    return searches.removeValue(forKey: .outgoing).map { Reading(direction: .outgoing, since: $0) }
  }

  /// - Returns: the payments that this reading has not seen before.
  package mutating func take(_ answer: WalletAnswer, now: Timestamp) -> [WalletTransfer] {
    guard var current = reading.take() else { return [] }
    guard case .transfers(let page) = answer else {
      if current.restoreTime != nil { failure = answer.failure }
      if case .unanswered = answer { reading = current }
      retry.end(now: now, longest: .minute)
      return []
    }
    retry = WalletRetry()
    failure = nil
    let new = page.filter { current.seen.insert($0.hash).inserted }
    current.offset += page.count
    // Wallets shorten pages as they like, so only one without news is the last.
    if new.isEmpty {
      readAfter = current.restoreTime ?? readAfter
    } else if current.restoreTime != nil || current.offset < Self.maximumSearched {
      reading = current
    }
    return new
  }
}
