import NodeCrypto
import Testing

@testable import NodeServer

@Suite("How many renters a provider takes")
struct RenterCountTests {
  @Test("a provider that is full sells only to its renters, until one of them has left")
  func limit() {
    let renters = (1...2).map { NodeID(word0: $0, word1: 0, word2: 0, word3: 0) }
    var count = RenterCount(limit: 2)
    count.noteSale(to: renters[0])
    count.noteSale(to: renters[0])
    #expect(count.admitted == nil)
    count.noteSale(to: renters[1])
    #expect(count.admitted == Set(renters))
    count.recount { [renters[1]] }
    #expect(count.admitted == nil)
  }
}
