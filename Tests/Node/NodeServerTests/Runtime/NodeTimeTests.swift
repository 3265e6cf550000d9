import Market
import Testing

@testable import NodeServer

@Suite("the node's clock")
struct NodeTimeTests {
  private static let hour: TimeSpan = 3_600_000
  private var time = NodeTime(machine: Self.at(0), steadyMilliseconds: 500)
  private var steady: TimeSpan = 500

  private static func at(_ milliseconds: TimeSpan) -> Timestamp { 1_000_000_000 + milliseconds }

  /// The node's time after `milliseconds` more, when the machine's clock shows `machine`.
  private mutating func pass(_ milliseconds: TimeSpan, machine: TimeSpan) -> Timestamp {
    steady += milliseconds
    return time.now(machine: Self.at(machine), steadyMilliseconds: steady)
  }

  @Test("the machine's clock is followed as long as it does not jump, however far it drifts in small steps")
  mutating func drift() {
    var machine: TimeSpan = 0
    for step in [900, 1100, 400, 1700, 0] as [TimeSpan] {
      machine += step
      #expect(pass(1000, machine: machine) == Self.at(machine))
      #expect(time.jumpMilliseconds == 0)
    }
  }

  @Test("a jump is not followed, and is over when the clock is set back", arguments: [3_600_000, -3_600_000])
  mutating func jump(_ jump: TimeSpan) {
    #expect(pass(1000, machine: 1000 + jump) == Self.at(1000))
    #expect(time.jumpMilliseconds == jump)
    #expect(pass(5000, machine: 6000 + jump) == Self.at(6000))
    #expect(pass(1000, machine: 7000) == Self.at(7000))
    #expect(time.jumpMilliseconds == 0)
  }

  @Test("after a jump the entries of other nodes decide which time is right", arguments: [3_600_000, -3_600_000])
  mutating func evidence(_ jump: TimeSpan) {
    _ = pass(1000, machine: 1000 + jump)
    time.hear(Self.at(800), machine: Self.at(1000 + jump), steadyMilliseconds: steady)
    #expect(pass(1000, machine: 2000 + jump) == Self.at(2000), "they go by the old time")
    time.hear(Self.at(1900 + jump), machine: Self.at(2000 + jump), steadyMilliseconds: steady)
    #expect(pass(1000, machine: 3000 + jump) == Self.at(3000 + jump), "they go by the new one")
    #expect(time.jumpMilliseconds == 0)
  }

  @Test("without a jump an entry's time changes nothing, however wrong it is")
  mutating func calm() {
    time.hear(Self.at(Self.hour), machine: Self.at(0), steadyMilliseconds: steady)
    #expect(pass(1000, machine: 1000) == Self.at(1000))
  }
}
