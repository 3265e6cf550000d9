import Files
import Foundation
import Logging
import NodeAPI
import NodeCore
import NodeFiles
import Relaying
import Testing

@testable import NodeServer

private let release = ReleasedFixtures.of7efc3c9

/// A node without peers or a worker shows little of these files, so `ReleasedDirectoryTests` could miss their loss.
@Suite("State files of the release 7efc3c9")
final class ReleasedStateFileTests: Sendable {
  /// A copy of the fixtures, since the tests write, and files that do not load are moved aside.
  private let nodes = NSTemporaryDirectory() + UUID().uuidString
  private let logger = Logger(label: "test")

  init() throws { try FileManager.default.copyItem(atPath: release.path("nodes"), toPath: nodes) }

  deinit { try? FileManager.default.removeItem(atPath: nodes) }

  private func directory(_ name: String) -> DataDirectory { DataDirectory(path: "\(nodes)/\(name)") }

  private func expectNothingLost<Document: Codable>(in type: Document.Type, from name: String) throws {
    let file = StateFile<Document>("\(nodes)/\(name)", version: 1, onDamage: .refuse())
    try file.save(try #require(try file.load()))
    let saved = try JSONValue(parsing: String(contentsOfFile: file.path, encoding: .utf8))
    let released = try JSONValue(parsing: release.text("nodes/\(name)"))
    #expect(saved.changes(since: released, at: name) == [])
  }

  @Test("the records of suspended, relisted, standing and placed offers load")
  func offers() throws {
    #expect(try !SuspensionJournal(directory("provider")).load().isEmpty)
    #expect(try !RelistingJournal(directory("provider")).load().isEmpty)
    try expectNothingLost(in: StandingJournal.self, from: "cluster/standing.json")
    let machines = try PlacementJournal(directory("cluster"), logger: logger).load().offers.values
    #expect(Set(machines.map { "\($0)" }) == ["gpu-1", "gpu-2"])
  }

  @Test("exchange rates, reported notices and the count of relayed traffic load")
  func memories() throws {
    try expectNothingLost(in: PaymentMemory.self, from: "provider/payments.json")
    try expectNothingLost(in: NoticeBoard.Memory.self, from: "provider/notices.json")
    let usage = try #require(try RelayUsageFile(directory("investor"), logger: logger).load())
    #expect(usage.bytes > 0)
  }
}
