import Market
import NodeCrypto
import Testing

@testable import NodeServer

@Suite("Measuring again after renters' misses")
struct MissedPromisesTests {
  private let promises = ["h100": MachineSpeed(computeMops: 9000, vramMb: 70_000)]

  private func minutes(_ count: Int64) -> Timestamp { Timestamp(milliseconds: 1_000_000 + count * 60_000) }

  private func note(_ digit: Character, at minute: Int64, in missed: inout MissedPromises) throws -> Bool {
    missed.note(missOf: try #require(TradeID(hex: String(repeating: digit, count: 64))), at: minutes(minute))
    return missed.takeRequest(promises: promises, now: minutes(minute))
  }

  @Test("it takes two leases within a day, and happens at most once an hour")
  func requests() throws {
    var missed = MissedPromises()
    let misses: [(Character, Int64)] = [("1", 0), ("1", 1), ("2", 1500), ("3", 1501), ("4", 1502), ("5", 1503)]
    let answers = try misses.map { try note($0, at: $1, in: &missed) }
    #expect(answers == [false, false, false, true, false, false])
    let later = [1561, 1700].map { missed.takeRequest(promises: promises, now: minutes($0)) }
    #expect(later == [true, false])
  }

  @Test("the owner hears of the change once, and of no change that was not asked for")
  func changes() throws {
    var missed = MissedPromises()
    let lower = ["h100": MachineSpeed(computeMops: 6000, vramMb: 70_000)]
    #expect(missed.takeChanges(promises: lower, now: minutes(0)).isEmpty)
    _ = try [note("1", at: 0, in: &missed), note("2", at: 1, in: &missed)]
    let notices = [promises, lower, lower].map { missed.takeChanges(promises: $0, now: minutes(2)) }
    #expect(notices.map(\.count) == [0, 1, 0])
    #expect(notices[1].first?.message.contains("h100 now promises 6 Gop/s compute (was 9)") == true)
  }
}
