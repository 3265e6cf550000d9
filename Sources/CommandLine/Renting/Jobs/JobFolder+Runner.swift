import Files
import Foundation
import Jobs
import NodeAPI
import NodeFiles

/// What only the runner does in a job's folder.
extension JobFolder {
  private static let longestLogBytes: Int64 = 32 << 20
  private static let keptLogBytes = 8 << 20

  func inbox(of job: Job) -> JobInbox {
    let service = job.replica.flatMap { ServiceFolder($0.service, in: directory) }
    var inbox = JobInbox(consentMs: service?.consentMs ?? job.createdMs)
    inbox.isStopRequested = isStopRequested(as: job.replica)
    inbox.isReleaseDue = isToRelease || isMachineClaimed
    inbox.wasMachineTakenOver = wasMachineTakenOver
    do {
      let wishes = try wishes()
      inbox.budgetMicros = wishes.budgetMicros
      inbox.unattendedUntilMs = wishes.unattendedUntilMs
      inbox.consentMs = max(inbox.consentMs, wishes.resumedMs ?? 0)
    } catch {
      inbox.damage = "\(error)"
    }
    return inbox
  }

  func markDone() throws { try FileManager.default.removeItem(atPath: file("private")) }

  /// Takes the right to the machine that the job has kept.
  ///
  /// - Returns: whether the job with this id has that right.
  func claimMachine(for id: JobID) throws -> Bool {
    // A link is created with its content in one step, or not at all.
    if symlink(id.text, file("claim")) != 0, errno == ENOENT { return false }
    return try FileManager.default.destinationOfSymbolicLink(atPath: file("claim")) == id.text
  }

  func append(toLog entries: [LogEntry]) throws {
    let newline = UInt8(ascii: "\n")
    let lastWritten = try Self.read(file("log"), from: -1).first ?? newline
    var bytes: [UInt8] = []
    for entry in entries {
      switch entry {
      case .output(let output): bytes += output
      case .note(let note):
        let last = bytes.last ?? lastWritten
        if last != newline { bytes.append(newline) }
        bytes += "[\(TerminalText.clean(note))]\n".utf8
      }
    }
    try FileHandle.append(bytes, toFile: file("log"))
  }

  /// - Returns: whether the log was too long.
  func shortenLog() throws -> Bool {
    let path = file("log")
    guard let size = LocalFiles.status(path)?.bytes, size > Self.longestLogBytes else { return false }
    let kept = try Self.read(path, from: -Self.keptLogBytes, count: Self.keptLogBytes)
    try WholeFile.replace(path, with: Array(kept))
    return true
  }
}
