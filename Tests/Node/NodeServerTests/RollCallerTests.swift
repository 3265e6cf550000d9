import NodeCrypto
import Testing

@testable import NodeServer

@Suite("What a roll call shows")
struct RollCallerTests {
  private let relay = Identity.generate().nodeID
  private let member = Identity.generate().nodeID

  @Test("a relay that connects and then gives no answer proves nothing about its nodes")
  func noAnswer() {
    #expect(RollCaller.presence(of: [relay, member], askedAt: relay, roll: nil) == [relay: .present])
    #expect(RollCaller.presence(of: [member], askedAt: relay, roll: nil).isEmpty)
    #expect(RollCaller.presence(of: [member], askedAt: relay, roll: [.withWorker]) == [member: .present])
  }
}
