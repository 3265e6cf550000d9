import Files
import Jobs
import NodeAPI

/// The jobs of a node. A job that cannot be read does not hide the others.
package struct JobListing: Encodable, Sendable {
  /// Newest first.
  package private(set) var jobs: [JobDocument] = []
  /// Why each of the other jobs cannot be read; nil if there are none.
  package private(set) var unreadable: [String]?

  package init(in directory: DataDirectory) {
    for folder in JobFolder.all(in: directory) {
      do {
        jobs.append(JobDocument(try folder.job()))
      } catch {
        unreadable = (unreadable ?? []) + [error.description]
      }
    }
    jobs.sort { $0.createdMs > $1.createdMs }
  }
}
