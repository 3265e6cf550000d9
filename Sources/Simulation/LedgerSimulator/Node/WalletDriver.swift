import Accounts
import Channels
import Coordination
import EVM
import Market
import ProviderTerms

/// Runs the rounds of a node's USDC wallets.
final class WalletDriver {
  private unowned let node: RunningNode
  /// The wallet of the present key comes first.
  private var cores: [WalletCore]
  private lazy var alarm = Alarm(on: node) { [unowned self] in runRounds() }

  /// Nil for a node without a wallet.
  init?(_ node: RunningNode) {
    let owner = node.owner
    guard var policy = owner.settings.wallet, let present = owner.addresses.first else { return nil }
    policy.payout = owner.savings
    self.node = node
    cores = zip(owner.walletKeys, owner.addresses).map { key, address in
      WalletCore(
        key: key, asset: Miner.asset, policy: policy, successor: address == present ? nil : present,
        memory: owner.disk.wallets[address] ?? WalletMemory())
    }
  }

  private var world: World { node.world }
  var publishedTerms: ChannelTerms? { cores[0].publishedTerms }
  var typicalCostMicros: Int64 { cores[0].typicalCostMicros }
  var isWithdrawing: Bool { cores[0].destination != nil }

  /// The deposits with a provider that have been sent and are not mined yet. A replacement repeats its nonce.
  func pendingDepositMicros(with provider: Owner) -> Int64 {
    let claimants = provider.addresses.map { Word($0) }
    let pending = cores[0].memory.transactions.filter {
      $0.state == .pending && $0.subject.kind == .deposit && claimants.contains($0.subject.target)
    }
    return Dictionary(pending.map { ($0.nonce, $0.micros) }, uniquingKeysWith: max).values.reduce(0, +)
  }

  /// The wallets for which the node asks its owner for gas.
  var lowOnGas: [EVMAddress] {
    let demand = demand
    let asking = cores.filter { core in
      core.problems(demand, now: world.time).contains { if case .lowGas = $0 { true } else { false } }
    }
    return asking.map(\.address)
  }

  var demand: WalletDemand {
    var demand = node.market.ask { node.ledger.walletDemand(now: world.time).completed(by: $0) }
    for purchase in node.payments?.planned.deposits ?? [] { demand.add(purchase) }
    return demand
  }

  func start() {
    for core in cores { node.post(.wallet(core.report(isFresh: false))) }
    wake()
  }

  func wake(after pause: TimeSpan = 0) { alarm.set(after: max(pause, cores[0].earliestRound - world.time)) }

  /// Begins to send everything to an address, or with nil stops that.
  func withdraw(to address: EVMAddress?) {
    cores[0].withdraw(to: address, now: world.time)
    node.owner.disk.wallets[cores[0].address] = cores[0].memory
    wake()
  }

  private func runRounds() {
    // A cheat turns its wallet off while its node runs.
    guard node.owner.settings.wallet != nil else { return }
    for index in cores.indices {
      var core = cores[index]
      let server = ModelServer(of: node.owner, wallet: core.address)
      core.runRound(on: server, host: server, now: world.time)
      guard !server.isKilled else {
        world.count(.killedInRound)
        return node.owner.crash(for: world.draw(1000...2 * .minute))
      }
      cores[index] = core
    }
    node.leases.publishListing()
    wake(after: cores.map { $0.pause(now: world.time) }.min() ?? 0)
  }

  var planner: DepositPlanner {
    DepositPlanner(wallet: cores[0], demand: node.ledger.walletDemand(now: world.time)) { "\($0)" }
  }
}
