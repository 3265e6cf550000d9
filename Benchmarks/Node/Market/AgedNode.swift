import Gossip
import NodeAPI

/// Starts and stops the node that holds the whole market, and keeps the proxy and the providers' peer pointed at it.
final class AgedNode {
  private static let pause = Duration.milliseconds(250)

  let subject: Subject
  /// Where the node listens, which changes with each start; nil before the first.
  private(set) var address: PeerAddress?
  private let peer: ProviderPeer
  private let proxy: PacedProxy
  private let scale: MarketScale

  init(_ subject: Subject, peer: ProviderPeer, proxy: PacedProxy, scale: MarketScale) {
    self.subject = subject
    self.peer = peer
    self.proxy = proxy
    self.scale = scale
  }

  /// The bytes of the store's pages that are in use.
  var diskBytes: Int { get throws { try StoreReader(path: subject.storeFile).usedBytes() } }

  /// Starts the node without peers, and returns the seconds until it has answered.
  @discardableResult
  func start() async throws -> Double {
    let start = ContinuousClock.now
    address = PeerAddress(try await subject.launch())
    try await subject.wait("it answers") { _ in () }
    return (ContinuousClock.now - start).seconds
  }

  /// Waits until the node has archived and pruned what it is going to, but no longer than the limit.
  ///
  /// - Returns: the feeds that it has in memory then.
  @discardableResult
  func waitUntilSteady() async throws -> Int {
    let deadline = ContinuousClock.now + .seconds(scale.limitSeconds)
    var last = (feeds: 0, diskBytes: 0)
    var changedAt = ContinuousClock.now
    while ContinuousClock.now < min(deadline, changedAt + .seconds(scale.steadySeconds)) {
      try await Task.sleep(for: Self.pause)
      let present = (feeds: try await subject.wait("it answers") { $0.feeds }, diskBytes: try diskBytes)
      // With more feeds than are live, a node that changes nothing is only waiting for its store.
      if present != last || present.feeds > scale.providers + scale.leases { changedAt = .now }
      last = present
    }
    return last.feeds
  }

  /// Connects the providers' peer, and waits until the node has stored the entries that it has missed.
  func connect() async throws {
    guard let address else { preconditionFailure("the node has not been started") }
    proxy.forward(to: address)
    peer.source.connect(to: address)
    let seconds = Int64(scale.limitSeconds)
    try await subject.wait("it has a peer", seconds: seconds, every: Self.pause) { $0.peers > 0 ? () : nil }
    let reader = try StoreReader(path: subject.storeFile)
    var missing = await peer.heads[...]
    try await subject.poll("it has the providers' latest entries", seconds: seconds, every: Self.pause) {
      missing = try missing.drop { try reader.holds($0.author, at: $0.sequence) }
      return missing.isEmpty ? () : nil
    }
  }

  func stop() async throws {
    peer.source.connect(to: nil)
    try await subject.stop()
  }
}
