import Channels
import Leases
import Market
import NodeCrypto
import ProviderTerms

/// Money that a renter has paid and its leases have not used. Both owners are told about it.
public struct UnusedAdvance: Hashable, Sendable {
  /// What has become of the money.
  public enum Outcome: Hashable, Sendable {
    /// It has gone from a channel back to the renter's wallet.
    case returned(ChannelID)
    /// It was left over after a lease, and the provider's owner has to send it back.
    case owed(after: TradeID)
  }

  /// The other owner.
  public let node: NodeID
  /// This node's part.
  public let own: Party
  /// The amount in micro-units.
  public let micros: Int64
  /// What has become of it.
  public let outcome: Outcome
  /// Since when that is so.
  public let time: Timestamp
}

extension LedgerCore {
  /// The advances that have been returned or are owed back, the oldest first.
  ///
  /// - Complexity: O(accounts + channels + live leases + the entries of accounts in which something is owed back).
  public func unusedAdvances(now: Timestamp) -> [UnusedAdvance] {
    var found: [UnusedAdvance] = []
    for own in [Party.provider, .renter] {
      lazy var busy = counterpartiesOfOpenLeases(as: own, now: now)
      for account in accounts.accounts.values where accounts.doubt(about: account) == nil {
        found += returnedAdvances(in: account, as: own)
        if let owed = owedAdvance(in: account, as: own), !busy.contains(account.node) { found.append(owed) }
      }
    }
    return found.sorted { ($0.time, $0.node, $0.micros) < ($1.time, $1.node, $1.micros) }
  }

  private func returnedAdvances(in account: Account, as own: Party) -> [UnusedAdvance] {
    let journal = account.journal
    return journal.channels.channels.values.compactMap { ledger in
      guard ledger.isIncoming == (own == .provider), let status = ledger.status, status.isRetired else { return nil }
      let micros = min(ledger.highest.totalMicros, ledger.acknowledgedMicros) - ledger.spentMicros
      // A withdrawal that leaves a debt has taken more than an advance.
      guard micros > 0, (ledger.isIncoming ? journal.creditGiven : journal.creditTaken) <= 0 else { return nil }
      return UnusedAdvance(
        node: account.node, own: own, micros: micros, outcome: .returned(status.id), time: status.changedAt)
    }
  }

  private func owedAdvance(in account: Account, as own: Party) -> UnusedAdvance? {
    let journal = account.journal
    let isProvider = own == .provider
    let advances = isProvider ? Advances.received(in: journal) : accounts.dues(in: account).paidAdvances
    let outside = advances.outsideChannelsMicros
    let micros = outside - accounts.lightningStatus.selfReturningMicros(ofAdvance: outside, in: account)
    guard micros > 0 else { return nil }
    let leases = journal.charges.values.filter { $0.isLease && journal.isSold($0) == isProvider }
    guard let last = leases.max(by: { ($0.stopTime, $0.sale.trade) < ($1.stopTime, $1.sale.trade) }) else { return nil }
    let isForNextLease = journal.payments.values.contains { signed in
      let payment = signed.payment
      let isRentersPayment = payment.kind == .payment && journal.isIncoming(payment) == isProvider
      return isRentersPayment && signed.state == .agreed && payment.time > last.stopTime
    }
    guard !isForNextLease else { return nil }
    return UnusedAdvance(
      node: account.node, own: own, micros: micros, outcome: .owed(after: last.sale.trade),
      time: last.stopTime)
  }
}
