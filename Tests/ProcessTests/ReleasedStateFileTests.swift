import Foundation
import NodeAPI
import NodeCore
import Relaying
import Testing

@testable import NodeServer

/// A node without peers or a worker shows little of these files, so `ReleasedDirectoryTests` could miss their loss.
@Suite("State files of the release 7efc3c9")
struct ReleasedStateFileTests {
  private func directory(_ name: String) -> DataDirectory {
    DataDirectory(path: ReleasedFixtures.path("nodes/\(name)"))
  }

  private func expectNothingLost(in loaded: some Encodable, from file: String) throws {
    let released = try JSONValue(parsing: ReleasedFixtures.text("nodes/\(file)"))
    #expect(try JSONValue(parsing: NodeJSON.text(loaded)).changes(since: released, at: file) == [])
  }

  @Test("the records of suspended, relisted, standing and placed offers load")
  func offers() throws {
    #expect(try !SuspensionJournal(directory("provider")).offers.isEmpty)
    #expect(try !RelistingJournal(directory("provider")).trades.isEmpty)
    try expectNothingLost(in: directory("cluster").standingJournal(), from: "cluster/standing.json")
    let machines = try PlacementJournal(directory("cluster")).load().offers.values
    #expect(Set(machines.map { "\($0)" }) == ["gpu-1", "gpu-2"])
  }

  @Test("exchange rates, reported notices and the count of relayed traffic load")
  func memories() throws {
    let payments = try PaymentMemory.load(from: directory("provider").resolve("payments.json"))
    try expectNothingLost(in: payments, from: "provider/payments.json")
    let notices: NoticeBoard.Memory = try NodeJSON.decode(
      from: ReleasedFixtures.text("nodes/provider/notices.json").utf8)
    try expectNothingLost(in: notices, from: "provider/notices.json")
    let usage = try #require(try RelayUsageFile(directory("investor")).load())
    #expect(usage.bytes > 0)
  }
}
