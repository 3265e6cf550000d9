import ChainClient
import EVM
import Foundation
import Market
import NodeCrypto
import NodeProcesses
import ProviderTerms
import Testing
import WalletKeys

@testable import Channels

let dollar: Int64 = 1_000_000
let hour: TimeSpan = 3_600_000
let network = NetworkID(word0: 1, word1: 2, word2: 3, word3: 4)

/// A renter's wallet and a provider's on the local chain, with the vouchers that their ledgers would exchange.
final class Counter {
  /// A wallet with its server and its disk.
  final class Side: WalletHost {
    let identity = Identity.generate()
    var core: WalletCore
    var server: FailoverChain
    var demand: WalletDemand
    var disk = WalletMemory()

    init(on chain: LocalChain, policy: WalletPolicy) throws {
      let asset = Asset(chainID: chain.id, token: try #require(EVMAddress(chain.token)))
      core = WalletCore(key: WalletKey(of: identity, network: network), asset: asset, policy: policy, memory: disk)
      server = FailoverChain(endpoint: try #require(RPCEndpoint(chain.url)), asset: asset, finality: Finality())
      demand = WalletDemand(node: identity.nodeID)
    }

    func demand(after report: WalletReport) -> WalletDemand {
      for (_, status) in report.channels ?? [] where status.isRetired { demand.channels[status.id]?.isRetired = true }
      var current = demand
      for (_, status) in report.channels ?? [] {
        guard let use = demand.channels[status.id] else { continue }
        let returned = max(0, use.voucher.totalMicros - status.state.balanceMicros)
        current.channels[status.id]?.advanceMicros = max(0, use.advanceMicros - returned)
      }
      return current
    }

    func save(_ memory: WalletMemory) { disk = memory }

    /// Starts again from a memory, by way of the bytes that a node stores.
    func restart(with memory: WalletMemory) throws {
      let stored = try JSONDecoder().decode(WalletMemory.self, from: JSONEncoder().encode(memory))
      #expect(stored == memory)
      core = WalletCore(key: core.key, asset: core.asset, policy: core.policy, memory: stored)
    }

    var address: String { core.address.description }
    var kinds: [WalletAction.Kind] { core.memory.transactions.filter { $0.state == .confirmed }.map(\.subject.kind) }
  }

  static let payout = "0x9999999999999999999999999999999999990001"

  let chain: LocalChain
  let renter: Side
  let provider: Side
  private var skipped: TimeSpan = 0

  init(isPublic: Bool = false, renterHasGas: Bool = true) async throws {
    let log = FileManager.default.temporaryDirectory.path + "/p2pnode-chain-\(UUID().uuidString)"
    defer { for path in [log, log + ".ready"] { unlink(path) } }
    chain = try await LocalChain(isPublic: isPublic, log: log)
    var policy = WalletPolicy()
    policy.gasRateMicros = 4000 * dollar
    renter = try Side(on: chain, policy: policy)
    policy.payout = EVMAddress(Self.payout)
    provider = try Side(on: chain, policy: policy)
    try chain.fund(renter.address, micros: 100 * dollar, gas: renterHasGas)
    try chain.fund(provider.address, micros: 0)
  }

  var now: Timestamp { (Timestamp(Date()) + skipped) }

  /// Moves the clocks of the chain and the wallets forward.
  func skip(_ milliseconds: TimeSpan) throws {
    skipped += milliseconds
    try chain.call("test_increaseTime", milliseconds.seconds)
  }

  /// Runs enough rounds for a few transactions in a row.
  func run(_ sides: Side..., rounds: Int = 5) {
    for side in sides {
      for _ in 0..<rounds {
        var core = side.core
        core.runRound(on: side.server, host: side, now: now)
        side.core = core
      }
    }
  }

  /// Has the renter cover so much, or nothing.
  func want(_ micros: Int64) throws {
    renter.demand.rentals = []
    guard micros > 0 else { return }
    let terms = try #require(provider.core.terms)
    renter.demand.add(
      DepositedHours(
        provider: provider.identity.nodeID, terms: terms, micros: micros, requiresCover: true, providerPaysGas: true))
  }

  /// Signs a total in the renter's newest channel, and gives it to both ledgers.
  func pay(total: Int64, advance: Int64 = 0) throws {
    let record = try #require(renter.core.memory.channels.last)
    let balance = try #require(record.state).balanceMicros
    let voucher = Voucher(
      channel: record.channel, provider: provider.identity.nodeID, totalMicros: total, depositMicros: balance,
      time: now,
      key: renter.core.key)
    for (side, other) in [(renter, provider), (provider, renter)] {
      var use = ChannelUse(voucher: voucher, node: other.identity.nodeID, isIncoming: side === provider)
      use.acknowledgedMicros = balance
      use.advanceMicros = advance
      side.demand.channels[record.channel.id] = use
    }
  }

  /// Gives the provider what a renter without gas asks of it.
  func passRequests() {
    let report = renter.core.report(isFresh: false)
    provider.demand.requestedDeposits = report.authorizations
    for channel in report.requestedRefunds { provider.demand.channels[channel.id]?.isRefundRequested = true }
  }

  func problems(of side: Side) -> [WalletProblem] { side.core.problems(side.demand, now: now) }

  /// The tokens of the renter and of the provider's payout address.
  var balances: [Int64] { get throws { try [renter.address, Self.payout].map(chain.tokens(of:)) } }
}
