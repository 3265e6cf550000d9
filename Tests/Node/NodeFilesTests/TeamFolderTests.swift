import Foundation
import Jobs
import NodeFiles
import TestFiles
import Testing

@testable import Renting

@Suite("What the node keeps for a team")
struct TeamFolderTests {
  @Test(
    "outputs and logs count against the limit, and expire only after their job is done and they have been downloaded")
  func expiry() throws {
    let temporary = try TemporaryDirectory()
    let directory = DataDirectory(path: temporary.path)
    let team = TeamFolder("vision", in: directory)
    let folder = JobFolder("abcd0001", in: directory)
    let job = Job(id: folder.id, task: JobTask(), createdMs: 0, results: "\(team.results)/\(folder.id)")
    try folder.create(job, secrets: JobFolder.Secrets(token: nil, variables: []))
    for path in [job.results + "/model", folder.file("log")] {
      try Data((0..<600_000).map { _ in UInt8.random(in: .min ... .max) }).write(to: URL(fileURLWithPath: path))
    }
    var isFull: Bool { team.room(limitBytes: 1_000_000).freeBytes < 0 }

    try team.discardResults(fromBeforeMs: .never)
    #expect(isFull)
    try folder.markDone()
    try team.discardResults(fromBeforeMs: .never)
    for file in try ResultFolder(of: job).files() { DownloadLog(of: folder).note(file) }
    try team.discardResults(fromBeforeMs: 1000)
    #expect(try ResultFolder(of: job).files().map(\.name) == ["model"])
    try team.discardResults(fromBeforeMs: .never)
    #expect(try ResultFolder(of: job).files() == [])
    #expect(!isFull)
  }
}
