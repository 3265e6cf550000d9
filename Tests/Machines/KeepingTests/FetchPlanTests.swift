import Market
import Testing

@testable import Keeping

@Suite("Which of a machine's files a transfer takes")
struct FetchPlanTests {
  private static let megabyte: Int64 = 1_000_000
  private static let gigabyte: Int64 = 1_000_000_000

  private func file(_ path: String, _ bytes: Int64, at time: Int = 0, replacing former: Int64 = 0)
    -> FetchListing.Change
  {
    FetchListing.Change(path: path, bytes: bytes, formerBytes: former, time: .init("\(time)".utf8))
  }

  private func plan(_ changes: [FetchListing.Change], limit: Int64?, used: Int64 = 0, free: Int64 = 500 * gigabyte)
    -> FetchPlan
  {
    FetchPlan(FetchListing(changes: changes), room: FetchRoom(freeBytes: free, limitBytes: limit, usedBytes: used))
  }

  @Test("notes and the newest checkpoints come before a data set, however small its pictures are")
  func preference() {
    let pictures = (0..<1000).map { file("data/train/\($0).jpg", 5 * Self.megabyte, at: 9) }
    let checkpoints = (1...5).map { file("run/epoch-\($0).pt", 8 * Self.gigabyte, at: $0) }
    let found = plan(pictures + checkpoints + [file("run/loss.csv", 100)], limit: 20 * Self.gigabyte)
    #expect(found.remainder.map(\.path) == ["run/epoch-1.pt", "run/epoch-2.pt", "run/epoch-3.pt", "data/train/"])
    #expect(found.remainderText?.hasSuffix("run/epoch-3.pt (8.0 GB) and 1 more") == true)
  }

  @Test("a million small files count for their blocks, and take one rule to leave out")
  func million() {
    var changes = (0..<1_000_000).map { file("tiles/\($0)", 1) }
    changes.append(file("tiles/model.pt", 500 * Self.megabyte))
    let found = plan(changes, limit: Self.gigabyte)
    #expect(found.rules == ["+ /tiles/", "+ /tiles/model.pt", "- /tiles/**"])
    #expect(found.remainder.map(\.bytes) == [4_096_000_000])
  }

  @Test("without a limit, far more data than the disk holds leaves it 5 GB, and a tight disk still takes notes")
  func disk() {
    let shards = (0..<200).map { file("shard-\($0)", Self.gigabyte, at: $0) } + [file("notes", 10)]
    let roomy = plan(shards, limit: nil, free: 20 * Self.gigabyte)
    #expect((14 * Self.gigabyte...15 * Self.gigabyte).contains(roomy.bytes))
    #expect(plan(shards, limit: nil, free: 2 * Self.gigabyte).remainder.count == 200)
    #expect(plan(shards, limit: nil, free: Self.gigabyte).bytes == 0)
  }

  @Test("a checkpoint that replaces another counts once")
  func replacing() {
    let size = 25 * Self.megabyte
    #expect(plan([file("last", size, replacing: size)], limit: 41 * Self.megabyte, used: size).remainder.isEmpty)
    let lines = ">f+++++++++|\(size)|2027/01/07-20:55:13|outputs/2|b\n*deleting  |0|1970/01/01-00:00:00|outputs/1\n"
    let rotated = FetchListing(dryRun: Array(lines.utf8)) { $0 == "outputs/1" ? size : 0 }
    let room = FetchRoom(freeBytes: 500 * Self.gigabyte, limitBytes: 41 * Self.megabyte, usedBytes: size)
    #expect(rotated.changes.map(\.path) == ["outputs/2|b"] && FetchPlan(rotated, room: room).remainder.isEmpty)
    #expect(plan([file("new", size)], limit: 41 * Self.megabyte, used: size).remainder.count == 1)
  }

  @Test("a copy that a machine has pushed far beyond its limit gets nothing more")
  func overLimit() {
    let size = 200 * Self.megabyte
    #expect(plan([file("last", 1, replacing: size)], limit: 100 * Self.megabyte, used: size).bytes == 0)
  }

  @Test("the allowance is a tenth of the free disk at most, and a tenth of the usual on a relay")
  func allowance() {
    func gigabytes(isLast: Bool, isRelayed: Bool = false, free: Int64 = 900, used: Int64 = 0) -> Int64 {
      FetchRoom.allowanceBytes(
        isLast: isLast, isRelayed: isRelayed, freeBytes: free * Self.gigabyte, usedBytes: used * Self.gigabyte)
        / Self.gigabyte
    }
    #expect([gigabytes(isLast: false), gigabytes(isLast: true), gigabytes(isLast: false, used: 7)] == [1, 20, 7])
    #expect([gigabytes(isLast: true, free: 30), gigabytes(isLast: true, isRelayed: true)] == [3, 2])
  }

  @Test("a plan stays within its room, accounts for every byte, and leaves nothing out that would still fit")
  func property() {
    for seed in UInt64(0)..<200 {
      var random = SplitMix64(seed: seed)
      let changes = (0..<Int.random(in: 1...400, using: &random)).map { number in
        let folder = ["", "a/", "a/b/", "c/"][Int.random(in: 0..<4, using: &random)]
        return file("\(folder)\(number)", 1 << Int64.random(in: 0...30, using: &random), at: number)
      }
      let limit = Int64(1) << Int64.random(in: 10...38, using: &random)
      let found = plan(changes, limit: limit)
      #expect(found.bytes <= limit && found.remainder.allSatisfy { $0.bytes > limit - found.bytes }, "seed \(seed)")
      #expect(found.remainder.map(\.bytes).reduce(found.bytes, +) == changes.map(\.bytes).reduce(0, +), "seed \(seed)")
    }
  }
}
