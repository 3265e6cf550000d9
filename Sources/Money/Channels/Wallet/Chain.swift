import EVM
import Market
import ProviderTerms

/// A chain as a wallet uses it. A node implements it over JSON-RPC, and the simulator with a model.
public protocol Chain {
  /// Reads everything that a round needs, at one confirmed block.
  func snapshot(_ query: ChainQuery) throws(ChainError) -> ChainSnapshot

  /// Simulates a call on the latest block, and returns the gas that it needs.
  func estimateGas(_ call: WalletCall) throws(ChainError) -> Int64

  /// Hands a transaction to the chain. It may never be mined.
  func submit(_ transaction: EVMTransaction, making call: WalletCall) throws(ChainError)

  /// A figure of a wallet after an old block. Only servers that keep the chain's history can answer.
  func figure(_ figure: WalletFigure, of wallet: EVMAddress, at block: Int64) throws(ChainError) -> Int64

  /// The deposits of a wallet in some blocks, and perhaps those of others. For more than one block, the server has to
  /// search its logs, which many refuse.
  func deposits(by wallet: EVMAddress, in blocks: ClosedRange<Int64>) throws(ChainError) -> DepositPage
}

/// Why a chain has not done what it was asked.
public enum ChainError: Error, Hashable, Sendable {
  /// The server did not answer, or its answer made no sense.
  case unreachable(String)
  /// The server's latest block is old, or older than one that was seen before.
  case lagging
  /// The server limits the rate of requests, and waiting has not helped.
  case rateLimited
  /// The server is on the chain with this id.
  case wrongChain(Int64)
  /// The contract or the token is not what the wallet needs.
  case unsuitable(String)
  /// The server has answered with an error, such as that a call reverts.
  case refused(String)
}

/// What a wallet wants to know.
public struct ChainQuery: Sendable {
  /// The wallet's address.
  public let wallet: EVMAddress
  /// The channels to read.
  public let channels: [ChannelID]
  /// The payout addresses to read.
  public let payouts: [EVMAddress]
  /// The transactions without a known outcome. Only those whose nonce has been used need to be looked up.
  public let transactions: [(hash: Word, nonce: Int64)]
  /// A server whose latest block is older than this is not believed.
  public let oldestHead: Timestamp
}

/// What changes when a wallet makes a deposit.
public enum WalletFigure: Sendable {
  /// The number of its transactions.
  case nonce
  /// Its tokens.
  case balance
}

/// What has become of a transaction that was mined.
public struct TransactionOutcome: Sendable {
  let hasSucceeded: Bool
  /// What it has cost, including a rollup's data fee; nil if the server does not say.
  let cost: Wei?

  public init(hasSucceeded: Bool, cost: Wei?) {
    self.hasSucceeded = hasSucceeded
    self.cost = cost
  }
}

/// A chain at one confirmed block.
public struct ChainSnapshot: Sendable {
  /// The highest fee for a unit of gas that is believed, in wei. It keeps products of fees far from overflowing.
  public static let highestFee: Int64 = 1_000_000_000_000_000

  /// The block's number.
  public var block: Int64
  /// The block's time.
  public var time: Timestamp
  /// The time of the server's latest block.
  public var headTime: Timestamp
  /// The domain of the token's signatures.
  public var tokenDomain: TypedDataDomain
  /// The base fee of the latest block, in wei.
  public var baseFee: Int64 = 0
  /// The priority fee that the server suggests, in wei.
  public var priorityFee: Int64 = 0
  /// What a rollup charges for each byte of a transaction, in wei.
  public var dataFeePerByte: Int64 = 0
  /// How many transactions of the wallet are confirmed.
  public var nonce: Int64 = 0
  /// How many are mined, confirmed or not.
  public var minedNonce: Int64 = 0
  /// The wallet's tokens.
  public var tokenMicros: Int64 = 0
  /// The wallet's balance in the chain's own currency.
  public var gasBalance: Wei = 0
  /// The channels that were asked for.
  public var channels: [ChannelID: ChannelState] = [:]
  /// What has been claimed for each payout address and not sent to it.
  public var unsettledMicros: [EVMAddress: Int64] = [:]
  /// The transactions that were found.
  public var outcomes: [Word: TransactionOutcome] = [:]

  /// A block in which the wallet has nothing.
  public init(block: Int64, time: Timestamp, headTime: Timestamp, tokenDomain: TypedDataDomain) {
    self.block = block
    self.time = time
    self.headTime = headTime
    self.tokenDomain = tokenDomain
  }
}

/// The deposits in a range of blocks.
public struct DepositPage: Sendable {
  /// The channels that they went to.
  let channels: [Channel]
  /// The time of the range's first block.
  let startTime: Timestamp

  public init(channels: [Channel], startTime: Timestamp) {
    self.channels = channels
    self.startTime = startTime
  }
}
