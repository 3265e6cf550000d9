import CommandSupport
import Foundation
import Jobs
import Programs

/// Copying between a bucket and the renter's computer.
extension Bucket {
  /// Where its files are on this computer. All jobs share the copy, so that each downloads only what has changed.
  var localCopy: String { route == .localFolder ? location : "\(UserHome.cache)/buckets/\(key)" }

  /// Makes the local copy the same as the bucket.
  func refreshLocalCopy() async throws {
    let folder = isFile ? URL(fileURLWithPath: localCopy).deletingLastPathComponent().path : localCopy
    try FileManager.default.createDirectory(
      atPath: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    guard route == .throughRenter else { return }
    do {
      _ = try await Rclone.run([isFile ? "copyto" : "sync", location, localCopy])
    } catch Rclone.Failure.notFound where isWritable {
      try Program.remove(localCopy)
      try FileManager.default.createDirectory(atPath: localCopy, withIntermediateDirectories: true)
      try await copying("created") { _ = try await Rclone.run(["mkdir", location]) }
    } catch {
      throw CommandFailure("\(url) cannot be read: \(error)")
    }
  }

  /// Adds what a task has written. Nothing is deleted, since a stranger's machine has produced these files.
  ///
  /// - Parameter ageSeconds: for how long a file must have been unchanged.
  func upload(from outbox: String, olderThan ageSeconds: Int64?) async throws {
    guard (try? FileManager.default.contentsOfDirectory(atPath: outbox))?.isEmpty == false else { return }
    try await copying("written") {
      let age = ageSeconds.map { ["--min-age", "\($0)s"] } ?? []
      _ = try await Rclone.run(["copy", "--update", "--exclude", ".~tmp~/"] + age + [outbox, location])
    }
  }

  private func copying(_ participle: String, _ body: () async throws -> Void) async throws {
    do { try await body() } catch { throw CommandFailure("\(url) cannot be \(participle): \(error)") }
  }
}

extension Job {
  /// The folders in the outbox for a bucket, one for each rank.
  func outboxes(of bucket: Bucket) -> [String] { (0..<task.machineCount).map { "\(outbox)/\(bucket.key)-\($0)" } }
}

extension UserHome {
  /// The folder for copies of buckets and repositories, which can be deleted while no job runs.
  static var cache: String {
    let stated = ProcessInfo.processInfo.environment["XDG_CACHE_HOME"].flatMap { $0.hasPrefix("/") ? $0 : nil }
    return "\(stated ?? "\(path)/.cache")/p2pnode"
  }
}
