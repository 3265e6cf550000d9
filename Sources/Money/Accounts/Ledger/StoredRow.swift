import Channels
import Claims
import Gossip
import Leases
import Lightning
import Market
import NodeCrypto
import Payments
import Profiles
import Records
import Wire

/// A row of the ledger in the node's store. It replaces the row with the same kind and key.
public struct StoredRow: Hashable, Sendable {
  /// What a row holds. The numbers are on disk.
  public enum Kind: Int, Sendable {
    /// A ``SavedLease``, by its trade.
    case lease = 1
    /// An ``AccountMessage`` with an entry or with conditions. Store version 9 kept a whole account in one.
    case account
    /// A note of the latest restore.
    case restore
    /// A note of how far an account has recovered from a restore, by the other node and the stage.
    case recovery
    /// A note of the lease that a bid extends, by the bid.
    case extendingBid
    /// A signed profile of a trade's provider, by the trade and an index. The profile at the trade has the index 0.
    case profile
    /// A `ChannelStatus`, by its channel.
    case channel
    /// A provider's notes about a claim, by the claim.
    case claimNotes
    /// An `OpenInvoice`, by its payment hash.
    case openInvoice
    /// A note of the restore after which the Lightning wallet's history has been read.
    case lightningHistory
    /// A note of a Lightning payment's fee, by its payment hash.
    case routingFee
    /// A note of the last trade from before this node billed what it delivers by hand.
    case lastUnbilledTrade
    /// A note of the trade whose hours one of our offers sells on, by the offer.
    case sublet
    /// A note of how much the owner has released for payout in all, by the other node.
    case releasedPayouts
  }

  /// What it holds.
  public let kind: Kind
  /// Unique within its kind.
  public let key: [UInt8]
  /// The encoded value; nil deletes the row.
  public let bytes: [UInt8]?

  /// A row, or its deletion.
  public init(_ kind: Kind, key: [UInt8], bytes: [UInt8]?) {
    self.kind = kind
    self.key = key
    self.bytes = bytes
  }

  private init(_ kind: Kind, key: [UInt8], note fill: (inout WireLedgerNote) -> Void) {
    var note = WireLedgerNote()
    fill(&note)
    self.init(kind, key: key, bytes: note.encoded())
  }

  init(_ restore: Restore) {
    self.init(.restore, key: [0]) {
      $0.timeMs = restore.time.wire
      $0.backupMs = restore.backupTime.wire
    }
  }

  init(recoveryOf node: NodeID, stage: Recovery.Stage, after restore: Restore) {
    self.init(.recovery, key: node.bytes + [stage.rawValue]) { $0.timeMs = restore.time.wire }
  }

  /// - Parameter signed: nil deletes the row.
  init(profileOf trade: TradeID, index: Int, _ signed: SignedProfile?) {
    self.init(.profile, key: trade.bytes + [UInt8(index)], bytes: signed?.bulletin.bytes)
  }

  init(_ status: ChannelStatus) { self.init(.channel, key: status.id.bytes, bytes: status.encoded()) }

  init(_ open: OpenInvoice) { self.init(.openInvoice, key: open.hash.bytes, bytes: open.encoded()) }

  init(historyReadAfter restoreTime: Timestamp) {
    self.init(.lightningHistory, key: [0]) { $0.timeMs = restoreTime.wire }
  }

  init(feeOf hash: PaymentHash, millisatoshis: Int64) {
    self.init(.routingFee, key: hash.bytes) { $0.feeMsat = UInt64(millisatoshis) }
  }

  init(releasedTo node: NodeID, micros: Int64) {
    self.init(.releasedPayouts, key: node.bytes) { $0.micros = UInt64(micros) }
  }

  init(lastUnbilledDeadline deadline: Timestamp) {
    self.init(.lastUnbilledTrade, key: [0]) { $0.timeMs = deadline.wire }
  }

  init(_ offer: OrderID, subletting trade: TradeID) {
    self.init(.sublet, key: offer.bytes) { $0.lease = .init(trade.bytes) }
  }

  init(_ bid: OrderID, purpose: BidExtension) {
    self.init(.extendingBid, key: bid.bytes) {
      $0.timeMs = purpose.expiry.wire
      $0.lease = .init(purpose.lease?.bytes ?? [])
    }
  }
}

