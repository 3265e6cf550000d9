import Market
import Purchasing
import Testing
import WorkerProtocol

@Suite("A forgotten machine")
struct IdleWatchTests {
  private var watch = IdleWatch(limitMs: 1_800_000, now: 0)
  private var now: Timestamp = 0
  private var activity = ContainerActivity()

  /// Every 15 seconds a waiting server takes a little processor time, and an open tunnel sends a keepalive.
  private mutating func run(
    minutes: Int64, loads: [Int64?] = [0, 0], isSaving: Bool = false, work: (inout ContainerActivity) -> Void = { _ in }
  ) {
    for _ in 0..<minutes * 60_000 / IdleWatch.intervalMs {
      now += IdleWatch.intervalMs
      activity.logins = 0
      activity.processorMs += 100
      activity.sshBytes += 120
      work(&activity)
      watch.observe(.activity(activity), loadPercents: loads, wasSaving: isSaving, now: now)
    }
  }

  @Test("it is warned five minutes ahead despite an open tunnel, and a login starts the count again")
  mutating func warning() {
    run(minutes: 26)
    #expect(watch.warnedEndMs == 1_815_000)
    run(minutes: 1) { $0.logins = 1 }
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

  @Test("work on the processor, the disk or the network counts, and so does traffic in a tunnel")
  func work() {
    let kinds: [(inout ContainerActivity) -> Void] = [
      { $0.processorMs += 1500 }, { $0.diskBytes += 15_000_000 }, { $0.networkBytes += 150_000 },
      { $0.sshBytes += 2000 },
      { $0.diskBytes = $0.diskBytes == .max ? .min : .max },
    ]
    for kind in kinds {
      var machine = self
      machine.run(minutes: 60, work: kind)
      #expect(!machine.watch.isDue)
    }
  }

  @Test("saving a workspace counts neither as use nor as idle time")
  mutating func saving() {
    run(minutes: 20)
    run(minutes: 20, isSaving: true) { $0.sshBytes += 1_000_000 }
    run(minutes: 10)
    #expect(!watch.isDue)
    run(minutes: 1)
    #expect(watch.isDue)
  }

  @Test("a machine that does not report counts as busy, and an earlier provider's is judged by its connections")
  func withoutActivity() {
    func isDue(after evidence: IdleWatch.Evidence) -> Bool {
      var watch = watch
      for step in 1...200 {
        watch.observe(evidence, loadPercents: [0], now: .zero + Int64(step) * IdleWatch.intervalMs)
      }
      return watch.isDue
    }
    #expect(
      [.activity(nil), .connections(isOpen: true), .connections(isOpen: false)].map(isDue) == [false, false, true])
  }

  @Test("time in which the renter's computer slept does not count")
  mutating func unseen() {
    run(minutes: 1)
    now += 3_600_000
    run(minutes: 29)
    #expect(!watch.isDue)
  }
}
