import Market
import NodeCrypto

/// For each payer, a time by this node's clock at which all of its confirmed payments were already confirmed.
///
/// A transfer that arrives after that time cannot have been credited yet. A confirmation has no time of its own, so this
/// notes when the total received from each payer last changed. After a restore the totals differ and the times move
/// forward, which errs on the safe side.
public struct ConfirmationTimes: Hashable, Sendable, Codable {
  private struct Entry: Hashable, Codable {
    let receivedMicros: Int64
    let sinceMs: Timestamp
  }

  /// By the payer's present key, in hexadecimal.
  private var entries: [String: Entry] = [:]

  /// No times yet.
  public init() {}

  /// Notes the totals that have changed.
  ///
  /// - Complexity: O(accounts).
  public mutating func update(from core: AccountCore, now: Timestamp) {
    for (payer, account) in core.accounts {
      let received = account.journal.receivedByHand
      guard received > 0, entries[payer.hex]?.receivedMicros != received else { continue }
      entries[payer.hex] = Entry(receivedMicros: received, sinceMs: now)
    }
  }

  /// When the total of a payer's journal was first seen; nil if it has changed since the last update.
  func time(of payer: NodeID, _ journal: Journal) -> Timestamp? {
    guard let entry = entries[payer.hex], entry.receivedMicros == journal.receivedByHand else { return nil }
    return entry.sinceMs
  }
}
