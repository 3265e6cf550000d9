import Foundation

/// Keeps track of which jobs are unfinished. A finished job is looked at only once, however many there are.
package struct JobListing: Sendable {
  /// A file system's clock is coarse, so a folder that has just changed may change again without a new time.
  private static let settlingSeconds = 2

  private let directory: DataDirectory
  private var finished: Set<String> = []
  /// Including the folders of jobs that are being created.
  private var others: Set<String> = []
  /// The identity and the time of `jobs/` when it was listed; nil if it has to be listed again.
  private var listedVersion: [Int]?

  package init(in directory: DataDirectory) { self.directory = directory }

  /// As of the last ``refresh()``, by id.
  package var unfinished: [JobFolder] { others.sorted().map { JobFolder($0, in: directory) }.filter(\.exists) }

  /// - Returns: the finished jobs that no earlier call has returned.
  @discardableResult
  package mutating func refresh() -> [JobFolder] {
    listIfChanged()
    let done = others.map { JobFolder($0, in: directory) }.filter { $0.exists && $0.isDone }
    for folder in done {
      others.remove(folder.id)
      finished.insert(folder.id)
    }
    return done
  }

  private mutating func listIfChanged() {
    var status = stat()
    let exists = stat(directory.resolve(JobFolder.parent), &status) == 0
    let version = [Int(status.st_ino), status.st_mtim.tv_sec, status.st_mtim.tv_nsec]
    guard version != listedVersion else { return }
    let names = Set(JobFolder.names(in: directory))
    finished.formIntersection(names)
    others = names.subtracting(finished)
    let isSettled = time(nil) - status.st_mtim.tv_sec > Self.settlingSeconds
    listedVersion = exists && isSettled && !names.isEmpty ? version : nil
  }
}
