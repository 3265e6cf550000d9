import Leases
import Market
import NodeCrypto
import Profiles
import Records
import Settlement

/// Keeping the provider's profile with each trade.
extension LedgerCore {
  /// The provider's profile at the time of a trade; nil if this node has none.
  public func profile(of trade: TradeID) -> SignedProfile? { profiles[trade] }

  /// The providers of the trades that have no profile, ascending.
  public var providersWithoutProfile: [NodeID] { profiles.waiting.keys.sorted() }

  /// Gives a profile to its author's trades that have none. One that was signed after a trade is not what was sold.
  mutating func saw(_ signed: SignedProfile, now: Timestamp, into effects: inout [LedgerEffect]) {
    if signed.signer == own {
      profiles.notePublished(signed)
      accounts.notePublished(signed.profile)
    }
    for sale in profiles.waiting[signed.signer].sorted().compactMap({ sales[$0] }) {
      // A trade has no time of its own, but it settles before its proposal's deadline.
      if signed.profile.time <= sale.terms.deadline { keep(signed, for: sale, now: now, into: &effects) }
    }
  }

  mutating func keep(_ signed: SignedProfile, for sale: Sale, now: Timestamp, into effects: inout [LedgerEffect]) {
    let rows = profiles.keep(signed, for: sale)
    guard !rows.isEmpty else { return }
    effects.append(.write(rows, nil))
    activity.noteChange(of: [sale.trade])
    statePromise(for: sale, now: now, into: &effects)
  }

  mutating func statePromise(for sale: Sale, now: Timestamp, into effects: inout [LedgerEffect]) {
    if let promise = profiles.promise(for: sale) { post(.promised(sale.trade, promise), now: now, into: &effects) }
  }

  /// Deletes the stored profiles of trades that are no longer shown.
  mutating func forgetProfilesWithoutSale(into effects: inout [LedgerEffect]) {
    let unknown = profiles.trades.filter { sales[$0] == nil }.sorted()
    let rows = unknown.flatMap { profiles.forget($0) }
    if !rows.isEmpty { effects.append(.write(rows, nil)) }
  }
}
