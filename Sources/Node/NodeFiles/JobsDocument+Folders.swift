import Files
import Jobs
import NodeAPI

extension JobsDocument {
  /// The jobs of a node. A job that cannot be read does not hide the others.
  package init(in directory: DataDirectory) {
    self.init(jobs: [])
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
