import CommandSupport
import Foundation
import Jobs
import NodeFiles

/// The folder on this computer that gets a job's outputs.
extension Job {
  /// Whether any file has been fetched.
  var hasResults: Bool { (try? ResultFolder(of: self).files().isEmpty) == false }

  /// Whether a member of a team has launched it from another computer.
  var isFromTeam: Bool { diskLimitBytes != nil }

  /// Nil unless it is a team's job, since only those have a limit.
  func room(in directory: DataDirectory) -> TeamRoom? {
    guard let token, let diskLimitBytes else { return nil }
    return TeamFolder(token, in: directory)
      .room(limitBytes: TeamFolder.publishedLimitBytes(in: directory) ?? diskLimitBytes)
  }

  /// The user may move or delete it at any time, so every transfer begins with this.
  func createResultsFolder() throws(CommandFailure) {
    guard LocalFiles.status(results) == nil else { return }
    do {
      try FileManager.default.createDirectory(atPath: results, withIntermediateDirectories: true)
      // Neither git nor the next job takes them along.
      let ignoreFile = URL(fileURLWithPath: results).deletingLastPathComponent().appendingPathComponent(".gitignore")
      try Data("*\n".utf8).write(to: ignoreFile)
    } catch {
      throw CommandFailure.rentersFault("cannot create \(results): \(error.localizedDescription)")
    }
  }
}
