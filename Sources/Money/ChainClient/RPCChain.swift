import Channels
import EVM
import Market
import ProviderTerms

/// A chain as one JSON-RPC server shows it.
final class RPCChain {
  private static let channelsPerCall = 50
  /// More gas than a block holds.
  private static let highestGas: Int64 = 1 << 32
  /// How long the fees that change slowly are used again.
  private static let feeLifetimeMilliseconds: TimeSpan = 60_000

  private let session: RPCSession
  private let asset: Asset
  private var finder: FinalBlockFinder
  /// Nil until the token and the contract have been checked.
  private var tokenDomain: TypedDataDomain?
  private var isChainChecked = false
  private var fees: (priority: Int64, perByte: Int64, time: Timestamp)?

  init(endpoint: RPCEndpoint, asset: Asset, finality: Finality) {
    session = RPCSession(endpoint)
    self.asset = asset
    finder = FinalBlockFinder(finality)
  }

  func snapshot(_ query: ChainQuery) throws(ChainError) -> ChainSnapshot {
    // Asked each time, because the same URL can lead to another server tomorrow.
    try checkChain()
    let head = try block(.latest)
    guard head.time >= query.oldestHead else { throw .lagging }
    let final = try finalBlock(below: head)
    let at = RPCValue.quantity(final.height)
    let domain = try checkContracts(at: at)

    var snapshot = ChainSnapshot(block: final.height, time: final.time, headTime: head.time, tokenDomain: domain)
    let wallet = RPCValue.bytes(query.wallet.bytes)
    snapshot.baseFee = head.baseFeePerGas.clamped(to: ChainSnapshot.highestFee)
    (snapshot.priorityFee, snapshot.dataFeePerByte) = try slowFees(at: at, time: head.time)
    snapshot.nonce = try nonce(of: query.wallet, at: at)
    snapshot.minedNonce = final.height == head.height ? snapshot.nonce : try nonce(of: query.wallet, at: .latest)
    snapshot.gasBalance = try (session.request("eth_getBalance", wallet, at) as RPCQuantity).value
    let balanceCall = Token.readBalance(of: query.wallet, token: asset.token)
    snapshot.tokenMicros = try read(balanceCall, at: at) { ABIReader($0).amount(0) }
    snapshot.channels = try states(of: query.channels, at: at)
    for payout in query.payouts {
      let call = Escrow.readEarnings(payout: payout, token: asset.token)
      snapshot.unsettledMicros[payout] = try read(call, at: at, Escrow.unsettledMicros(in:))
    }
    for (hash, nonce) in query.transactions where nonce < snapshot.nonce {
      let receipt: Receipt? = try session.find("eth_getTransactionReceipt", .bytes(hash.bytes))
      snapshot.outcomes[hash] = receipt?.outcome
    }
    guard try block(at).hash == final.hash else {
      throw .unreachable("the chain was reorganised while it was read")
    }
    return snapshot
  }

  func estimateGas(_ call: WalletCall) throws(ChainError) -> Int64 {
    if !isChainChecked { try checkChain() }
    let fields: [String: RPCValue] = [
      "from": .bytes(call.sender.bytes), "to": .bytes(call.call.to.bytes), "data": .bytes(call.call.data),
      "value": .quantity(call.call.value),
    ]
    do {
      let gas: RPCQuantity = try session.request("eth_estimateGas", .object(fields))
      return max(1, gas.clamped(to: Self.highestGas))
    } catch {
      throw error.ofSimulation
    }
  }

  func submit(_ transaction: EVMTransaction) throws(ChainError) {
    let _: Word = try session.request("eth_sendRawTransaction", .bytes(transaction.bytes))
  }

  // MARK: Old blocks

  func figure(_ figure: WalletFigure, of wallet: EVMAddress, at block: Int64) throws(ChainError) -> Int64 {
    if !isChainChecked { try checkChain() }
    switch figure {
    case .nonce: return try nonce(of: wallet, at: .quantity(block))
    case .balance:
      // Before the token was deployed, the call returns nothing.
      let call = Token.readBalance(of: wallet, token: asset.token)
      return try read(call, at: .quantity(block)) { $0.isEmpty ? 0 : ABIReader($0).amount(0) }
    }
  }

  /// A single block is read whole. In several, deposits are found by the token's transfers to the collector, since the
  /// contract's own events cannot be filtered by payer.
  func deposits(by wallet: EVMAddress, in blocks: ClosedRange<Int64>) throws(ChainError) -> DepositPage {
    if !isChainChecked { try checkChain() }
    let first = RPCValue.quantity(blocks.lowerBound)
    guard blocks.count > 1 else {
      let block: FullBlock = try session.request("eth_getBlockByNumber", first, .flag(true))
      return page(of: block.transactions, startTime: block.timestamp.time)
    }
    let topics = [Token.transferTopic, Word(wallet), Word(Escrow.collector)]
    let filter: [String: RPCValue] = [
      "address": .bytes(asset.token.bytes), "topics": .list(topics.map { .bytes($0.bytes) }),
      "fromBlock": first, "toBlock": .quantity(blocks.upperBound),
    ]
    var transactions: [Transaction] = []
    for log in try session.request("eth_getLogs", .object(filter)) as [Log] {
      transactions.append(try session.request("eth_getTransactionByHash", .bytes(log.transactionHash.bytes)))
    }
    return page(of: transactions, startTime: try block(first).time)
  }

