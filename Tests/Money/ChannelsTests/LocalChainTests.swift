import ChainClient
import EVM
import Market
import NodeProcesses
import ProviderTerms
import Testing

@testable import Channels

@Suite(
  "Wallets on the local chain", .serialized, .timeLimit(.minutes(10)),
  .enabled(if: LocalChain.isInstalled, "needs scripts/setup --tests"))
struct LocalChainTests {
  @Test("a channel is opened, topped up, claimed and refunded, and both wallets are emptied")
  func life() async throws {
    let counter = try await Counter()
    try counter.want(2 * dollar)
    counter.run(counter.renter)
    #expect(try counter.balances == [95 * dollar, 0], "the smallest deposit")
    try counter.pay(total: dollar / 10)
    counter.run(counter.provider)
    #expect(counter.provider.kinds == [], "ten cents are not worth the gas")

    try counter.want(20 * dollar)
    counter.run(counter.renter)
    #expect(counter.renter.core.memory.channels.map(\.state?.balanceMicros) == [22_100_000])
    try counter.pay(total: 7 * dollar)
    counter.run(counter.provider)
    #expect(try counter.balances == [77_900_000, 7 * dollar])

    try counter.pay(total: 7 * dollar + 1)
    try counter.want(0)
    counter.run(counter.renter)
    try counter.skip(hour)
    counter.run(counter.renter, counter.provider, counter.renter)
    #expect(try counter.balances == [93 * dollar - 1, 7 * dollar + 1])
    #expect(counter.renter.kinds == [.deposit, .deposit, .notice])
    #expect(counter.provider.kinds == [.claim, .payout, .claim, .payout, .refund])

    let savings = "0x5555555555555555555555555555555555555555"
    counter.renter.core.withdraw(to: EVMAddress(savings), now: counter.now)
    counter.run(counter.renter)
    #expect(try counter.chain.tokens(of: savings) == 93 * dollar - 1)
    #expect(counter.renter.kinds.suffix(2) == [.transfer, .gasTransfer] && counter.renter.core.destination == nil)
    #expect(try #require(counter.renter.core.affordableTransactions) < 10)
  }

  @Test("a provider collects what it has earned, returns the advance unasked, and the next deposit is safe from it")
  func advance() async throws {
    let counter = try await Counter()
    try counter.want(30 * dollar)
    counter.run(counter.renter)
    try counter.pay(total: 30 * dollar, advance: 23 * dollar)
    counter.run(counter.provider)
    #expect(try counter.balances == [67 * dollar, 7 * dollar])
    try counter.pay(total: 30 * dollar, advance: 22 * dollar)
    try counter.provider.restart(with: counter.provider.disk)
    try counter.skip(hour)
    counter.run(counter.provider)
    #expect(try counter.balances == [92 * dollar, 8 * dollar])
    counter.run(counter.renter)
    #expect(counter.renter.core.memory.channels.map(\.state?.balanceMicros) == [8 * dollar, 33 * dollar])
  }

  @Test("emptying a wallet waits for an advance with a vanished provider, and leaves what that has earned")
  func advanceWithVanishedProvider() async throws {
    let counter = try await Counter()
    try counter.want(2 * dollar)
    counter.run(counter.renter)
    try counter.pay(total: 5 * dollar, advance: 3 * dollar)
    try counter.want(0)
    let savings = "0x5555555555555555555555555555555555555555"
    counter.renter.core.withdraw(to: EVMAddress(savings), now: counter.now)
    counter.run(counter.renter)
    try counter.skip(25 * hour)
    counter.run(counter.renter, counter.provider)
    #expect(try counter.chain.tokens(of: savings) == 98 * dollar)
    #expect(try counter.balances == [0, 2 * dollar] && counter.renter.core.destination == nil)
  }

  @Test(
    "a wallet that has only its key finds its deposit in the logs of a pruned server, and outwaits a vanished provider")
  func restore() async throws {
    let counter = try await Counter()
    try counter.want(2 * dollar)
    counter.run(counter.renter)
    try counter.chain.call("test_mine", 300)
    try counter.chain.call("test_setFaults", ["max_log_range": 0, "kept_states": 20])
    try counter.want(0)
    try counter.renter.restart(with: WalletMemory())
    counter.run(counter.renter)
    try counter.skip(300_000)
    counter.run(counter.renter)
    #expect(counter.problems(of: counter.renter).contains { if case .searchFailing = $0 { true } else { false } })
    try counter.chain.call("test_setFaults", ["max_log_range": 10, "kept_states": 20])
    counter.run(counter.renter, counter.renter)
    #expect(counter.renter.core.lockedMicros(counter.renter.demand) == 5 * dollar && !counter.renter.core.isSearching)

    try counter.skip(hour)
    counter.run(counter.renter)
    try counter.skip(23 * hour)
    try counter.renter.restart(with: counter.renter.disk)
    counter.run(counter.renter)
    #expect(try counter.balances == [95 * dollar, 0], "the notice is still running")
    try counter.skip(hour + 5000)
    counter.run(counter.renter)
    #expect(try counter.balances == [100 * dollar, 0])
  }

