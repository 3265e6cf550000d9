import Foundation
import Jobs
import NodeFiles

/// The folder on this computer that gets a job's outputs.
extension Job {
  /// Whether any file has been fetched.
  var hasResults: Bool { (try? resultFiles().isEmpty) == false }

  /// Whether a member of a team has launched it from another computer.
  var isFromTeam: Bool { diskLimitBytes != nil }

  /// Why so many more bytes do not fit; nil if they do. Only a team's job has a limit.
  func storageObstacle(toAdding bytes: Int64 = 0, in directory: DataDirectory) -> String? {
    guard let token, let diskLimitBytes else { return nil }
    return TeamFolder(token, in: directory).obstacle(toAdding: bytes, limitBytes: diskLimitBytes)
  }

  /// The user may move or delete it at any time, so every transfer begins with this.
  func createResultsFolder() throws(JobError) {
    guard LocalFiles.status(results) == nil else { return }
    do {
      try FileManager.default.createDirectory(atPath: results, withIntermediateDirectories: true)
      // Neither git nor the next job takes them along.
      let ignoreFile = URL(fileURLWithPath: results).deletingLastPathComponent().appendingPathComponent(".gitignore")
      try Data("*\n".utf8).write(to: ignoreFile)
    } catch {
      throw JobError.rentersFault("cannot create \(results): \(error.localizedDescription)")
    }
  }
}
