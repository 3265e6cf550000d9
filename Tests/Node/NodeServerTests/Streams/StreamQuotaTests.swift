import NIOCore
import NIOPosix
import NodeCrypto
import Testing

@testable import NodeServer

@Suite("The quota of streams", .timeLimit(.minutes(1)))
struct StreamQuotaTests {
  private struct Refusal: Error {}

  @Test("a stream waits until another one to the same provider has closed, and a failed one holds no place")
  func turns() async throws {
    let providers = try [1, 2].map { try #require(NodeID(bytes: [UInt8](repeating: $0, count: 32))) }
    let quota = StreamQuota(limit: 1)
    @Sendable func open(to provider: NodeID) async throws -> any Channel {
      try await quota.open(to: provider) {
        try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton).bind(host: "127.0.0.1", port: 0).get()
      }
    }

    await #expect(throws: Refusal.self) { try await quota.open(to: providers[0]) { throw Refusal() } }
    let first = try await open(to: providers[0])
    async let second = open(to: providers[0])
    while await quota.waitingCount(for: providers[0]) == 0 { try Task.checkCancellation() }
    try await open(to: providers[1]).close()
    #expect(await quota.waitingCount(for: providers[0]) == 1)

    try await first.close()
    try await second.close()
  }
}