  @Test("at five requests a second and without logs, a wallet deposits, and finds that again with only its key")
  func publicServer() async throws {
    let counter = try await Counter(isPublic: true)
    try counter.want(2 * dollar)
    counter.run(counter.renter, rounds: 1)
    #expect(try counter.balances == [95 * dollar, 0])
    try counter.want(0)
    try counter.chain.call("test_mine", 1000)
    try counter.renter.restart(with: WalletMemory())
    counter.run(counter.renter, rounds: 2)
    #expect(counter.renter.core.lockedMicros(counter.renter.demand) == 5 * dollar && !counter.renter.core.isSearching)
  }

  @Test("a renter without gas has one deposit submitted, finds it with only its key, and gets the rest back")
  func withoutGas() async throws {
    let counter = try await Counter(renterHasGas: false)
    try counter.want(2 * dollar)
    counter.run(counter.renter)
    try counter.renter.restart(with: counter.renter.disk)
    counter.run(counter.renter)
    #expect(counter.renter.core.authorizations.count == 1 && counter.problems(of: counter.renter) == [])
    counter.passRequests()
    counter.run(counter.provider)
    try counter.provider.restart(with: WalletMemory())
    counter.run(counter.provider, counter.renter)
    let locked = counter.renter.core.lockedMicros(counter.renter.demand)
    #expect((4_999_000..<5 * dollar).contains(locked) && counter.renter.core.authorizations == [])

    // The owner replaces what was locked with a round sum.
    try counter.chain.fund(counter.renter.address, micros: 5 * dollar, gas: false)
    try counter.want(0)
    try counter.renter.restart(with: WalletMemory())
    counter.run(counter.renter)
    #expect(counter.renter.core.lockedMicros(counter.renter.demand) == locked)
    try counter.pay(total: dollar)
    try counter.skip(hour)
    counter.run(counter.renter)
    counter.passRequests()
    counter.run(counter.provider)
    #expect(try counter.balances == [104 * dollar, dollar])
  }

  @Test("a restored renter finds a deposit that is submitted late, while it waits for a new one")
  func lateDeposit() async throws {
    let counter = try await Counter(renterHasGas: false)
    counter.run(counter.renter)
    let backup = counter.renter.disk
    try counter.want(2 * dollar)
    counter.run(counter.renter)
    counter.passRequests()
    let lost = try #require(counter.renter.core.authorizations.first)

    try counter.skip(1000)
    try counter.renter.restart(with: backup)
    counter.renter.demand.restoredAt = counter.now
    counter.run(counter.renter)
    #expect(counter.renter.core.authorizations.count == 1 && counter.renter.core.authorizations != [lost])
    counter.run(counter.provider, counter.renter)
    #expect(counter.renter.core.lockedMicros(counter.renter.demand) == lost.micros)
  }

  @Test("a sponsored deposit counts against the budget until it has earned its gas, and an unused one expires")
  func sponsoring() async throws {
    let counter = try await Counter(renterHasGas: false)
    try counter.want(2 * dollar)
    counter.run(counter.renter)
    counter.passRequests()
    try counter.want(0)
    try counter.skip(301_000)
    counter.run(counter.provider, counter.renter)
    #expect(try counter.balances == [100 * dollar, 0] && counter.renter.core.authorizations == [])

    try counter.want(2 * dollar)
    counter.run(counter.renter)
    counter.passRequests()
    counter.run(counter.provider, counter.renter)
    let gas = try #require(counter.provider.core.memory.gasCosts.first).micros
    #expect(counter.provider.kinds == [.sponsoredDeposit] && counter.provider.core.unearnedGasMicros == 3 * gas)
    try counter.pay(total: gas)
    counter.run(counter.provider)
    #expect(counter.provider.core.unearnedGasMicros == 2 * gas)
  }