/// What a bid is for, where several leases could continue in the hours that it buys.
struct BidExtension: Sendable {
  /// The lease that it extends; nil for a new machine.
  let lease: TradeID?
  /// When the bid has certainly left the book.
  let expiry: Timestamp
}

/// The rows of a store, decoded.
struct StoredLedger {
  private(set) var leases: [TradeID: SavedLease] = [:]
  private(set) var accounts: [AccountMessage] = []
  private(set) var restore: Restore?
  private(set) var recoveries: [(node: NodeID, stage: Recovery.Stage, restoreTime: Timestamp)] = []
  private(set) var extensions: [OrderID: BidExtension] = [:]
  private(set) var channels: [ChannelID: ChannelStatus] = [:]
  private(set) var claimNotes: [ClaimID: ClaimNotes] = [:]
  private(set) var openInvoices: [OpenInvoice] = []
  private(set) var historyReadAfter: Timestamp?
  private(set) var routingFees: [PaymentHash: Int64] = [:]
  private(set) var releasedPayouts: [NodeID: Int64] = [:]
  private(set) var byHand: HandDeliveries = HandDeliveries()
  private(set) var lastUnbilledDeadline: Timestamp?
  private var indexedProfiles: [TradeID: [(index: UInt8, signed: SignedProfile)]] = [:]
  /// Why rows could not be read.
  private(set) var faults: [DocumentError] = []

  init(_ rows: [StoredRow]) {
    for row in rows {
      do {
        try read(row)
      } catch {
        faults.append(error)
      }
    }
  }

  /// The profiles of each trade, in the order of their indexes.
  var profiles: [TradeID: [SignedProfile]] {
    indexedProfiles.mapValues { $0.sorted { $0.index < $1.index }.map(\.signed) }
  }

  private mutating func read(_ row: StoredRow) throws(DocumentError) {
    let bytes = row.bytes ?? []
    switch row.kind {
    case .lease:
      let lease = try SavedLease(decoding: bytes)
      leases[lease.trade] = lease
    case .account:
      accounts.append(try AccountMessage(wire: WireAccount(canonical: bytes)))
    case .restore:
      let note = try WireLedgerNote(canonical: bytes)
      restore = Restore(time: try Field.time(note.timeMs), backupTime: try Field.time(note.backupMs, "backup_ms"))
    case .recovery:
      let note = try WireLedgerNote(canonical: bytes)
      let node: NodeID = try Field.identifier(row.key.dropLast(), "node")
      guard row.key.last != Recovery.Stage.paymentsOnly else { return }
      recoveries.append((node, try Field.choice(row.key.last ?? 0, "stage"), try Field.time(note.timeMs)))
    case .profile:
      guard case .profile(let signed) = try BulletinContent(decoding: bytes) else {
        throw .field("content", value: "a broken lease", allowed: "a profile")
      }
      let trade: TradeID = try Field.identifier(row.key.dropLast(), "trade")
      indexedProfiles[trade, default: []].append((row.key.last ?? 0, signed))
    case .channel:
      let status = try ChannelStatus(decoding: bytes)
      channels[status.id] = status
    case .claimNotes:
      claimNotes[try Field.identifier(row.key, "claim")] = try ClaimNotes(decoding: bytes)
    case .openInvoice:
      openInvoices.append(try OpenInvoice(decoding: bytes))
    case .lightningHistory:
      historyReadAfter = try Field.time(WireLedgerNote(canonical: bytes).timeMs)
    case .routingFee:
      routingFees[try Field.identifier(row.key, "hash")] = Int64(clamping: try WireLedgerNote(canonical: bytes).feeMsat)
    case .releasedPayouts:
      let micros = Int64(clamping: try WireLedgerNote(canonical: bytes).micros)
      releasedPayouts[try Field.identifier(row.key, "node")] = micros
    case .lastUnbilledTrade:
      lastUnbilledDeadline = try Field.time(WireLedgerNote(canonical: bytes).timeMs)
    case .sublet:
      let trade: TradeID = try Field.identifier(WireLedgerNote(canonical: bytes).lease, "lease")
      byHand.sublets.set(try Field.identifier(row.key, "offer"), under: trade, isMember: true)
    case .extendingBid:
      let note = try WireLedgerNote(canonical: bytes)
      let lease: TradeID? = note.lease.isEmpty ? nil : try Field.identifier(note.lease, "lease")
      extensions[try Field.identifier(row.key, "bid")] = BidExtension(lease: lease, expiry: try Field.time(note.timeMs))
    }
  }
}
