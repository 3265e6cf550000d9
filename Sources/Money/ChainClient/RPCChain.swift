import Channels
import EVM
import Market

/// A chain behind a JSON-RPC server. One thread at a time may use it.
public final class RPCChain: Chain {
  private static let channelsPerCall = 50
  /// More gas than a block holds.
  private static let highestGas: Int64 = 1 << 32

  private let session: RPCSession
  private let asset: Asset
  private let confirmations: Int64
  /// Nil until the token and the contract have been checked.
  private var tokenDomain: TypedDataDomain?

  /// - Parameter confirmations: how many blocks make a transaction final, counting its own.
  public init(endpoint: RPCEndpoint, asset: Asset, confirmations: Int64) {
    session = RPCSession(endpoint)
    self.asset = asset
    self.confirmations = confirmations
  }

  /// Reads the wallet and its channels at the latest confirmed block.
  public func snapshot(_ query: ChainQuery) throws(ChainError) -> ChainSnapshot {
    // Asked each time, because the same URL can lead to another server tomorrow.
    let chainID: RPCQuantity = try session.request("eth_chainId")
    guard chainID.clamped() == asset.chainID else { throw .wrongChain(chainID.clamped()) }
    let head = try block(.latest)
    let number = max(0, head.number.clamped() - confirmations + 1)
    let at = RPCValue.quantity(number)
    let confirmed = number == head.number.clamped() ? head : try block(at)
    let domain = try checkContracts(at: at)

    var snapshot = ChainSnapshot(block: number, time: confirmed.time, headTime: head.time, tokenDomain: domain)
    let wallet = RPCValue.bytes(query.wallet.bytes)
    snapshot.baseFee = head.baseFeePerGas.clamped(to: ChainSnapshot.highestFee)
    snapshot.priorityFee = try quantity("eth_maxPriorityFeePerGas").clamped(to: ChainSnapshot.highestFee)
    snapshot.nonce = try quantity("eth_getTransactionCount", wallet, at).clamped()
    snapshot.minedNonce = try quantity("eth_getTransactionCount", wallet, .latest).clamped()
    snapshot.gasBalance = try quantity("eth_getBalance", wallet, at).value
    let balanceCall = Token.readBalance(of: query.wallet, token: asset.token)
    snapshot.tokenMicros = try read(balanceCall, at: at) { ABIReader($0).amount(0) }
    snapshot.channels = try states(of: query.channels, at: at)
    for payout in query.payouts {
      let call = Escrow.readEarnings(payout: payout, token: asset.token)
      snapshot.unsettledMicros[payout] = try read(call, at: at, Escrow.unsettledMicros(in:))
    }
    for (hash, nonce) in query.transactions where nonce < snapshot.nonce {
      let receipt: Receipt? = try session.find("eth_getTransactionReceipt", [.bytes(hash.bytes)])
      snapshot.outcomes[hash] = receipt.map { $0.status.value == 1 }
    }
    guard try block(at).hash == confirmed.hash else {
      throw .unreachable("the chain was reorganised while it was read")
    }
    return snapshot
  }

  /// Simulates a call.
  public func estimateGas(_ call: WalletCall) throws(ChainError) -> Int64 {
    let fields: [String: RPCValue] = [
      "from": .bytes(call.sender.bytes), "to": .bytes(call.call.to.bytes), "data": .bytes(call.call.data),
      "value": .quantity(call.call.value),
    ]
    return max(1, try quantity("eth_estimateGas", .object(fields)).clamped(to: Self.highestGas))
  }

  /// Broadcasts a transaction.
  public func submit(_ transaction: EVMTransaction, making call: WalletCall) throws(ChainError) {
    let _: Word = try session.request("eth_sendRawTransaction", .bytes(transaction.bytes))
  }

  /// Finds deposits by the token's transfers to the collector, since the contract's own events cannot be filtered by payer.
  public func deposits(by wallet: EVMAddress, in blocks: ClosedRange<Int64>) throws(ChainError) -> DepositPage {
    let topics = [Token.transferTopic, Word(wallet), Word(Escrow.collector)]
    let filter: [String: RPCValue] = [
      "address": .bytes(asset.token.bytes), "topics": .list(topics.map { .bytes($0.bytes) }),
      "fromBlock": .quantity(blocks.lowerBound), "toBlock": .quantity(blocks.upperBound),
    ]
    let logs: [Log] = try session.request("eth_getLogs", .object(filter))
    var page = DepositPage(startTime: try block(.quantity(blocks.lowerBound)).time)
    for log in logs {
      let transaction: Transaction = try session.request("eth_getTransactionByHash", .bytes(log.transactionHash.bytes))
      guard let channel = Escrow.channel(depositedBy: transaction.input.bytes, chainID: asset.chainID) else { continue }
      page.channels.append(channel)
      if transaction.from.bytes == wallet.bytes {
        page.lowestNonce = min(page.lowestNonce ?? .max, transaction.nonce.clamped())
      }
    }
    return page
  }

  // MARK: Reading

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

  private func quantity(_ method: String, _ parameters: RPCValue...) throws(ChainError) -> RPCQuantity {
    guard let quantity: RPCQuantity = try session.find(method, parameters) else { throw .lagging }
    return quantity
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

  var time: Timestamp { Timestamp(milliseconds: timestamp.clamped(to: Timestamp.maximum.milliseconds / 1000) * 1000) }
}

private struct Receipt: Decodable {
  let status: RPCQuantity
}

private struct Log: Decodable {
  let transactionHash: Word
}

private struct Transaction: Decodable {
  let from: RPCBytes
  let nonce: RPCQuantity
  let input: RPCBytes
}