  @Test("another server takes over from one that is down, and a transaction is final after the set time")
  func fallback() async throws {
    let counter = try await Counter()
    let closed = try #require(RPCEndpoint("http://127.0.0.1:\(try LoopbackPort.findFree().port)"))
    counter.renter.server = FailoverChain(
      endpoint: closed, fallbacks: [try #require(RPCEndpoint(counter.chain.url))], asset: counter.renter.core.asset,
      finality: Finality(duration: 300_000))
    try counter.want(2 * dollar)
    counter.run(counter.renter)
    #expect(counter.renter.core.snapshot?.tokenMicros == 0)
    for _ in 0..<40 { try counter.skip(10_000) }
    counter.run(counter.renter)
    #expect(try counter.balances == [95 * dollar, 0] && counter.renter.kinds == [])
    for _ in 0..<40 { try counter.skip(10_000) }
    counter.run(counter.renter)
    #expect(try counter.balances == [95 * dollar, 0] && counter.renter.kinds == [.deposit])
  }

  @Test("a provider counts the gas that the chain has charged it, including the data fee")
  func gasCosts() async throws {
    let counter = try await Counter()
    try counter.want(20 * dollar)
    counter.run(counter.renter)
    try counter.pay(total: 7 * dollar)
    counter.run(counter.provider)
    let snapshot = try #require(counter.provider.core.snapshot)
    let chargedMicros = Int64((1_000_000_000_000_000_000 - snapshot.gasBalance) * 4000 / 1_000_000_000_000)
    let costs = counter.provider.core.report(isFresh: false).gasCosts.map(\.micros)
    #expect(snapshot.dataFeePerByte > 0 && costs.count == 2)
    #expect((0...1).contains(chargedMicros - costs.reduce(0, +)))
    #expect(counter.renter.core.report(isFresh: false).gasCosts == [])
  }

  @Test("a stuck deposit is replaced, one that a reorganisation drops is made again, and neither is made twice")
  func stuckAndReorganised() async throws {
    let counter = try await Counter()
    let before = try counter.chain.call("test_snapshot")
    try counter.chain.call("test_setFaults", ["min_priority_fee": 1_500_000])
    try counter.want(2 * dollar)
    for _ in 0..<3 {
      #expect(try counter.balances == [100 * dollar, 0])
      counter.run(counter.renter)
      try counter.renter.restart(with: counter.renter.disk)
      try counter.skip(61_000)
    }
    #expect(try counter.balances == [95 * dollar, 0])
    #expect(counter.renter.core.memory.transactions.map(\.state) == [.confirmed])

    try counter.chain.call("test_setFaults", [String: Int]())
    try counter.chain.call("test_reorganize", before)
    #expect(try counter.balances == [100 * dollar, 0])
    counter.run(counter.renter)
    #expect(try counter.balances == [95 * dollar, 0])
    #expect(counter.renter.core.memory.channels.map(\.isRetired) == [false], "the channel stays in use")

    // Without a memory, and with a server that has not seen the deposit yet.
    try counter.chain.call("test_setFaults", ["lag": 20])
    try counter.renter.restart(with: WalletMemory())
    counter.run(counter.renter)
    #expect(try counter.balances == [95 * dollar, 0])
  }

  @Test("with the token paused, vouchers are claimed before the notice runs out, and paid out afterwards")
  func paused() async throws {
    let counter = try await Counter()
    try counter.want(2 * dollar)
    counter.run(counter.renter)
    try counter.pay(total: dollar / 2)
    // The renter forgets its voucher, and gives notice for everything.
    counter.renter.demand = WalletDemand(node: counter.renter.identity.nodeID)
    counter.run(counter.renter)
    try counter.chain.call("test_setPaused", true)
    try counter.skip(hour)
    counter.run(counter.renter, counter.provider)
    try counter.skip(25 * hour)
    counter.run(counter.renter, counter.provider)
    #expect(counter.provider.kinds == [.claim])
    #expect(
      counter.problems(of: counter.provider).contains {
        if case .blocked(.payout, .reverts) = $0 { true } else { false }
      })

    try counter.chain.call("test_setPaused", false)
    try counter.skip(60_000)
    counter.run(counter.renter, counter.provider)
    #expect(try counter.balances == [99_500_000, 500_000])
    #expect(counter.problems(of: counter.provider) == [])
  }

  @Test("a server on another chain, one that is down, and an address without a token are reported, and nothing is sent")
  func badServers() async throws {
    let counter = try await Counter()
    try counter.want(2 * dollar)
    try counter.chain.call("test_setFaults", ["chain_id": 1])
    counter.run(counter.renter, counter.provider)
    #expect(counter.problems(of: counter.renter) == [.outage(.wrongChain(1))])
    #expect(counter.provider.core.publishedTerms == nil)

    try counter.chain.call("test_setFaults", ["down": true])
    counter.run(counter.renter, rounds: 1)
    #expect(counter.problems(of: counter.renter) == [.outage(.unreachable("HTTP status 503"))])

    try counter.chain.call("test_setFaults", [String: Int]())
    let nothing = Asset(chainID: counter.chain.id, token: try #require(EVMAddress(Counter.payout)))
    counter.renter.server = FailoverChain(
      endpoint: try #require(RPCEndpoint(counter.chain.url)), asset: nothing, finality: Finality())
    counter.run(counter.renter)
    #expect(
      counter.problems(of: counter.renter) == [.outage(.unsuitable("\(nothing.token) is not a token with 6 decimals"))])
    #expect(try counter.balances == [100 * dollar, 0])
  }
}
