import Synchronization
import Testing

@testable import NodeServer

@Suite("The probe of the writer")
struct WriterProbeTests {
  @Test("a working writer responds")
  func responds() async {
    let probe = WriterProbe { $0() }
    #expect(await probe.responds())
    #expect(await probe.responds())
  }

  @Test("a stuck writer is asked only once, however many callers wait, and again after its answer")
  func stuck() async {
    let asked = Mutex<[@Sendable () -> Void]>([])
    let probe = WriterProbe(boundMilliseconds: 20) { answer in asked.withLock { $0.append(answer) } }
    let answers = await withTaskGroup(of: Bool.self) { group in
      for _ in 0..<16 { group.addTask { await probe.responds() } }
      return await group.reduce(into: []) { $0.append($1) }
    }
    #expect(answers == Array(repeating: false, count: 16))
    #expect(await !probe.responds(), "it has not answered yet")
    let waiting = asked.withLock { $0 }
    #expect(waiting.count == 1)
    for answer in waiting { answer() }
    _ = await probe.responds()
    #expect(asked.withLock { $0.count } == 2, "the one that has answered is asked again")
  }
}