  private func page(of transactions: [Transaction], startTime: Timestamp) -> DepositPage {
    let channels = transactions.compactMap { Escrow.channel(depositedBy: $0.input.bytes, chainID: asset.chainID) }
    return DepositPage(channels: channels, startTime: startTime)
  }

  // MARK: Reading

  private func checkChain() throws(ChainError) {
    let chainID: RPCQuantity = try session.request("eth_chainId")
    isChainChecked = chainID.clamped() == asset.chainID
    guard isChainChecked else { throw .wrongChain(chainID.clamped()) }
  }

  private func finalBlock(below head: Block) throws(ChainError) -> Block {
    while true {
      let number = finder.candidate(below: head.height)
      let candidate = number == head.height ? head : try block(.quantity(number))
      if finder.accepts(number, below: head.height, ageMilliseconds: head.time - candidate.time) { return candidate }
    }
  }

  /// The suggested priority fee, and a rollup's fee for each byte. A chain without the oracle returns nothing.
  private func slowFees(at block: RPCValue, time: Timestamp) throws(ChainError) -> (priority: Int64, perByte: Int64) {
    if let fees, abs(time - fees.time) < Self.feeLifetimeMilliseconds { return (fees.priority, fees.perByte) }
    let suggestion: RPCQuantity = try session.request("eth_maxPriorityFeePerGas")
    let priority = suggestion.clamped(to: ChainSnapshot.highestFee)
    let perByte = try read(DataFeeOracle.readFee, at: block, DataFeeOracle.feePerByte(in:))
    fees = (priority, perByte, time)
    return (priority, perByte)
  }

  /// Checks once that the contract and the token exist and are usable.
  private func checkContracts(at block: RPCValue) throws(ChainError) -> TypedDataDomain {
    if let tokenDomain { return tokenDomain }
    // A call to an address without code succeeds and returns nothing.
    let earnings = try result(of: Escrow.readEarnings(payout: asset.token, token: asset.token), at: block)
    guard Escrow.unsettledMicros(in: earnings) != nil else {
      throw .unsuitable("the channel contract \(Escrow.address) is not on this chain")
    }
    guard ABIReader(try result(of: Token.readDecimals(token: asset.token), at: block)).amount(0) == Token.decimals
    else {
      throw .unsuitable("\(asset.token) is not a token with \(Token.decimals) decimals")
    }
    let separator = try read(Token.readDomainSeparator(token: asset.token), at: block) { ABIReader($0).word(0) }
    let domain = TypedDataDomain(separator: separator)
    tokenDomain = domain
    return domain
  }

  private func states(of ids: [ChannelID], at block: RPCValue) throws(ChainError) -> [ChannelID: ChannelState] {
    var states: [ChannelID: ChannelState] = [:]
    for start in stride(from: 0, to: ids.count, by: Self.channelsPerCall) {
      let chunk = ids.dropFirst(start).prefix(Self.channelsPerCall)
      let found = try read(Escrow.readChannels(chunk), at: block) { result in
        Escrow.channelStates(in: result).flatMap { $0.count == chunk.count ? $0 : nil }
      }
      for (id, state) in zip(chunk, found) { states[id] = state }
    }
    return states
  }

  private func read<Value>(_ call: EVMCall, at block: RPCValue, _ decode: ([UInt8]) -> Value?) throws(ChainError)
    -> Value
  {
    guard let value = decode(try result(of: call, at: block)) else {
      throw .unreachable("the answer from \(call.to) is malformed")
    }
    return value
  }

  private func result(of call: EVMCall, at block: RPCValue) throws(ChainError) -> [UInt8] {
    let fields = RPCValue.object(["to": .bytes(call.to.bytes), "data": .bytes(call.data)])
    let answer: RPCBytes = try session.request("eth_call", fields, block)
    return answer.bytes
  }

  private func nonce(of wallet: EVMAddress, at block: RPCValue) throws(ChainError) -> Int64 {
    let count: RPCQuantity = try session.request("eth_getTransactionCount", .bytes(wallet.bytes), block)
    return count.clamped()
  }

  private func block(_ number: RPCValue) throws(ChainError) -> Block {
    try session.request("eth_getBlockByNumber", number, .flag(false))
  }
}

private struct Block: Decodable {
  let number: RPCQuantity
  let hash: Word
  let timestamp: RPCQuantity
  let baseFeePerGas: RPCQuantity

  var height: Int64 { number.clamped() }
  var time: Timestamp { timestamp.time }
}

private struct FullBlock: Decodable {
  let timestamp: RPCQuantity
  let transactions: [Transaction]
}

private struct Receipt: Decodable {
  let status: RPCQuantity
  let gasUsed: RPCQuantity
  let effectiveGasPrice: RPCQuantity?
  /// What a rollup of the OP Stack has charged for the data.
  let l1Fee: RPCQuantity?

  var outcome: TransactionOutcome {
    let execution = effectiveGasPrice.map { Wei(gasUsed.clamped()) * Wei($0.clamped()) }
    let cost = execution.map { $0 + Wei(l1Fee?.clamped() ?? 0) }
    return TransactionOutcome(hasSucceeded: status.value == 1, cost: cost)
  }
}

private struct Log: Decodable {
  let transactionHash: Word
}

private struct Transaction: Decodable {
  let input: RPCBytes
}

extension RPCQuantity {
  /// The number as seconds since 1970.
  fileprivate var time: Timestamp {
    Timestamp(seconds: clamped(to: Timestamp.maximum.seconds))
  }
}
