import Market

extension NodeCore {
  /// What a bid would get if its buyer also took chains. Places nothing.
  public func chainedQuote(_ bid: Bid, now: Timestamp) -> ChainedQuote {
    var quote = ChainedQuote(quote(bid, now: now))
    let search = chainSearch(for: bid, now: now)
    quote.cheapest = search.improve(quote.cheapest, by: .cheapest)
    quote.soonest = search.improve(quote.soonest, by: .soonest)
    return quote
  }

  /// The best chain of each provider for a bid, the best first.
  public func chains(for bid: Bid, by preference: ChainPreference, now: Timestamp) -> [Chain] {
    chainSearch(for: bid, now: now).chains(for: bid, by: preference)
  }

  private func chainSearch(for bid: Bid, now: Timestamp) -> ChainSearch {
    trader.search(among: gossip.peers).chainSearch(for: bid, in: exchange, feeds: gossip.feeds, now: now)
  }
}
