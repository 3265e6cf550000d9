import NodeAPI
import NodeCrypto
import NodeProcesses

/// What a first purchase with a deposit adds to the time to a shell. The local chain mines each transaction at once and
/// one block confirms it, so no time goes to waiting for blocks.
extension StreamsSection {
  private static let payout = "0x9999999999999999999999999999999999990001"

  /// The milliseconds from a stranger's bid to the first output of its shell, beside the same for a renter with credit.
  func measureDeposit(_ provider: Subject, _ worker: WorkerProcess, in laboratory: Laboratory) async throws -> [Row] {
    guard LocalChain.isInstalled else {
      laboratory.tell("the deposit is left out; it needs scripts/setup --chain")
      return []
    }
    let chain = try await LocalChain(isPublic: false, log: laboratory.path("chain.log"))
    let strangers = try (1...options.runs).map { try laboratory.subject("stranger\($0)") }
    let friends = try (1...options.runs).map { try laboratory.subject("friend\($0)") }
    let credit =
      "credit: {stranger: 0, nodes: [\(friends.map { "'\($0.identity.nodeID.hex)'" }.joined(separator: ", "))]}"
    try provider.configure("worker: \(worker.socket)\n\(credit)\n" + chain.settings("payout: '\(Self.payout)'"))
    try await provider.stop()
    let address = try await provider.start()
    try await fund(provider, on: chain)

    var withDeposit = Series()
    var onCredit = Series()
    for (stranger, friend) in zip(strangers, friends) {
      try stranger.configure(chain.settings())
      try await stranger.start(peers: [address])
      try await fund(stranger, on: chain)
      withDeposit.append(try await timeFirstPurchase(by: stranger, from: provider, worker))
      try await friend.start(peers: [address])
      onCredit.append(try await timeFirstPurchase(by: friend, from: provider, worker))
    }
    return [Row("\(name)/deposit", withDeposit, "ms", floor: onCredit)]
  }

  private func fund(_ node: Subject, on chain: LocalChain) async throws {
    try chain.fund(try await node.client.call(API.wallet).address ?? "", micros: 100_000_000)
    try await node.poll("its wallet is funded", seconds: 60, every: .milliseconds(100)) {
      try await node.client.call(API.wallet).gasTransactions ?? 0 > 0 ? () : nil
    }
  }

  private func timeFirstPurchase(by renter: Subject, from provider: Subject, _ worker: WorkerProcess) async throws
    -> Double
  {
    let offer = try await provider.client.place(Self.order(.offer, hours: 2))
    try await renter.poll("the offer and its terms are known", seconds: 600, every: .milliseconds(20)) {
      (try? await renter.client.call(API.order, offer.id))?.terms?.depositChain
    }
    let start = Stopwatch.now()
    _ = try await renter.client.place(Self.order(.bid, hours: 1))
    let lease = try await renter.poll("the trade settles", seconds: 60, every: .milliseconds(2)) {
      try await renter.client.leases().first?.id
    }
    try SSHSession([options.nodeProgram, "ssh", "--data", renter.directory, lease.hex, "echo"]).readByte()
    let milliseconds = Double(Stopwatch.now() - start) / 1e6
    _ = try await provider.client.call(API.cancelOrder, offer.id)
    _ = try await provider.client.call(API.endLease, lease, body: LeaseNote(note: nil))
    try await waitForEnd(of: lease, provider, worker)
    await renter.kill()
    return milliseconds
  }
}
