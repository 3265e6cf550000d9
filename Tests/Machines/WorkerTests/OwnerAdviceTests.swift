import Files
import Foundation
import Programs
import Testing
import WorkerProtocol

@testable import Worker

@Suite("What a worker tells its owner")
struct OwnerAdviceTests {
  @Test("a runtime with a known escape gets a warning, unless its distribution has fixed that")
  func escapes() {
    let versions = ["1.1.15", "1.2.8", "1.3.2", "1.3.3"].compactMap(ProgramVersion.init(in:))
    #expect(versions.map { KnownEscape.runc.warning(about: $0, changelog: "") != nil } == [true, false, true, false])
    #expect(KnownEscape.runc.warning(about: versions[0], changelog: "* Fix CVE-2025-52881") == nil)
  }

  @Test("a report names no address, user, image, password or GPU")
  func report() {
    let text = """
      registry.example/team/model http://user:password@proxy.example /home/owner/runc 192.0.2.1 2001:db8::1 \
      GPU-00000000-0000-4000-8000-000000000000 driver 550.54.15
      """
    let expected = "[hidden] [hidden] /[hidden]/runc [address] [address] [id] driver 550.54.15"
    #expect(CheckReport.redacted(text) == expected)
  }

  @Test("the history has each stay with its real end, also after a line that was cut short")
  func history() throws {
    let storage = NSTemporaryDirectory() + "history-\(UUID())"
    try Folder.create(storage)
    defer { try? Program.remove(storage) }
    let history = LeaseHistory(in: storage)
    let lease = WorkerLease(lease: "aaaaaaaa", gpus: 1, among: [], endMs: 900, setup: LeaseSetupDocument())
    try WholeFile.replace(storage + "/history.jsonl", with: #"{"hol"#)
    try history.noteHolding(lease, nowMs: 100)
    try history.noteHolding(lease, nowMs: 150)
    try history.noteLeaving(lease.lease, nowMs: 200)
    try history.noteLeaving(lease.lease, nowMs: 300)
    try history.noteHolding(lease, nowMs: 400)
    let (stays, damagedLines) = try history.read()
    #expect(stays.map(\.startMs) == [100, 400])
    #expect(stays.map(\.endMs) == [200, 900])
    #expect(damagedLines == 1)
  }

  @Test(
    "a destination is a host name or a public network",
    arguments: [
      "", "*.example.org", "https://example.org", "a.example:443", "1.2.3", "11.0.0.0/33", "10.1.0.0/16", "::1",
    ])
  func badDestination(_ text: String) {
    #expect(Destination(text)?.isAlwaysClosed != false)
  }
}
