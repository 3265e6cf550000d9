import Purchasing
import Testing

@Suite("A forgotten machine")
struct IdleWatchTests {
  private var watch = IdleWatch(limitMs: 1_800_000, now: 0)
  private var now: Int64 = 0

  private mutating func run(minutes: Int64, isConnected: Bool = false, loads: [Int64?] = [0, 0]) {
    for _ in 0..<minutes * 60_000 / IdleWatch.intervalMs {
      now += IdleWatch.intervalMs
      watch.observe(isConnected: isConnected, loadPercents: loads, now: now)
    }
  }

  @Test("it is warned five minutes ahead, and a login starts the count again")
  mutating func warning() {
    run(minutes: 26)
    #expect(watch.warnedEndMs == 1_800_000)
    run(minutes: 1, isConnected: true)
    #expect(watch.warnedEndMs == nil)
    run(minutes: 29)
    #expect(!watch.isDue)
    run(minutes: 1)
    #expect(watch.isDue)
  }

  @Test("any load, and any unknown load, counts as busy", arguments: [[0, 3], [0, nil], []] as [[Int64?]])
  mutating func busy(loads: [Int64?]) {
    run(minutes: 60, loads: loads)
    #expect(!watch.isDue)
  }

  @Test("time in which the renter's computer slept does not count")
  mutating func unseen() {
    now += 3_600_000
    run(minutes: 29)
    #expect(!watch.isDue)
  }
}
