import Market
import ProviderTerms

/// Carries out a wallet's searches for the deposits that it does not remember.
struct DepositFinder: Sendable {
  /// Free servers tend to keep old states and refuse logs, and an owner's own server tends to do the opposite.
  private enum Method {
    case states(Bisection)
    case logs
  }

  /// About ten seconds at a public server. Nothing else happens in the wallet meanwhile.
  private static let stepsPerRound = 50

  private let wallet: EVMAddress
  private let asset: Asset
  private var method = Method.states(Bisection())
  /// Why the search has last failed. A server can refuse it and serve everything else.
  private(set) var outage: Outage?

  init(wallet: EVMAddress, asset: Asset) {
    self.wallet = wallet
    self.asset = asset
  }

  /// Takes the searches that are due some steps further, and adds the channels that it finds.
  mutating func search(_ chain: some Chain, for memory: inout WalletMemory, now: Timestamp) {
    for _ in 0..<Self.stepsPerRound {
      guard let index = memory.searches.firstIndex(where: { $0.notBefore <= now }) else {
        outage = nil
        return
      }
      do {
        switch method {
        case .states(let bisection): try searchStates(index, bisection, on: chain, for: &memory, now: now)
        case .logs: try searchLogs(index, on: chain, for: &memory, now: now)
        }
      } catch {
        outage = Outage(error, continuing: outage, now: now)
        return
      }
    }
  }

  private mutating func searchStates(
    _ index: Int, _ known: Bisection, on chain: some Chain, for memory: inout WalletMemory, now: Timestamp
  )
    throws(ChainError)
  {
    var bisection = known
    switch bisection.step(in: memory.searches[index].blocks) {
    case .ask(let figure, let block):
      do {
        bisection.note(figure, at: block, value: try chain.figure(figure, of: wallet, at: block))
      } catch {
        guard error.mayLackHistory else { throw error }
        method = .logs
        return
      }
      method = .states(bisection)
    case .read(let block):
      let page = try chain.deposits(by: wallet, in: block...block)
      bisection.forget(from: block)
      method = .states(bisection)
      take(page, from: block, inSearch: index, of: &memory, now: now)
    case .finished: finishSearch(index, of: &memory)
    }
  }

  private mutating func searchLogs(_ index: Int, on chain: some Chain, for memory: inout WalletMemory, now: Timestamp)
    throws(ChainError)
  {
    let range = memory.searches[index].logRange
    let page: DepositPage
    do {
      page = try chain.deposits(by: wallet, in: range)
    } catch {
      // A wide range can also time out. A rate limit says nothing about the range.
      let hasNarrowed = error != .rateLimited && memory.searches[index].narrow()
      if case .refused = error, hasNarrowed { return }
      if !hasNarrowed { method = .states(Bisection()) }
      throw error
    }
    memory.searches[index].widen()
    take(page, from: range.lowerBound, inSearch: index, of: &memory, now: now)
  }

  private mutating func take(
    _ page: DepositPage, from block: Int64, inSearch index: Int, of memory: inout WalletMemory, now: Timestamp
  ) {
    outage = nil
    for channel in page.channels where channel.payer == wallet && channel.terms.asset == asset {
      memory.watchOutgoing(channel, isOpenedHere: false, now: now)
    }
    if memory.searches[index].advance(past: block, at: page.startTime) { finishSearch(index, of: &memory) }
  }

  private mutating func finishSearch(_ index: Int, of memory: inout WalletMemory) {
    memory.searches.remove(at: index)
    method = .states(Bisection())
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
