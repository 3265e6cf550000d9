import Gossip
import Market
import NodeCrypto
import Settlement

/// Decides whether this node accepts a proposal: the market must allow it, and so must its credit and its machines.
struct ProposalJudge {
  let offers: OwnOffers
  let pieces: PieceRules
  let limits: CreditLimits
  let roster: Roster
  let feeds: Feeds

  /// The answer in the entry that is being built.
  func answer(to trade: Trade, _ builder: EntryBuilder, by identity: Identity) -> Operation {
    let terms = trade.terms
    switch offers.exchange.judge(terms, at: builder.time) {
    case .reject(let reason, let left): return .reject(trade.id, reason, gpusLeft: left)
    case .accept where pieces.isForOtherHours(terms, in: offers.exchange):
      // Its pieces belong together: in other hours nothing is wanted.
      return .reject(trade.id, .noCapacity, gpusLeft: 0)
    case .accept where !isWanted(terms, at: builder.time):
      // Every version knows this reason, and it counts as nobody's failure.
      return .reject(trade.id, .noHold, gpusLeft: 0)
    case .accept:
      let acceptance = Acceptance(
        trade: trade.id, time: builder.time, sequence: builder.sequence, previous: builder.previous)
      return .accept(trade.signedTerms, acceptance.signed(by: identity, network: offers.genesis.networkID))
    }
  }

  private func isWanted(_ terms: Terms, at time: Timestamp) -> Bool {
    guard limits.allow(terms, for: terms.maker), offers.machineAllowsTrading(terms.makerOrder, at: time),
      !offers.wouldStrandExtension(terms, at: time)
    else { return false }
    // A buyer whose feed is silent may never confirm its purchase.
    return terms.leg == nil || !(feeds.isDoubted(terms.taker) || roster.isSilent(terms.taker, in: feeds, now: time))
  }
}
