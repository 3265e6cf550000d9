import Synchronization
import Testing

@testable import NodeServer

@Suite("Waiting and taking turns", .timeLimit(.minutes(8)))
struct ConcurrencyTests {
  @Test("a change during a look is not missed")
  func changeDuringLook() async {
    let changes = ChangeSignal()
    var looks = 0
    let found = await changes.wait(atMost: .seconds(3600)) { () -> Int? in
      looks += 1
      changes.signal()
      return looks == 3 ? looks : nil
    }
    #expect(found == 3)
  }

  @Test("without a change, a wait looks once and ends at its limit")
  func noChange() async {
    var looks = 0
    await ChangeSignal().waitUntil(atMost: .milliseconds(50)) {
      looks += 1
      return false
    }
    #expect(looks == 1)
  }

  @Test("work in a task queue never overlaps, and a failure does not stop the rest")
  func turns() async {
    let queue = TaskQueue()
    let total = Mutex(0)
    let increment: @Sendable () async throws -> Void = {
      let before = total.withLock { $0 }
      await Task.yield()
      total.withLock { $0 = before + 1 }
      throw CancellationError()
    }
    await withDiscardingTaskGroup { group in
      for _ in 0..<200 { group.addTask { try? await queue.run(increment) } }
    }
    #expect(total.withLock { $0 } == 200)
  }

  @Test("an actor's posted blocks run in order, and before a later call")
  func order() async {
    @LedgerActor final class Record {
      var numbers: [Int] = []
    }
    let record = Record()
    for number in 0..<200 { LedgerActor.post { record.numbers.append(number) } }
    let seen = await record.numbers
    #expect(seen == Array(0..<200))
  }
}
