import Market

/// How a wallet searches old blocks. Free servers tend to keep old states and refuse logs, and an owner's own server
/// tends to do the opposite.
enum SearchMethod: Sendable {
  case states(Bisection)
  case logs
}

/// Finding the deposits that a wallet does not remember.
extension WalletCore {
  /// About ten seconds at a public server. Nothing else happens in the wallet meanwhile.
  private static let searchStepsPerRound = 50
  /// How many of the newest blocks are searched a second time, in case a server that lags has left some of their logs out.
  /// Base makes as many in ``lagMilliseconds``.
  private static let repeatedBlocks: Int64 = 3000

  /// Whether deposits from before a restore may still be missing.
  public var isSearching: Bool { memory.searches.contains { $0.notBefore == .zero } }

  /// Begins to search the blocks since the last one that the wallet remembers.
  mutating func beginSearch(through block: Int64, now: Timestamp) {
    let blocks = min(memory.block, block)...block
    let newest = blocks.clamped(to: block - Self.repeatedBlocks...block)
    memory.searches.append(DepositSearch(blocks: blocks))
    memory.searches.append(DepositSearch(blocks: newest, notBefore: now + Self.lagMilliseconds))
  }

  mutating func search(_ chain: some Chain, now: Timestamp) {
    for _ in 0..<Self.searchStepsPerRound {
      guard let index = memory.searches.firstIndex(where: { $0.notBefore <= now }) else {
        searchOutage = nil
        return
      }
      do {
        switch searchMethod {
        case .states(let bisection): try searchStates(index, bisection, on: chain, now: now)
        case .logs: try searchLogs(index, on: chain, now: now)
        }
      } catch {
        searchOutage = Outage(error, continuing: searchOutage, now: now)
        return
      }
    }
  }

  private mutating func searchStates(_ index: Int, _ known: Bisection, on chain: some Chain, now: Timestamp)
    throws(ChainError)
  {
    var bisection = known
    switch bisection.step(in: memory.searches[index].blocks) {
    case .ask(let figure, let block):
      do {
        bisection.note(figure, at: block, value: try chain.figure(figure, of: address, at: block))
      } catch {
        guard error.mayLackHistory else { throw error }
        searchMethod = .logs
        return
      }
      searchMethod = .states(bisection)
    case .read(let block):
      let page = try chain.deposits(by: address, in: block...block)
      bisection.forget(from: block)
      searchMethod = .states(bisection)
      take(page, from: block, inSearch: index, now: now)
    case .finished: finishSearch(index)
    }
  }

  private mutating func searchLogs(_ index: Int, on chain: some Chain, now: Timestamp) throws(ChainError) {
    let range = memory.searches[index].logRange
    let page: DepositPage
    do {
      page = try chain.deposits(by: address, in: range)
    } catch {
      // A wide range can also time out. A rate limit says nothing about the range.
      let hasNarrowed = error != .rateLimited && memory.searches[index].narrow()
      if case .refused = error, hasNarrowed { return }
      if !hasNarrowed { searchMethod = .states(Bisection()) }
      throw error
    }
    memory.searches[index].widen()
    take(page, from: range.lowerBound, inSearch: index, now: now)
  }

  private mutating func take(_ page: DepositPage, from block: Int64, inSearch index: Int, now: Timestamp) {
    searchOutage = nil
    for channel in page.channels where channel.payer == address && channel.terms.asset == asset {
      guard !memory.channels.contains(where: { $0.channel == channel }) else { continue }
      memory.channels.append(ChannelRecord(channel, isIncoming: false, now: now))
    }
    if memory.searches[index].advance(past: block, at: page.startTime) { finishSearch(index) }
  }

  private mutating func finishSearch(_ index: Int) {
    memory.searches.remove(at: index)
    searchMethod = .states(Bisection())
  }
}

extension ChainError {
  /// Some servers call a block unknown whose state they have pruned.
  fileprivate var mayLackHistory: Bool {
    switch self {
    case .refused, .lagging: true
    case .unreachable, .rateLimited, .wrongChain, .unsuitable: false
    }
  }
}
