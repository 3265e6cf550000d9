import NodeCrypto
import Testing
import WorkerProtocol

@testable import Coordination

@Suite("Groups of leases")
struct LeaseGroupTests {
  @Test("two renters who choose the same name get different groups")
  func scope() throws {
    let renters = try [1, 2].map { try #require(NodeID(bytes: [UInt8](repeating: $0, count: 32))) }
    var setup = LeaseSetupDocument()
    #expect(setup.scoped(to: renters[0]).group == nil)

    setup.group = "training"
    let groups = [0, 0, 1].map { setup.scoped(to: renters[$0]).group }
    #expect(groups[0] != nil && groups[0] == groups[1] && groups[0] != groups[2])
  }
}
