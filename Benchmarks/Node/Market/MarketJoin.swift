import Dispatch
import Gossip
import NodeAPI
import NodeCrypto
import Wire

/// A new node joins the aged one through the slow line, until it plans the cheapest machine.
struct MarketJoin {
  /// The providers whose entries are verified for the floor.
  private static let sampledFeeds = 64

  /// What the line carried, in both directions.
  let bytes: Int
  /// From the start of the process.
  let seconds: Double
  /// What transferring those bytes and then verifying their signatures takes.
  let floorSeconds: Double
  let search: PlanSearch

  init(_ name: String, in market: PlayedMarket) async throws {
    market.laboratory.tell("a new node joins")
    let subject = try market.newNode(name)
    let bytesBefore = market.proxy.byteCount
    let start = ContinuousClock.now
    let calls = try await market.join(subject)
    defer { calls.cancel() }
    search = try await PlanSearch(asking: subject.client, for: market.cheapest, limitSeconds: market.scale.limitSeconds)
    bytes = market.proxy.byteCount - bytesBefore
    seconds = (search.end - start).seconds
    let callers = market.answering.identities.map(\.nodeID.hex)
    let peers = try await subject.client.call(API.peers).filter { !callers.contains($0.node) }.map(\.address)
    guard peers.allSatisfy({ $0 == market.proxy.address.description }) else {
      throw NodeBenchmarkError.wrong(what: "the new node got around the proxy; its peers are \(peers)")
    }
    await subject.kill()
    let secondsPerByte = 1 / PacedProxy.bytesPerSecond + (try Self.verificationSecondsPerByte(in: market))
    floorSeconds = Double(bytes) * secondsPerByte
  }

  /// What verifying on all cores takes for each byte of the providers' feeds, which are most of what a newcomer gets.
  private static func verificationSecondsPerByte(in market: PlayedMarket) throws -> Double {
    let network = market.laboratory.genesis.networkID
    let feeds = Array(market.peer.source.feeds.filter { $0[0].sequence > 1 }.prefix(sampledFeeds))
    let keys = try feeds.map { try VerifyingKey($0[0].author) }
    let spent = ContinuousClock().measure {
      DispatchQueue.concurrentPerform(iterations: feeds.count) { number in
        for entry in feeds[number] {
          let isValid = keys[number].isValid(entry.signature, over: entry.bytes, domain: .entry, network: network)
          precondition(isValid, "an entry of our own is not valid")
        }
      }
    }
    return spent.seconds / Double(feeds.joined().reduce(0) { $0 + $1.wire.encoded().count })
  }
}
