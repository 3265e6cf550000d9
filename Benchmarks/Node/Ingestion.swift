import NodeAPI

extension Subject {
  /// Takes in the feeds of others over loopback TCP, and returns the processor time for that, in seconds.
  @discardableResult
  func ingest(_ feeds: SignedFeeds, at address: String, in laboratory: Laboratory) async throws -> Double {
    let orders = try await client.call(API.status).orders + feeds.orderCount
    let source = try FeedSource(
      feeds, genesis: laboratory.genesis, dialling: address, seed: laboratory.generator.next())
    let before = try ProcessUse(identifier).processorSeconds
    source.start()
    try await wait("it has \(orders) orders", every: .milliseconds(50)) { $0.orders >= orders ? () : nil }
    let spent = try ProcessUse(identifier).processorSeconds - before
    await source.stop()
    return spent
  }
}
