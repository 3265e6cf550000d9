import Channels
import Market
import NodeCrypto
import ProviderTerms

/// What the node's wallets have told the accounts.
package struct WalletFacts: Sendable {
  /// How long an announced deposit is looked for on the chain.
  private static let searchMilliseconds: TimeSpan = 3_600_000
  /// How many announced deposits are looked for at a time. Strangers can announce any number.
  private static let maximumAnnounced = 100

  /// The latest report of each wallet.
  package private(set) var reports: [EVMAddress: WalletReport] = [:]
  /// What has last been read of each channel that was ever funded.
  package private(set) var statuses: [ChannelID: ChannelStatus]
  /// The channels that each wallet has last read. A wallet that has read none since the start is missing.
  private var observed: [EVMAddress: Set<ChannelID>] = [:]
  /// When each deposit was announced that this node has not acknowledged.
  package private(set) var announced: [ChannelID: Timestamp] = [:]
  /// The providers that have not acknowledged a deposit of this node.
  package private(set) var awaitedProviders: Set<NodeID> = []

  package init(statuses: [ChannelID: ChannelStatus] = [:]) { self.statuses = statuses }

  /// Whether a wallet waits for a provider to pay its gas.
  package var hasRequests: Bool {
    reports.values.contains { !$0.authorizations.isEmpty || !$0.requestedRefunds.isEmpty }
  }

  /// The wallet that holds this node's side of a channel; nil if none is running.
  package func wallet(of channel: Channel, isIncoming: Bool) -> WalletReport? {
    let report = reports[isIncoming ? channel.terms.claimant : channel.payer]
    return report?.asset == channel.terms.asset ? report : nil
  }

  /// Whether a withdrawal notice for a renter's channel would be seen in time.
  package func isWatched(_ channel: Channel, now: Timestamp) -> Bool {
    guard let wallet = wallet(of: channel, isIncoming: true), now < wallet.coverValidUntil else { return false }
    return observed[wallet.address]?.contains(channel.id) ?? true
  }

  /// The terms on which the node takes deposits now. The wallets of its former keys take none.
  package var presentTerms: ChannelTerms? { reports.sorted { $0.key < $1.key }.compactMap(\.value.terms).first }

  /// Whether the node takes deposits on a channel's terms.
  package func accepts(_ channel: Channel) -> Bool { reports[channel.terms.claimant]?.terms == channel.terms }

  /// - Returns: the same wallet's report before.
  package mutating func take(_ report: WalletReport, now: Timestamp) -> WalletReport? {
    if let channels = report.channels {
      observed[report.address] = Set(channels.map(\.channel.id))
      // The chain was just read, and has not shown the older deposits in time.
      announced = announced.filter { now < $0.value + Self.searchMilliseconds }
    }
    return reports.updateValue(report, forKey: report.address)
  }

  package mutating func closeAll() { reports = [:] }

  package mutating func setAwaited(_ provider: NodeID, _ isAwaited: Bool) {
    if isAwaited { awaitedProviders.insert(provider) } else { awaitedProviders.remove(provider) }
  }

  package mutating func noteAnnouncement(of id: ChannelID, now: Timestamp) {
    announced[id] = now
    guard announced.count > Self.maximumAnnounced else { return }
    let oldest = announced.min { ($0.value, $0.key) < ($1.value, $1.key) }
    if let oldest { announced[oldest.key] = nil }
  }

  /// Merges a status with what is known.
  ///
  /// A channel that its provider has acknowledged was funded once, even if a restored node first sees it empty. A
  /// reorganisation may have undone its deposit, and then its vouchers have paid nothing.
  ///
  /// - Returns: the result; nil if nothing has changed, or if the channel was never funded.
  package mutating func merge(_ new: ChannelStatus, isAcknowledged: Bool) -> ChannelStatus? {
    guard let known = statuses[new.id] else {
      guard new.state.balanceMicros > 0 || isAcknowledged else { return nil }
      statuses[new.id] = new
      return new
    }
    // A wallet remembers only its latest transactions, and a reorganisation can undo a claim.
    let totals = Set(new.collections.map(\.totalMicros))
    let earlier = known.collections.filter {
      !totals.contains($0.totalMicros) && $0.totalMicros <= new.state.claimedMicros
    }
    let merged = ChannelStatus(
      id: new.id, state: new.state, isRetired: known.isRetired || new.isRetired,
      changedAt: new.state == known.state ? known.changedAt : new.changedAt,
      claims: (earlier + new.collections).sorted { $0.totalMicros < $1.totalMicros })
    guard merged != known else { return nil }
    statuses[new.id] = merged
    return merged
  }
}
