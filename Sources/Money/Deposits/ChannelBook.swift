import Channels
import Market
import NodeCrypto
import Records
import Settlement

/// The channels of one account: the vouchers and receipts that are on disk, and what the chain says of each.
public struct ChannelBook: Sendable {
  /// Every channel for which there is a voucher. For look-up, or to be sorted.
  public private(set) var channels: [ChannelID: ChannelLedger] = [:]
  /// What the channels to this node have paid.
  package private(set) var received: Int128 = 0
  /// What the channels from this node have paid.
  package private(set) var paid: Int128 = 0
  /// The channels that hold money, or may.
  private var activeIDs: Set<ChannelID> = []
  /// The receipts that were read from the disk before their channel's first voucher.
  private var earlyReceipts: [ChannelID: Int64] = [:]

  package init() {}

  /// What vouchers have paid in both directions, in micro-units.
  public var voucherMicros: Int64 { Int64(jsonClamping: received + paid) }

  /// The channels that hold money or may, the oldest first.
  package var active: [ChannelLedger] {
    let ages = activeIDs.compactMap { id in channels[id].map { (openedAt: $0.channel.salt.openedAt, id: id) } }
    return ages.sorted(by: <).compactMap { channels[$0.id] }
  }

  package mutating func post(_ signed: Signed<Voucher>, isIncoming: Bool) {
    let id = signed.statement.channel.id
    if channels[id] == nil {
      let acknowledged = earlyReceipts.removeValue(forKey: id) ?? 0
      replace(id, with: ChannelLedger(signed.statement, isIncoming: isIncoming, acknowledgedMicros: acknowledged))
    }
    update(id) { $0.add(signed) }
  }

  package mutating func post(_ receipt: DepositReceipt) {
    let id = receipt.channel
    if channels[id] == nil { earlyReceipts[id] = max(earlyReceipts[id] ?? 0, receipt.micros) }
    update(id) { $0.acknowledgedMicros = max($0.acknowledgedMicros, receipt.micros) }
  }

  package mutating func note(_ status: ChannelStatus) { update(status.id) { $0.status = status } }

  private mutating func update(_ id: ChannelID, _ change: (inout ChannelLedger) -> Void) {
    guard var ledger = channels[id] else { return }
    change(&ledger)
    replace(id, with: ledger)
  }

  private mutating func replace(_ id: ChannelID, with ledger: ChannelLedger) {
    let change = Int128(ledger.spentMicros - (channels[id]?.spentMicros ?? 0))
    if ledger.isIncoming { received += change } else { paid += change }
    channels[id] = ledger
    if ledger.status?.state.isEmpty == true { activeIDs.remove(id) } else { activeIDs.insert(id) }
  }
}

/// One channel in an account.
public struct ChannelLedger: Sendable {
  /// Whether this node is the provider.
  public let isIncoming: Bool
  /// The voucher with the highest total.
  package private(set) var highest: Voucher
  /// The highest balance for which the provider has signed a receipt.
  package fileprivate(set) var acknowledgedMicros: Int64
  /// What this node's wallet has last read; nil if it never has.
  public fileprivate(set) var status: ChannelStatus?
  /// The highest voucher of each month.
  private var vouchers: [Month: Signed<Voucher>] = [:]

  fileprivate init(_ voucher: Voucher, isIncoming: Bool, acknowledgedMicros: Int64) {
    self.isIncoming = isIncoming
    self.acknowledgedMicros = acknowledgedMicros
    highest = voucher
  }

  public var channel: Channel { highest.channel }

  /// What the channel has paid, in micro-units. Both nodes derive it from the highest voucher and the chain.
  public var spentMicros: Int64 {
    guard let status else { return min(highest.totalMicros, acknowledgedMicros) }
    let spent = status.state.spentMicros(voucherMicros: highest.totalMicros)
    // A renter can top up a channel whose payout address the provider no longer uses.
    return isIncoming ? min(spent, acknowledgedMicros) : spent
  }

  /// What the provider can count on beyond that. A top-up does not cancel a withdrawal.
  package var coverMicros: Int64 {
    guard let status, !status.isRetired else { return 0 }
    let balance = min(status.state.balanceMicros, acknowledgedMicros)
    return max(0, balance - (status.state.withdrawal?.micros ?? 0) - spentMicros)
  }

  /// What it has paid and the provider has not collected.
  package var uncollectedMicros: Int64 { max(0, spentMicros - (status?.state.claimedMicros ?? 0)) }

  /// Whether what is uncollected may soon go back to the renter.
  package var isClosing: Bool {
    guard let status else { return false }
    let staying = status.state.balanceMicros - (status.state.withdrawal?.micros ?? 0)
    return status.isRetired || staying < spentMicros
  }

  /// Whether the renter has announced more than the provider has acknowledged.
  package var isAwaited: Bool { highest.depositMicros > acknowledgedMicros }

  /// What the channel has paid in each month, the earliest first. The amounts add up to ``spentMicros``.
  public var payments: [ChannelPayment] {
    let months = vouchers.sorted { $0.key < $1.key }.map(\.value)
    var payments: [ChannelPayment] = []
    var previous: Signed<Voucher>?
    for (index, voucher) in months.enumerated() {
      let before = previous?.statement.totalMicros ?? 0
      let total = voucher.statement.totalMicros
      // The chain can show a claim whose voucher was lost in a restore.
      let reached = index == months.count - 1 ? spentMicros : min(total, spentMicros)
      if reached > before {
        payments.append(ChannelPayment(voucher: voucher, previous: previous, micros: reached - before))
      }
      if total > before { previous = voucher }
    }
    return payments
  }

  fileprivate mutating func add(_ signed: Signed<Voucher>) {
    let month = Month(of: signed.statement.time)
    if vouchers[month].map(signed.supersedes) ?? true { vouchers[month] = signed }
    if signed.statement.rank > highest.rank { highest = signed.statement }
  }
}

/// What one channel has paid in one month.
public struct ChannelPayment: Sendable {
  /// The month's highest voucher.
  public let voucher: Signed<Voucher>
  /// The highest voucher of the months before.
  public let previous: Signed<Voucher>?
  /// The amount in micro-units.
  public let micros: Int64

  public init(voucher: Signed<Voucher>, previous: Signed<Voucher>?, micros: Int64) {
    self.voucher = voucher
    self.previous = previous
    self.micros = micros
  }

  /// The same for one channel and month.
  public var id: Digest { voucher.statement.key }

  /// By how much the vouchers alone show that the total has risen.
  public var provenMicros: Int64 { voucher.statement.totalMicros - (previous?.statement.totalMicros ?? 0) }
}

extension Voucher {
  /// The key of its entry in an account. There is one for each month, so that a later voucher does not change a closed
  /// month's statement.
  package var key: Digest { Blake2b.hash(Array("voucher".utf8) + channel.id.bytes + Month(of: time).description.utf8) }

  fileprivate var rank: (Int64, Int64, Timestamp) { (totalMicros, depositMicros, time) }
}

extension Signed<Voucher> {
  /// Whether it replaces another voucher of the same channel.
  package func supersedes(_ other: Signed<Voucher>) -> Bool {
    guard statement.rank == other.statement.rank else { return statement.rank > other.statement.rank }
    return other.wire.encoded().lexicographicallyPrecedes(wire.encoded())
  }
}
