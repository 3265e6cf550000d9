import Foundation
import NodeAPI

/// Keeps track of which jobs are unfinished. A finished job is looked at only once, however many there are.
package struct JobListing: Sendable {
  /// A file system's clock is coarse, so a folder that has just changed may change again without a new time.
  private static let settlingSeconds: Int64 = 2

  private let directory: DataDirectory
  private var finished: Set<JobID> = []
  /// Including the folders of jobs that are being created.
  private var others: Set<JobID> = []
  /// The identity and the time of `jobs/` when it was listed; nil if it has to be listed again.
  private var listedVersion: FileVersion?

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
    let version = FileVersion(of: directory.resolve(JobFolder.parent))
    guard version == nil || version != listedVersion else { return }
    // The jobs that are known stay so. Listing or stopping them reports the error.
    guard let names = try? Set(JobFolder.names(in: directory)) else { return }
    finished.formIntersection(names)
    others = names.subtracting(finished)
    let isSettled = version.map { Int64(time(nil)) - $0.modifiedMs.seconds > Self.settlingSeconds } ?? false
    listedVersion = isSettled && !names.isEmpty ? version : nil
  }
}
