import NodeFiles
import Testing

@testable import P2PNode
@testable import Renting

@Suite("Which outputs fit a token's room")
struct FetchPlanTests {
  private let megabyte: Int64 = 1_000_000

  private func plan(_ lines: String..., present: [String: Int64] = [:]) -> FetchPlan {
    let room = TeamRoom(limitBytes: 41 * megabyte, usedBytes: present.values.reduce(0, +))
    return FetchPlan(dryRun: lines.joined(separator: "\n"), room: room) { present[$0] ?? 0 }
  }

  @Test("a checkpoint that replaces another counts once")
  func replacing() {
    let rewritten = plan(">f..t...... 25000000 outputs/a b", present: ["outputs/a b": 25 * megabyte])
    #expect(rewritten.shortage == nil && rewritten.overlapBytes == 25 * megabyte)
    let rotated = plan(
      ">f+++++++++ 25000000 outputs/2", "*deleting   0 outputs/1", present: ["outputs/1": 25 * megabyte])
    #expect(rotated.shortage == nil && rotated.overlapBytes == rewritten.overlapBytes)
    #expect(rewritten.largestGrownFileBytes == 41 * megabyte && plan().largestGrownFileBytes == 41 * megabyte)
  }

  @Test("what is too large holds back nothing smaller, and is named")
  func tooLarge() {
    let found = plan("cd+++++++++ 4096 outputs/", ">f+++++++++ 100000000 outputs/model", ">f+++++++++ 9 outputs/loss")
    #expect(found.maximumFileBytes == 100 * megabyte - 1)
    #expect(
      found.shortage?.hasPrefix("there is no room for outputs/model (100 MB). Your token may store 41 MB") == true)
    #expect(plan(">f+++++++++ 30000000 a", ">f+++++++++ 20000000 b").maximumFileBytes == 30 * megabyte - 1)
  }
}
