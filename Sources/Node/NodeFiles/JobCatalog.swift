import Files
import NodeAPI

/// Lists the jobs of a node. A finished job is read again only if its file has changed.
package struct JobCatalog: Sendable {
  private let directory: DataDirectory
  private var finished: [JobID: (path: String, version: FileVersion, document: JobDocument)] = [:]

  package init(in directory: DataDirectory) { self.directory = directory }

  /// A job that cannot be read does not hide the others.
  package mutating func list() throws(FileError) -> JobsDocument {
    var listing = JobsDocument(jobs: [])
    for id in try JobFolder.names(in: directory) {
      do {
        if let document = try document(of: id) { listing.jobs.append(document) }
      } catch {
        listing.unreadable = (listing.unreadable ?? []) + [error.description]
      }
    }
    listing.jobs.sort { $0.createdMs > $1.createdMs }
    return listing
  }

  private mutating func document(of id: JobID) throws(FileError) -> JobDocument? {
    if let known = finished[id], FileVersion(of: known.path) == known.version { return known.document }
    let folder = JobFolder(id, in: directory)
    let isDone = folder.isDone
    guard let version = FileVersion(of: folder.record.path) else { return nil }
    let document = try folder.document()
    if isDone { finished[id] = (folder.record.path, version, document) }
    return document
  }
}

extension JobsDocument {
  package init(in directory: DataDirectory) throws(FileError) {
    var catalog = JobCatalog(in: directory)
    self = try catalog.list()
  }
}
