import Gossip
import Market
import MarketData
import NodeCrypto
import Settlement
import Wire

/// A change of what the store keeps besides the live feeds. It follows all entries that were handed over before it.
public enum HistoryChange: Sendable {
  /// Move a feed to the archive.
  case archive(ArchivedFeed)
  /// Delete the entries and the proofs of a new key.
  case discard(NodeID)
  /// Note since when a key has been new; nil when it is established. A feed without such a note is established.
  case newKey(NodeID, since: Timestamp?)
  /// Keep the price of a trade for ever, and its receipt if that is given.
  case keepTrade(SettledTrade, KeptReceipt?)
  /// Delete the price and the receipt of a trade that no longer counts.
  case dropTrade(SettledTrade)
  /// Note from when on prices are still to be fetched; nil when none are.
  case pricesMissing(since: Timestamp?)
  /// Replace the periods whose trades the node may have missed.
  case unknownPeriods([Range<Timestamp>])
}

/// A question to the store. It is answered after all changes that were handed over before it are on disk.
public enum HistoryQuery: Sendable {
  /// What does the archive have of these authors? Comes back as ``NodeEvent/lookedUp(_:)``.
  case lookUp([NodeID])
  /// Read a feed, after taking it out of the archive if it is there. Comes back as ``NodeEvent/loaded(_:)``.
  case load(NodeID)
  /// Send a peer the page that it has asked for: see ``ReceiptRequest/page(of:)``.
  case serveReceipts(ReceiptRequest, to: NodeID, connection: ConnectionID)
}

/// A feed that has left the live market.
public struct ArchivedFeed: Sendable {
  /// What the archive keeps longest when the feeds of new keys exceed their allowance. The raw values are stored.
  public enum Worth: Int, Sendable {
    /// It has not traded.
    case plain = 0
    /// It has traded.
    case traded = 1
    /// Its key carries a proof of work.
    case worked = 2
    /// It is never deleted.
    case established = 3
  }

  /// Whose feed it is.
  public let author: NodeID
  /// The first entry to keep: that of the last checkpoint, if there is one.
  public let first: UInt64
  /// The last sequence.
  public let head: UInt64
  /// How much it is worth keeping.
  public let worth: Worth
  /// The encoded proofs that its author broke leases.
  public let bulletins: [[UInt8]]
}

/// All that the store has of one author.
public struct LoadedFeed: Sendable {
  public let author: NodeID
  /// Its intact entries, ascending.
  public var entries: [SignedEntry] = []
  /// The proofs against it.
  public var proofs: [FraudProof] = []
  /// The encoded bulletins that were archived with it.
  public var bulletins: [[UInt8]] = []
  /// Whether its key is established.
  public var isEstablished = false

  /// Nothing of an author.
  public init(author: NodeID) { self.author = author }
}

/// A receipt on disk, which outlasts the entries that state it.
public struct KeptReceipt: Sendable {
  /// The encoded receipt.
  public let bytes: [UInt8]
  /// When it may be deleted; nil for never.
  public let expiry: Timestamp?
  /// Whether it is of one of our trades that no held entry states, so that it has to be restored after a restart.
  public let isRecovered: Bool

  /// A receipt to keep.
  public init(_ receipt: Receipt, expiry: Timestamp?, isRecovered: Bool = false) {
    bytes = receipt.encoded()
    self.expiry = expiry
    self.isRecovered = isRecovered
  }
}
