import HTTPTypes
import Hummingbird
import NIOCore
import NodeAPI
import Synchronization
import Testing

@testable import NodeServer

@Suite("A long list")
struct ListingTests {
  /// Reads so many pieces of an answer, and then leaves.
  private final class Client: ResponseBodyWriter {
    var pieceCount: Int
    var received = ByteBuffer()

    init(pieceCount: Int = .max) { self.pieceCount = pieceCount }

    func write(_ buffer: ByteBuffer) throws {
      guard pieceCount > 0 else { throw ChannelError.ioOnClosedChannel }
      pieceCount -= 1
      received.writeImmutableBuffer(buffer)
    }

    func finish(_ trailingHeaders: HTTPFields?) {}
  }

  private let numbers = Array(0..<1000)

  @Test("it is one JSON array, whichever of its items have gone meanwhile", arguments: [0..<1000, 300..<700, 0..<0])
  func whole(kept: Range<Int>) async throws {
    let client = Client()
    try await Listing(numbers) { $0.filter(kept.contains) }.response().body.write(client)
    #expect(try NodeJSON.decode([Int].self, from: client.received.readableBytesView) == Array(kept))
  }

  @Test("the rest of it is not described for a client that has left")
  func abandoned() async throws {
    let described = Mutex(0)
    let response = try await Listing(numbers) { slice in
      described.withLock { $0 += slice.count }
      return Array(slice)
    }.response()
    await #expect(throws: ChannelError.ioOnClosedChannel) { try await response.body.write(Client(pieceCount: 1)) }
    #expect(described.withLock { $0 } == 2 * ListPage.sliceCount)
  }

  @Test("each slice is described for the caller who has asked")
  func caller() async throws {
    let listing = Listing(numbers) { _ in [Caller.token ?? "owner"] }
    let client = Client()
    try await Caller.$token.withValue("agent") { try await listing.response() }.body.write(client)
    #expect(try Set(NodeJSON.decode([String].self, from: client.received.readableBytesView)) == ["agent"])
  }

  @Test("its latest items are found without describing the earlier ones")
  func latest() async {
    var described = 0
    let found = await numbers.latest(5) { slice in
      described += slice.count
      return slice.filter { $0.isMultiple(of: 2) }
    }
    #expect(found == [990, 992, 994, 996, 998] && described == 5 + ListPage.sliceCount)
  }
}
