import Glibc
import Testing

@testable import Worker

@Suite("The connection to a node")
struct NodeConnectionTests {
  @Test("two connections have the same peer only if the kernel names it")
  func samePeer() throws {
    var ends: [Int32] = [0, 0]
    try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &ends) == 0)
    let named = ends.map { NodeConnection($0) }
    #expect(named[0].hasSamePeer(as: named[1]))

    // An unconnected socket reports process 0, as a peer in another namespace does.
    let unnamed = (0..<2).map { _ in NodeConnection(socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)) }
    #expect(!unnamed[0].hasSamePeer(as: unnamed[1]) && !unnamed[0].hasSamePeer(as: named[0]))
  }
}
