import Channels
import EVM
import Market
import ProviderTerms

/// One round of a wallet, with the RPC server that it uses and the node that it runs in. Either can fail at any step.
final class ModelServer: Chain, WalletHost {
  enum Fault: CaseIterable {
    case down, lagging, wrongChain
  }

  static let confirmations: Int64 = 5

  private let owner: Owner
  private let wallet: EVMAddress
  /// Whether the node has been killed in this round. Nothing that it does afterwards has an effect.
  private(set) var isKilled = false

  init(of owner: Owner, wallet: EVMAddress) {
    self.owner = owner
    self.wallet = wallet
  }

  private var world: World { owner.world }
  private var chain: ModelChain { world.miner.chain }

  /// Kills the node now and then. A round that sends a transaction is the most interesting one to cut short.
  private func step(oneIn odds: Int64) {
    if world.isFaulty, world.happens(oneIn: odds) { isKilled = true }
  }

  private func request(oneIn odds: Int64 = 2000) throws(ChainError) {
    step(oneIn: odds)
    let isLost = world.isFaulty && world.happens(oneIn: 40)
    guard !isKilled, !isLost, owner.serverFault != .down else { throw .unreachable("timeout") }
  }

  /// The server's latest block. Behind one address there may be several servers, some of which lag.
  private func head() -> Int64 {
    let lags = owner.serverFault == .lagging && world.happens(oneIn: 2)
    return ModelChain.number(at: world.time) - (lags ? world.draw(1...600) : 0)
  }

  // MARK: The server

  func snapshot(_ query: ChainQuery) throws(ChainError) -> ChainSnapshot {
    try request()
    guard owner.serverFault != .wrongChain else { throw .wrongChain(1) }
    let head = head()
    let number = head - Self.confirmations + 1
    let state = chain.state(at: number)
    var snapshot = ChainSnapshot(
      block: number, time: ModelChain.time(of: number), headTime: ModelChain.time(of: head),
      tokenDomain: TypedDataDomain(separator: .zero))
    snapshot.baseFee = ModelChain.baseFee
    snapshot.priorityFee = ModelChain.suggestedPriorityFee
    snapshot.nonce = state.nonces[query.wallet, default: 0]
    snapshot.minedNonce = chain.state(at: head).nonces[query.wallet, default: 0]
    snapshot.tokenMicros = state.tokens[query.wallet, default: 0]
    snapshot.gasBalance = state.gas[query.wallet, default: 0]
    for id in query.channels { snapshot.channels[id] = state.channels[id] ?? ChannelState() }
    for payout in query.payouts { snapshot.unsettledMicros[payout] = state.unsettled[payout, default: 0] }
    for (hash, nonce) in query.transactions where nonce < snapshot.nonce {
      let block = chain.blocks.last { $0.mined?.submission.transaction.hash == hash }
      snapshot.outcomes[hash] = block?.mined.map { TransactionOutcome(hasSucceeded: $0.hasSucceeded, cost: nil) }
    }
    return snapshot
  }

  func estimateGas(_ call: WalletCall) throws(ChainError) -> Int64 {
    try request(oneIn: 40)
    guard chain.latest.applying(call.action, from: call.sender, at: world.time) != nil else {
      if chain.latest.isPaused { world.count(.pausedToken) }
      throw .refused("execution reverted")
    }
    return ModelChain.gasUsed
  }

  func submit(_ transaction: EVMTransaction, making call: WalletCall) throws(ChainError) {
    try request(oneIn: 30)
    try world.miner.broadcast(ModelChain.Submission(transaction: transaction, call: call))
    // The answer can be lost too.
    try request(oneIn: 30)
  }

  /// Every other owner has a server with old states and without logs.
  private var keepsOldStates: Bool { owner.market.index.isMultiple(of: 2) }

  func figure(_ figure: WalletFigure, of wallet: EVMAddress, at block: Int64) throws(ChainError) -> Int64 {
    try request()
    guard keepsOldStates else { throw .refused("missing trie node") }
    guard block <= head() else { throw .lagging }
    let state = chain.state(at: block)
    return (figure == .nonce ? state.nonces : state.tokens)[wallet, default: 0]
  }

  func deposits(by wallet: EVMAddress, in blocks: ClosedRange<Int64>) throws(ChainError) -> DepositPage {
    try request()
    let head = head()
    if blocks.count == 1 {
      guard blocks.lowerBound <= head else { throw .lagging }
    } else {
      guard !keepsOldStates else { throw .rateLimited }
      guard blocks.count <= owner.logRange else { throw .refused("the range is too wide") }
    }
    // A server that lags leaves out the logs that it does not have, without saying so.
    let searched = chain.blocks.filter { blocks.contains($0.number) && $0.number <= head }
    let channels = searched.compactMap(\.successfulAction?.fundedChannel).filter { $0.payer == wallet }
    for _ in channels { world.count(.depositFound) }
    return DepositPage(channels: channels, startTime: ModelChain.time(of: blocks.lowerBound))
  }

  // MARK: The node

  func demand(after report: WalletReport) -> WalletDemand {
    if !isKilled { owner.node?.post(.wallet(report)) }
    return owner.node?.wallets?.demand ?? WalletDemand(node: owner.key)
  }

  func save(_ memory: WalletMemory) {
    step(oneIn: memory == owner.disk.wallets[wallet] ? 2000 : 200)
    if !isKilled { owner.disk.wallets[wallet] = memory }
  }
}
