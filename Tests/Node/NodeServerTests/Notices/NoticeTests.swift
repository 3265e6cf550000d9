import Market
import NodeAPI
import NodeCrypto
import Testing

@testable import NodeServer

@Suite("Announcing notices")
struct NoticeTests {
  private let start = Timestamp(milliseconds: 1_800_000_000_000)
  private let down = Notice(.machineDown, "down")
  private var board: NoticeBoard

  init() { board = NoticeBoard(memory: NoticeBoard.Memory(sinceMs: start)) }

  private mutating func update(
    events: [(notice: Notice, time: Timestamp)] = [], problems: [Notice] = [], isSelling: Bool = true,
    after elapsed: TimeSpan = 0
  ) -> [String] {
    board.update(events: events, problems: problems, isMachineSelling: isSelling, now: start + elapsed).map {
      "\($0.kind.rawValue) \($0.state)"
    }
  }

  private mutating func restart() throws {
    board = NoticeBoard(memory: try NodeJSON.decode(from: NodeJSON.encode(board.memory)))
  }

  @Test("an event is announced once, also across restarts and after it is forgotten; history never is")
  mutating func events() throws {
    let events = [
      (Notice(.leaseFailed, subject: "a", "new"), start + 5), (Notice(.sale, subject: "b", "old"), start - 1),
    ]
    #expect(update(events: events) == ["lease_failed event"])
    try restart()
    #expect(update(events: events) == [])
    #expect(update(events: events, after: 30 * 86_400_000) == [])
    #expect(board.memory.events.isEmpty && board.troubles.isEmpty)
  }

  @Test("a problem is announced when it begins, changes its revision or outlasts a restart")
  mutating func problems() throws {
    #expect(update(problems: [down], isSelling: false) == ["machine_down firing"])
    var changed = Notice(.machineDown, "other words")
    #expect(update(problems: [changed], isSelling: false) == [])
    #expect(board.troubles == ["other words"])
    changed.revision = "another fix"
    #expect(update(problems: [changed], isSelling: false) == ["machine_down firing"])
    try restart()
    #expect(update(problems: [changed], isSelling: false) == ["machine_down firing"])
  }

  @Test("a recovery is announced only once the machine sells, also after a reboot")
  mutating func recovery() throws {
    _ = update(problems: [down], isSelling: false)
    try restart()
    #expect(update(isSelling: false) == [])
    #expect(update() == ["machine_down resolved"])
    #expect(update() == [])
  }

  @Test("strangers cannot fill status")
  mutating func boundedStatus() {
    _ = update(problems: (0..<1000).map { Notice(.paymentWaiting, subject: "\($0)", "paid") } + [down])
    #expect(board.troubles.count == 10 && board.troubles.first == "down")
  }

  @Test("a flapping machine is limited, ends with its present state, and holds up no other kind")
  func throttle() {
    var throttle = NoticeThrottle(burst: 3, intervalMilliseconds: 1000)
    let flaps = (1...50).map { Notice(.machineDown, "\($0)") }
    let first = throttle.admit(flaps + [Notice(.sale, "sale")], now: start)
    #expect(first.map(\.notice.message) == ["1", "2", "3", "sale"])
    #expect(throttle.admit([], now: start + 999).isEmpty)
    #expect(throttle.admit([], now: start + 1000) == [.init(notice: flaps[49], time: start, skipped: 46)])
    #expect(throttle.admit([], now: start + 100_000).isEmpty)
  }

  @Test("the outbox retries in order, gives up in the end, and is bounded")
  func outbox() {
    var outbox = NoticeOutbox()
    let documents = (0...NoticeOutbox.capacity).map {
      Notice(.sale, "\($0)").document(node: Blake2b.hash([1]), time: start)
    }
    #expect(documents.map { outbox.append($0) }.count { $0 } == 1)
    var now = start
    for pause in NoticeOutbox.retryMilliseconds {
      #expect(outbox.next(now: now)?.message == "0")
      #expect(outbox.failed(now: now) == false)
      #expect(outbox.next(now: now + pause - 1) == nil)
      now = now + pause
    }
    #expect(outbox.failed(now: now) == true)
    #expect(outbox.next(now: now)?.message == "2")
  }

  @Test("the manual has every kind")
  func kinds() throws {
    let kinds = Notice.Kind.allCases
    let rows = try Repository.table("| kind | when | trouble until |", in: "docs/reference/NOTICES.md")
    #expect(rows.map { $0[0] } == kinds.map { "`\($0.rawValue)`" })
  }
}
