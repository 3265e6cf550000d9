import Market
import NodeCrypto

/// What a relay knows about the trade in a valid receipt.
public struct TradeFacts: Hashable, Sendable {
  /// Whether the relay's feeds show the trade.
  public enum Listing: Hashable, Sendable {
    /// They show it as settled.
    case settled
    /// The relay no longer knows, so the receipt has to do.
    case forgotten
    /// They do not show it, or not yet.
    case missing
  }

  /// How long after its window a trade stays live. A renter has an hour to fetch its files, and a copy takes time.
  static let liveMilliseconds: TimeSpan = 2 * 3_600_000
  /// How much longer it stays live for fetching files: the longest time for which a provider keeps them.
  static let keptFilesMilliseconds: TimeSpan = 6 * 86_400_000
  /// How long after its window the parties of a trade can still settle their account through a relay.
  static let recentMilliseconds: TimeSpan = 366 * 86_400_000

  /// The current keys of the provider and the buyer.
  public var parties: Set<NodeID>
  /// The end of the trade's window.
  public var end: Timestamp
  /// Whether the relay's feeds show the trade.
  public var listing: Listing

  public init(parties: Set<NodeID>, end: Timestamp, listing: Listing) {
    self.parties = parties
    self.end = end
    self.listing = listing
  }

  /// The facts of two nodes that have not traded. They get what the parties of a trade that the market has not
  /// seen get: a brief link within a small daily allowance, and no streams.
  public init(beforeFirstTradeOf parties: Set<NodeID>, now: Timestamp) {
    self.init(parties: parties, end: now, listing: .missing)
  }

  /// Until when the trade is live. One that the market has not seen is never live.
  var liveUntil: Timestamp { listing == .missing ? .zero : end + Self.liveMilliseconds }

  /// The same for a circuit with a purpose.
  func liveUntil(for purpose: CircuitPurpose) -> Timestamp {
    purpose == .lastSave && listing != .missing ? liveUntil + Self.keptFilesMilliseconds : liveUntil
  }

  func isRecent(now: Timestamp) -> Bool { now < end + Self.recentMilliseconds }
}
