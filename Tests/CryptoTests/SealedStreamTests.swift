import NodeCrypto
import Testing

@Suite("A stream that only one identity can read")
struct SealedStreamTests {
  private let identity = Identity.generate()

  @Test("its chunks open in their order, for their identity, and unchanged")
  func chunks() throws {
    let sealer = try #require(SealedStream(for: identity.nodeID))
    let chunks = [sealer.seal([1, 2, 3], isLast: false), sealer.seal([], isLast: true)]
    func opener() throws -> SealedStream { try #require(SealedStream(header: sealer.header, openedBy: identity)) }

    let opened = chunks.compactMap(try opener().open)
    #expect(opened.map(\.content) == [[1, 2, 3], []] && opened.map(\.isLast) == [false, true])
    #expect(try opener().open(chunks[1]) == nil)
    #expect(try opener().open([chunks[0][0] ^ 1] + chunks[0].dropFirst()) == nil)
    #expect(SealedStream(header: sealer.header, openedBy: .generate()) == nil)
  }
}
