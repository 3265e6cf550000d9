import Gossip
import Market
import Profiles

/// Providers with cheap offers and fresh signs of life, none of which gives a renter a shell.
package struct UnusableCrowd: Sendable {
  package enum Fault: Sendable {
    /// It has just been switched off, behind its router.
    case off
    /// It has an open port, at which nothing answers.
    case unreachable(PeerAddress)
    /// It is online, and has no worker.
    case manual
  }

  private static let lowestMicros: Int64 = 10_000
  private static let stepMicros: Int64 = 100
  /// Time for the server to fetch the last profiles.
  private static let settlingTime: Duration = .seconds(1)

  private var members: [PlayedMember] = []

  /// - Parameters:
  ///   - faults: one for each provider, the cheapest first.
  ///   - address: where they dial the server, which is their `relay`.
  package init(
    _ faults: [Fault], selling gpuClass: GPUClassIndex, at address: PeerAddress, relay: NodeAddress, genesis: Genesis
  ) async throws {
    let step = max(Self.stepMicros, genesis.limits.priceTickMicros)
    for (number, fault) in faults.enumerated() {
      let member = PlayedMember(genesis: genesis)
      try await member.join(address)
      let reach = if case .unreachable(let own) = fault { Reach(addresses: [own]) } else { Reach(relays: [relay]) }
      member.sell(gpuClass, at: Price(micros: Self.lowestMicros + Int64(number) * step), reach: reach)
      members.append(member)
    }
    try await Task.sleep(for: Self.settlingTime)
    for (member, fault) in zip(members, faults) {
      if case .manual = fault { continue }
      await member.switchOff()
    }
  }

  package func leave() async {
    for member in members { await member.switchOff() }
  }
}
