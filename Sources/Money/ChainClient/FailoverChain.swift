import Channels
import EVM
import ProviderTerms

/// A chain behind several servers. The next one takes over when one fails. One thread at a time may use it.
public final class FailoverChain: Chain {
  /// How long a fallback server is used before the first server is tried again.
  private static let fallbackTime = Duration.seconds(600)

  private let endpoints: [RPCEndpoint]
  private let servers: [RPCChain]
  /// The fallback server that is in use, and since when.
  private var fallback: (index: Int, since: ContinuousClock.Instant)?

  /// - Parameter fallbacks: the servers to use when the first fails, in order.
  public init(endpoint: RPCEndpoint, fallbacks: [RPCEndpoint] = [], asset: Asset, finality: Finality) {
    endpoints = [endpoint] + fallbacks
    servers = endpoints.map { RPCChain(endpoint: $0, asset: asset, finality: finality) }
  }

  /// The fallback server that is in use; nil while the first server is.
  public var activeFallback: RPCEndpoint? { fallback.map { endpoints[$0.index] } }

  /// Reads the wallet and its channels at the latest final block, all from one server.
  public func snapshot(_ query: ChainQuery) throws(ChainError) -> ChainSnapshot {
    if let fallback, fallback.since + Self.fallbackTime <= .now { self.fallback = nil }
    let (snapshot, index) = try ask { (server) throws(ChainError) in try server.snapshot(query) }
    if index != fallback?.index { fallback = index == 0 ? nil : (index, .now) }
    return snapshot
  }

  /// Simulates a call.
  public func estimateGas(_ call: WalletCall) throws(ChainError) -> Int64 {
    try ask(isRefusalFinal: true) { (server) throws(ChainError) in try server.estimateGas(call) }.answer
  }

  /// Broadcasts a transaction.
  public func submit(_ transaction: EVMTransaction, making call: WalletCall) throws(ChainError) {
    _ = try ask(isRefusalFinal: true) { (server) throws(ChainError) in try server.submit(transaction) }
  }

  /// Reads a figure of a wallet in an old block.
  public func figure(_ figure: WalletFigure, of wallet: EVMAddress, at block: Int64) throws(ChainError) -> Int64 {
    try ask { (server) throws(ChainError) in try server.figure(figure, of: wallet, at: block) }.answer
  }

  /// Finds a wallet's deposits.
  public func deposits(by wallet: EVMAddress, in blocks: ClosedRange<Int64>) throws(ChainError) -> DepositPage {
    try ask { (server) throws(ChainError) in try server.deposits(by: wallet, in: blocks) }.answer
  }

  /// Asks one server after another. If all fail, the error is the first server's, which is the one that messages name.
  private func ask<Answer>(isRefusalFinal: Bool = false, _ question: (RPCChain) throws(ChainError) -> Answer)
    throws(ChainError) -> (answer: Answer, index: Int)
  {
    let preferred = fallback?.index ?? 0
    var firstServersError = ChainError.lagging
    for index in [preferred] + servers.indices.filter({ $0 != preferred }) {
      do {
        return (try question(servers[index]), index)
      } catch {
        if case .refused = error, isRefusalFinal { throw error }
        if index == 0 { firstServersError = error }
      }
    }
    throw firstServersError
  }
}
