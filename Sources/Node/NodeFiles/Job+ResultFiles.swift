import Foundation
import Jobs
import NodeAPI

/// The outputs that a job has fetched.
extension Job {
  /// rsync keeps files in folders of this name until all have arrived.
  private static let unfinishedFolder: String = ".~tmp~"

  /// By name.
  package func resultFiles() throws -> [ResultFileDocument] {
    guard access(results, F_OK) == 0 else { return [] }
    return try FileManager.default.subpathsOfDirectory(atPath: results).sorted().compactMap(resultFile(named:))
  }

  /// Nil unless the name leads to a plain file within the results, without any link on the way.
  package func resultFile(named name: String) -> ResultFileDocument? {
    // As a `Character`, a slash could hide in a cluster with its neighbours.
    let parts = name.unicodeScalars.split(separator: "/", omittingEmptySubsequences: false).map { String($0) }
    let forbidden: Set<String> = ["", ".", "..", Self.unfinishedFolder]
    guard !name.utf8.contains(0), forbidden.isDisjoint(with: parts) else { return nil }
    var path = results
    var status = stat()
    for part in parts {
      path += "/\(part)"
      guard lstat(path, &status) == 0, status.st_mode & S_IFMT != S_IFLNK else { return nil }
    }
    guard status.st_mode & S_IFMT == S_IFREG else { return nil }
    // The provider chooses the time.
    let modifiedMs = Int128(status.st_mtim.tv_sec) * 1000 + Int128(status.st_mtim.tv_nsec / 1_000_000)
    return ResultFileDocument(name: name, bytes: Int64(status.st_size), modifiedMs: Int64(clamping: modifiedMs))
  }
}
