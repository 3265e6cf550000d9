import Market
import NIOPosix
import NodeCrypto
import Synchronization

/// A flood of new keys, which a few peers at a time offer to a node, each peer a share of them.
final class AttackKeyFlood: Sendable {
  /// How often each share is offered at most. Repeating them keeps up the pressure for as long as a test needs it.
  private static let maximumRounds = 20
  private static let peersAtOnce = 4

  private struct Progress {
    var offeredShares: Set<Int> = []
    var fetched: Set<NodeID> = []
  }

  let keys: [AttackKey]
  private let network: NetworkID
  private let shares: [ArraySlice<AttackKey>]
  private let progress = Mutex(Progress())

  init(count: Int, genesis: Genesis) {
    let keys = AttackKeys(genesis: genesis).make(count)
    self.keys = keys
    network = genesis.networkID
    shares = stride(from: 0, to: count, by: AttackKeyPeer.maximumKeys).map {
      keys[$0...].prefix(AttackKeyPeer.maximumKeys)
    }
  }

  /// The number of keys that have been offered. A node whose allowance is full does not ask for them all.
  var offeredCount: Int { progress.withLock { $0.offeredShares }.map { shares[$0].count }.reduce(0, +) }

  var hasOfferedAll: Bool { offeredCount == keys.count }

  /// The number of keys whose entries the node has asked for, counting the peers that have left.
  var fetchedCount: Int { progress.withLock { $0.fetched.count } }

  /// Floods a node while `body` runs.
  func run(against node: TestNode, during body: () async throws -> Void) async throws {
    let attacker = Attacker(address: try await node.address(), network: network, group: .singleton)
    async let flooding: Void = attacker.flood(Self.maximumRounds * shares.count, workers: Self.peersAtOnce) { attempt in
      try await self.offer(share: (attempt - 1) % self.shares.count, for: attacker)
    }
    do {
      defer { attacker.stop() }
      try await body()
    }
    await flooding
  }

  private func offer(share: Int, for attacker: Attacker) async throws {
    let peer = AttackKeyPeer(keys: Array(shares[share]))
    try await peer.visit(for: attacker)
    progress.withLock { progress in
      progress.offeredShares.insert(share)
      progress.fetched.formUnion(peer.fetched)
    }
  }
}
