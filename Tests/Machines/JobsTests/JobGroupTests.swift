import Jobs
import Testing

@Suite("A job on several machines")
struct JobGroupTests {
  private static let new = TaskPhase.new(diskBytes: 1, hasFiles: true)

  @Test(
    "what the machines say decides for all of them",
    arguments: [
      ([new, new], false, GroupVerdict.start(ranks: [0, 1])),
      ([.running, new], false, .start(ranks: [1])),
      ([.ended(status: 1), .lost(.rebooted)], false, .restart),
      ([.lost(.containerRestarted)], true, .restart),
      ([.running, .lost(.containerRestarted)], false, .lost(.containerRestarted, rank: 1)),
      ([.lost(.killed)], true, .lost(.killed, rank: 0)),
      ([.interrupted, .running], false, .running),
      ([.interrupted, .ended(status: 1)], false, .interrupted),
      ([.ended(status: 1), .early], true, .notReady),
      ([], false, .notReady),
      ([.ended(status: 0), .running], true, .running),
      ([.running, .ended(status: 3)], true, .ended(status: 3, rank: 1)),
      ([.ended(status: 0), .ended(status: 0)], true, .ended(status: 0, rank: 0)),
    ] as [([TaskPhase], Bool, GroupVerdict)])
  func verdicts(phases: [TaskPhase], wasSuspended: Bool, verdict: GroupVerdict) {
    #expect(GroupVerdict(phases, wasSuspended: wasSuspended) == verdict)
  }

  @Test("a task that is gone is told from one that has not started, whatever it has deleted")
  func losses() {
    func phase(in container: String, started: String = "", known: String? = nil) -> TaskPhase? {
      let line = "container=\(container) alive= status= started=\(started) writable=yes marked=yes rsync=yes disk=1"
      return TaskReport(line: line.utf8)?.phase(start: known.map { TaskStart(container: $0, process: 7) })
    }
    #expect(phase(in: "a/1") == .new(diskBytes: 1024, hasFiles: false))
    #expect(phase(in: "a/1", known: "a/1") == .lost(.killed))
    #expect(phase(in: "a/2", started: "a/1") == .lost(.containerRestarted))
    #expect(phase(in: "b/1", known: "a/1") == .lost(.rebooted))
    #expect(phase(in: "$(id)") == nil)
  }

  @Test("a line gets its rank, and waits for its end")
  func log() {
    let bytes = Array("one\n\ntwo".utf8)[...]
    let whole = RankLog.lines(of: bytes, rank: 1, takesAll: false)
    #expect(String(decoding: whole.text, as: UTF8.self) == "(rank 1) one\n(rank 1) \n" && whole.byteCount == 5)
    let rest = RankLog.lines(of: bytes[5...], rank: 1, takesAll: true)
    #expect(String(decoding: rest.text, as: UTF8.self) == "(rank 1) two\n" && rest.byteCount == 3)
    #expect(RankLog.lines(of: bytes[5...], rank: 1, takesAll: false).text.isEmpty)
  }
}
